package import Inventory
import Zones

/// Hides a guest, or publishes it again.
package struct GuestHiding: Hashable, Sendable {
    package let guest: GuestID
    /// `true` hides the guest; `false` publishes it again.
    package let isHidden: Bool
    /// The operator's reason for hiding the guest; at most `StaticNote.commentLimitOctets`.
    package let comment: String

    package init(_ guest: GuestID, isHidden: Bool, comment: String = "") {
        self.guest = guest
        self.isHidden = isHidden
        self.comment = comment
    }
}

extension ReplicatedState {
    /// Hides a guest or shows it again. The brake lets it through: a person asked for it.
    mutating func apply(_ hiding: GuestHiding) -> Outcome {
        guard var entry = guests[hiding.guest] else {
            return .refused(.unknownGuest(vmid: hiding.guest.vmid))
        }
        entry.hiding =
            hiding.isHidden
            ? GuestEntry.Hiding(
                comment: hiding.comment.cut(toOctets: StaticNote.commentLimitOctets),
                sinceSeconds: entry.hiding?.sinceSeconds ?? clockSeconds) : nil
        deriveClaims(entry, atSeconds: clockSeconds)
        zones.followOperator()
        markPendingForIPAM([hiding.guest])
        return .done
    }
}
