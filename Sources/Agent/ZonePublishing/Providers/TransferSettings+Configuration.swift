package import ConfigurationFiles
import Inventory
package import Nameserver

extension TransferSettings {
    /// The settings for zone transfers and NOTIFY.
    package init(_ transfer: Configuration.Transfer) {
        self.init()
        keys = transfer.keys.compactMap(\.signingKey)
        networks = transfer.networks
        allowedKeys = Set(transfer.allowedKeys.map(\.wire))
        secondaries = transfer.secondaries.map { secondary in
            var known = Secondary(
                endpoint: secondary.address, key: secondary.key?.wire,
                demand: secondary.publicKeys.isEmpty
                    ? (secondary.isOverTLSOnly ? .tls : .none)
                    : .publicKeys(secondary.publicKeys))
            known.zones = secondary.zones
            return known
        }
        isOverTLSOnly = transfer.isOverTLSOnly
        transfers = transfer.limit
        timeout = transfer.timeout
        notifyDelay = transfer.notifyDelay
    }
}
