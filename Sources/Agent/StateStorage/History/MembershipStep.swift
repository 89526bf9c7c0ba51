import ClusterState
import Control

/// The members that one entry of the log added or removed, for the history.
struct MembershipStep: Sendable {
    let index: UInt64
    let items: [HistoryItem]

    /// `nil` if no member was added or removed. Agents decide by themselves who votes.
    init?(_ change: MembershipChange, _ effect: MembershipEffect, index: UInt64) {
        self.index = index
        let context = change.context
        let origin = { (member: Member, cause: String) in
            HistoryItem.Origin(
                index: index, time: context.timeSeconds, host: member.name, cause: cause,
                author: context.author)
        }
        var items: [HistoryItem] = []
        if let new = effect.added {
            let cause = context.replaced == nil ? "asked to join" : "host replaced"
            items.append(
                HistoryItem(
                    origin(new, cause),
                    .init(context.replaced == nil ? .memberJoined : .memberReplaced),
                    "member \(new.name)",
                    from: context.replaced.map { ["node \($0)"] } ?? [],
                    to: [context.replaced == nil ? "joined" : "node \(new.node)"]))
        }
        // A replaced member is in the history already, from when its successor joined.
        for former in effect.removed where former.successor == nil || context.author != nil {
            items.append(
                HistoryItem(
                    origin(former, "removed"), .init(.memberRemoved),
                    "member \(former.name)", from: ["member"], to: ["removed"]))
        }
        guard !items.isEmpty else { return nil }
        self.items = items
    }

    /// Describes a recovery, in which one member went on without the `lost` ones. It has no log
    /// entry.
    init(
        _ member: Member, without lost: [Member], index: UInt64, atSeconds seconds: UInt64,
        author: CommandAuthor?
    ) {
        self.index = index
        let origin = HistoryItem.Origin(
            index: index, time: seconds, host: member.name, cause: "cluster recovered",
            author: author)
        items =
            [HistoryItem(origin, .init(.recovery), "member \(member.name)", to: ["goes on alone"])]
            + lost.map {
                HistoryItem(
                    origin, .init(.memberRemoved), "member \($0.name)", from: ["member"],
                    to: ["removed"])
            }
    }
}

extension HistoryItem.Origin {
    /// Creates the origin of a change, attributed to its author if it has one.
    ///
    /// - Parameter author: the person who asked for the change, whose host and request go first.
    init(index: UInt64, time: UInt64, host: String, cause: String, author: CommandAuthor?) {
        self.init(index: index, time: time, host: host, cause: cause)
        guard let author else { return }
        user = author.user.text
        login = author.login?.text
        if !author.host.isEmpty { self.host = author.host }
        if !author.request.isEmpty { self.cause = author.request }
    }
}

extension CommandAuthor.User {
    /// The user's name, or the number if there is none.
    fileprivate var text: String { name.isEmpty ? "user \(number)" : name }
}
