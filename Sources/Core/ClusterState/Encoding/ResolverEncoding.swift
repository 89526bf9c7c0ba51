import ClusterMessages
import Inventory

extension WatchedResolver {
    init(_ message: MessageWatchedResolver) throws(ClusterStateError) {
        let endpoint = Endpoint(message.endpoint, defaultPort: 53)
        self.init(
            try FieldReading.require(endpoint, "resolver.endpoint"),
            zones: Set(try FieldReading.names(message.zones, "resolver.zones")))
    }

    var message: MessageWatchedResolver {
        var message = MessageWatchedResolver()
        message.endpoint = "\(endpoint)"
        message.zones = zones.sorted().map(\.description)
        return message
    }
}

extension ResolverEdit {
    init(_ message: MessageResolverEdit) throws(ClusterStateError) {
        switch message.edit {
        case .watch(let resolver): self = .watch(try WatchedResolver(resolver))
        case .unwatch(let resolver): self = .unwatch(try WatchedResolver(resolver))
        case .dismissStep(let isDismissed): self = .dismissStep(isDismissed)
        case nil: throw .unknownCommand
        }
    }

    var message: MessageResolverEdit {
        var message = MessageResolverEdit()
        switch self {
        case .watch(let resolver): message.watch = resolver.message
        case .unwatch(let resolver): message.unwatch = resolver.message
        case .dismissStep(let isDismissed): message.dismissStep = isDismissed
        }
        return message
    }
}
