import ClusterMessages
import Inventory

extension OrphanedAliases {
    init(_ message: MessageOrphanedAliases) throws(ClusterStateError) {
        self.init(
            vmid: VMID(message.vmid, at: try SiteID(field: message.site, "orphaned.site")),
            names: try FieldReading.names(message.names, "orphaned.names"),
            aliases: try FieldReading.names(message.aliases, "orphaned.aliases"),
            goneAtSeconds: message.goneAtSeconds)
    }

    var message: MessageOrphanedAliases {
        var message = MessageOrphanedAliases()
        message.vmid = vmid.number
        message.site = vmid.site.name
        message.goneAtSeconds = goneAtSeconds
        message.names = names.map(\.description)
        message.aliases = aliases.map(\.description)
        return message
    }
}
