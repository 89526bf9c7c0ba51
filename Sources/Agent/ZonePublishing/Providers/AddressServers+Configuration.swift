package import AddressAllocation
package import ConfigurationFiles
package import Inventory
import NetBox
import PHPIPAM
package import StateStorage

extension Configuration {
    /// The configuration has an IPAM server that knows addresses which others hold.
    package var hasAddressServers: Bool { netBox != nil || phpIPAM != nil }

    /// Creates the clients of these servers, without connecting. A further kind of server needs a
    /// type that conforms to `AddressServer`, and its lines here.
    package func makeAddressServers(
        cluster: ClusterID, interim: ClusterID?, stateStore: StateStore
    ) throws -> [AddressServers.Entry] {
        var servers: [AddressServers.Entry] = []
        if let netBox, var settings = NetBoxSettings(self, cluster: cluster) {
            settings.interim = interim
            let server = try NetBoxAddresses(settings, claims: stateStore.claimLookup)
            servers.append(.init(server, givesIn: netBox.claimNetworks))
        }
        if let phpIPAM, var settings = PHPIPAMSettings(self, cluster: cluster) {
            settings.interim = interim
            let server = try PHPIPAMAddresses(settings, claims: stateStore.claimLookup)
            servers.append(.init(server, givesIn: phpIPAM.claimNetworks))
        }
        return servers
    }
}
