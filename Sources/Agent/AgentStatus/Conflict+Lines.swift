package import Planning
import Records

extension RecordPlan.Conflict {
    /// The records that the provider has and those that it should have, one line each.
    package var lines: (current: [String], wanted: [String]) {
        let (current, wanted) = RecordSet.lines(found?.content, wanted)
        guard found != nil, found?.content == nil else { return (current, wanted) }
        return (["(disabled, or of a form that pipam does not write)"], wanted)
    }
}
