package import Inventory
package import Planning

extension IPAMPlan {
    /// Adds a step, with the work that carries it out.
    package mutating func add(
        _ action: IPAMStep.Action, _ object: IPAMObjectName, of guest: GuestID?,
        fields: [IPAMStep.Field] = [], isCounted: Bool = false, _ work: Work
    ) {
        let shown = IPAMStep(action, object, of: guest, fields: fields, isCounted: isCounted)
        steps.append(Step(shown, work))
    }
}
