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
        message.vmid = vmid
        message.goneAtSeconds = goneAtSeconds
        message.names = names.map(\.description)
        message.aliases = aliases.map(\.description)
        return message
    }
}
