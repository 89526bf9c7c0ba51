import ClusterState
import Control
import Inventory
import Records
import Zones

// Records that a zone can hold, but that give no client an answer. `apply` accepts them, so that
// stored ones stay, and an undo can bring them back.

extension StaticReview {
    /// Throws for a new name that no client asks for, and for a new target that leads nowhere. An
    /// import only warns of these, since its former server has answered the same.
    func requireUsableNames(_ state: ReplicatedState) throws(ControlError) {
        let stored = state.zones.statics.sets
        for finding in warnings where finding.kind == .noHostName && stored[finding.key] == nil {
            let name = finding.key.owner
            // Classless reverse names have a slash (RFC 2317), and the instances of a service may
            // have any name (RFC 6763 section 4.1.1).
            let isService = name.labels.contains { $0.first == UInt8(ascii: "_") }
            if name.isReverse || isService { continue }
            throw .invalid(
                "\(name) is not a valid host name",
                remedy: "give one name, with only letters, digits and hyphens")
        }
        for case (let key, let set?) in changes
        where key.type != .ptr && set.data != stored[key]?.data {
            if warnings.contains(RecordFinding(.circularAlias, at: key)) {
                throw .invalid(
                    "\(key): the alias would lead back to itself, so that nobody gets an answer",
                    remedy: "give a target that has an address")
            }
            let new = set.data.filter { stored[key]?.data.contains($0) != true }
            for target in new.compactMap(key.type.target) {
                let marks = Array((target.isReverse ? ":" : ":/").utf8)
                guard target.labels.joined().contains(where: marks.contains) else { continue }
                throw .invalid(
                    "\(key): the target is a name, and cannot have a port or a path",
                    remedy: "give the name alone")
            }
        }
    }
}
