import ClusterMessages
import Inventory
import SwiftProtobuf

extension DestroyedGuest {
    init(_ message: MessageOrphanedAliases) throws(ClusterStateError) {
        self.init(
            vmid: VMID(message.vmid, at: try SiteID(field: message.site, "orphaned.site")),
            names: try FieldReading.names(message.names, "orphaned.names"),
            aliases: try FieldReading.names(message.aliases, "orphaned.aliases"),
            goneAtSeconds: message.goneAtSeconds,
            remains: message.hasRemains ? try GuestRemains(message.remains) : nil,
            isMoved: message.isMoved)
    }

    var message: MessageOrphanedAliases {
        var message = MessageOrphanedAliases()
        message.vmid = vmid.number
        message.site = vmid.site.name
        message.goneAtSeconds = goneAtSeconds
        message.names = names.map(\.description)
        message.aliases = aliases.map(\.description)
        if let remains { message.remains = remains.message }
        message.isMoved = isMoved
        return message
    }
}

extension GuestRemains {
    fileprivate init(_ message: MessageOrphanedAliases.Remains) throws(ClusterStateError) {
        self.init(
            incarnation: message.incarnation, name: message.hasName ? message.name : nil,
            macs: try message.macs.map { bits throws(ClusterStateError) in
                try FieldReading.mac(bits, "remains.macs")
            },
            addresses: try message.addresses.map(ScopedAddress.init),
            overrides: try GuestOverrides(message.overrides),
            hiding: message.hasHiding ? message.hiding : nil)
    }

    fileprivate var message: MessageOrphanedAliases.Remains {
        .with {
            $0.incarnation = incarnation
            if let name { $0.name = name }
            $0.macs = macs.map(\.bits)
            $0.addresses = addresses.map(\.message)
            $0.overrides = overrides.message
            if let hiding { $0.hiding = hiding }
        }
    }
}

extension GuestMove {
    init(_ message: MessageGuestMove) throws(ClusterStateError) {
        self.init(
            from: try GuestID(message.source), to: try GuestID(message.target),
            destroyedAtSeconds: message.hasDestroyedAtSeconds ? message.destroyedAtSeconds : nil)
        claims = try message.claims.map(ScopedAddress.init)
        isUndo = message.isUndo
    }

    var message: MessageGuestMove {
        .with {
            $0.source = source.message
            $0.target = target.message
            if let destroyedAtSeconds { $0.destroyedAtSeconds = destroyedAtSeconds }
            $0.claims = claims.map(\.message)
            $0.isUndo = isUndo
        }
    }
}
