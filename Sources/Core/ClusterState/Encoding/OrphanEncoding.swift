import ClusterMessages
import Inventory

extension OrphanedAliases {
    init(_ message: MessageOrphanedAliases) throws(ClusterStateError) {
        self.init(
            vmid: message.vmid, names: try FieldReading.names(message.names, "orphaned.names"),
            aliases: try FieldReading.names(message.aliases, "orphaned.aliases"),
            goneAtSeconds: message.goneAtSeconds)
    }

    var message: MessageOrphanedAliases {
        var message = MessageOrphanedAliases()
        (message.vmid, message.goneAtSeconds) = (vmid, goneAtSeconds)
        (message.names, message.aliases) = (names.map(\.description), aliases.map(\.description))
        return message
    }
}
