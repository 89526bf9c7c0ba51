import ClusterState
import Inventory
import Problems

extension Problem {
    private static let upgradeRemedy =
        "upgrade the other hosts; pipamctl cluster members shows their versions"

    /// The notice about guests that get their names when the last host is upgraded.
    init(awaitingUpgrade ids: [GuestID]) {
        self.init(
            .guestNameWithheld, .guests,
            "\(ids.count) without a name until every host is upgraded: \(ids.sample())",
            remedy: Self.upgradeRemedy, items: ids.map(\.description))
    }

    /// The notice about a guest without a name; `nil` if it has one, or somebody chose that.
    init?(nameless guest: Guest, in state: borrowing ReplicatedState, listening: ListeningChoice) {
        guard
            let notice = state.namelessness(of: guest.id)?.notice(
                about: guest, listening: listening)
        else { return nil }
        self =
            state.isNamedAfterUpgrade(guest.id)
            ? Problem(
                .guestNameWithheld, notice.subject, "no name until every host is upgraded",
                remedy: Self.upgradeRemedy) : notice
    }
}
