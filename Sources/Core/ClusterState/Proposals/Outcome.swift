package import Zones

/// The outcome of one command.
package enum Outcome: Hashable, Sendable {
    /// The command was carried out.
    case done
    /// The command changed nothing, for a reason that the caller has to know.
    case refused(Refusal)
    /// The claim that was granted, kept, confirmed or released.
    case claimed(Claim)
    /// The settings are in force, or pending, as this version. `heldNames` is how many published
    /// names they would remove; 0 for settings in force.
    case settings(version: UInt64, heldNames: UInt64)
    /// The node may join, in the place of the given one if there is one.
    case admitted(replacing: NodeID?)
    /// This many reports were left out, since the proposer may not report these guests or hosts.
    case dropped(reports: UInt32)

    /// Why the command was refused; `nil` if it was not.
    package var refusal: Refusal? {
        guard case .refused(let refusal) = self else { return nil }
        return refusal
    }
}

/// The outcome of a command, and what happened to the zones.
package typealias CommandResult = (outcome: Outcome, changes: [ZoneChange])
