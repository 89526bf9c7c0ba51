import ClusterState
import Control
import Inventory
import Records
import Zones

extension PlannedEdit<RecordChangeAnswer> {
    /// Plans one edit that removes exactly these static records, in any zones. Throws if one of
    /// them is missing.
    ///
    /// - Parameter records: each with its name, type and data as lists show them, separated by
    ///   blanks.
    init(removing records: [String], isDryRun: Bool, _ state: ReplicatedState) throws(ControlError)
    {
        var listed: [RecordSetKey: Set<String>] = [:]
        for record in records {
            let words = record.split(separator: " ", maxSplits: 2).map(String.init)
            guard words.count == 3, let name = DomainName(words[0]) else {
                throw .invalid(
                    "\"\(record)\" in records is not a name, a type and data",
                    remedy: "give one such as www.example.com. A 192.0.2.1")
            }
            let key = RecordSetKey(owner: name, type: try RecordType.checked(words[1]))
            listed[key, default: []].insert(words[2])
        }
        var changes: [RecordEdit.Change] = []
        for (key, data) in listed.sorted(by: { $0.key < $1.key }) {
            let place = state.zones.place(of: key, in: nil)
            let present = state.zones.statics[place]?.presentations ?? []
            guard let set = state.zones.statics[place], let note = state.staticNote(of: place),
                data.isSubset(of: present)
            else {
                throw .notFound(
                    "\(key) has no record \(data.subtracting(present).min() ?? "") of your own, "
                        + "so nothing was removed",
                    remedy: "choose the records again")
            }
            let rest = zip(set.data, present).filter { !data.contains($0.1) }.map(\.0)
            changes.append(
                .init(
                    key, set.replacing(rest), comment: note.comment,
                    expecting: .version(note.version)
                ))
        }
        let apex = changes.first.flatMap { state.zones.apex(of: $0.key.owner) }
        try self.init(RecordEdit(changes), in: apex ?? .root, isDryRun: isDryRun, state)
    }
}
