import Inventory

/// A change of `WatchedResolvers` that the operator asks for.
package enum ResolverEdit: Hashable, Sendable {
    case watch(WatchedResolver)
    case unwatch(WatchedResolver)
    case dismissStep(Bool)

    /// What it changes, as the history names it.
    package var subject: String {
        switch self {
        case .watch(let resolver), .unwatch(let resolver): "resolver \(resolver.endpoint)"
        case .dismissStep: "the reminder to connect a resolver"
        }
    }

    /// The words in which the history shows the state after the edit, such as "watched".
    package var phrases: [String] {
        switch self {
        case .watch: ["watched"]
        case .unwatch: []
        case .dismissStep(let isDismissed): [isDismissed ? "dismissed" : "shown"]
        }
    }

    package var reversed: ResolverEdit {
        switch self {
        case .watch(let resolver): .unwatch(resolver)
        case .unwatch(let resolver): .watch(resolver)
        case .dismissStep(let isDismissed): .dismissStep(!isDismissed)
        }
    }

    /// The edit as an undoable step; empty if it changes nothing. Throws beyond the resolver limit.
    func steps(in resolvers: WatchedResolvers) throws(Refusal) -> [EditStep] {
        var changed = resolvers
        changed.apply(self)
        guard changed.all.count <= WatchedResolvers.limit else { throw .tooMany(.resolvers) }
        // With its zones, which an undo brings back.
        if case .unwatch(let resolver) = self, let present = resolvers[resolver.endpoint] {
            return [.resolver(.unwatch(present))]
        }
        return changed == resolvers ? [] : [.resolver(self)]
    }
}
