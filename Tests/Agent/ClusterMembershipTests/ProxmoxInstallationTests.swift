import ClusterMembership
import Inventory
import Testing

/// Whether a host that joins by a token reads the guests of the cluster's Proxmox installation.
@Suite struct ProxmoxInstallationTests {
    private func host(_ name: String, _ addresses: String...) -> Host {
        Host(name: name, addresses: addresses.compactMap { IPAddress($0) })
    }

    private var known: [Host] { [host("pve1", "10.0.0.1", "fd00::1"), host("pve2", "10.0.0.2")] }

    @Test func theSameHostsAreLetIn() {
        let same = ProxmoxInstallation([host("pve1", "10.0.0.1"), host("pve2")])
        #expect(same.foreignHost(among: known) == nil)
        #expect(ProxmoxInstallation(folders: ["gone", "pve1"]).foreignHost(among: known) == nil)
    }

    @Test func anotherNameOrAddressIsAnotherInstallation() {
        #expect(ProxmoxInstallation([host("nuc", "10.0.0.9")]).foreignHost(among: known) == "nuc")
        #expect(ProxmoxInstallation([host("pve1", "10.0.0.9")]).foreignHost(among: known) == "pve1")
        #expect(ProxmoxInstallation(folders: ["nuc"]).foreignHost(among: known) == "nuc")
    }

    @Test func aClusterThatKnowsNoHostsRefusesNobody() {
        #expect(ProxmoxInstallation([host("nuc")]).foreignHost(among: []) == nil)
    }
}
