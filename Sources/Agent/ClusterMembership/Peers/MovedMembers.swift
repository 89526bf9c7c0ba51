/// New addresses of members that the state does not have yet.
///
/// Only a leader can record a member's new address. If the majority depends on that member, as in a
/// cluster of two, there is no leader until the others reach it there.
struct MovedMembers: Sendable {
    /// Further addresses of one member are ignored.
    static let maximumAddresses = 16

    /// The members' addresses in the state and their new ones, keyed by replica ID.
    private var moves: [UInt64: (former: [String], new: [String])] = [:]

    /// Records the addresses that a member reported for itself. Returns `true` if they are new.
    mutating func record(_ addresses: [String], of contact: JoinReply.Contact) -> Bool {
        let new = Array(addresses.prefix(Self.maximumAddresses))
        guard addresses != contact.addresses, moves[contact.replica]?.new != new else {
            return false
        }
        moves[contact.replica] = (contact.addresses, new)
        return true
    }

    /// The members of the state, with new addresses before the former ones. Forgets the moves of
    /// those that have left the state, or have other addresses in it by now.
    mutating func apply(to contacts: [JoinReply.Contact]) -> [JoinReply.Contact] {
        moves = moves.filter { replica, move in
            contacts.contains { $0.replica == replica && $0.addresses == move.former }
        }
        return contacts.map { contact in
            guard let move = moves[contact.replica] else { return contact }
            var moved = contact
            moved.addresses = move.new + move.former.filter { !move.new.contains($0) }
            return moved
        }
    }
}
