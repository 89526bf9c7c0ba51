import Inventory
import JSON
import ProxmoxGuests

/// Proxmox's software-defined networks as they run: `/cluster/sdn/vnets` and `/cluster/sdn/zones`,
/// both requested with `running=1`, since they list changes that are not applied otherwise.
struct SDN: Hashable {
    struct VNet: Hashable {
        let zone: String
        /// A VLAN id or a VXLAN network identifier, depending on the zone's type.
        let tag: Int?
    }

    /// The vnets, keyed by name.
    var vnets: [String: VNet] = [:]
    /// The vnets were read.
    private(set) var hasVNets = false
    /// The zones whose entries the API lists: those with Proxmox's own IPAM and DHCP.
    private(set) var listedZones: Set<String> = []
    private(set) var zonesWithoutDHCP: Set<String> = []
    /// The entries of Proxmox's own IPAM; `nil` before they were read.
    private(set) var entries: [SDNEntry.Key: SDNEntry]?
    /// Each zone's type, keyed by the zone's name.
    var zoneTypes: [String: String] = [:]
    /// The addresses that Proxmox's IPAM assigned.
    private(set) var assigned = AssignedAddresses()
    /// What the zones' DNS plugins write; `nil` before the zones were read.
    private(set) var publishing: SDNPublishing?

    /// Replaces the vnets. If the answer is no list, returns false and changes nothing.
    mutating func updateVNets(_ data: JSONValue) -> Bool {
        guard let items = data.elements else { return false }
        vnets = [:]
        hasVNets = true
        for item in items {
            guard let name = item["vnet"]?.text, let zone = item["zone"]?.text else { continue }
            vnets[name] = VNet(zone: zone, tag: item["tag"]?.integer)
        }
        return true
    }

    /// Replaces the zones. If the answer is no list, returns false and changes nothing.
    mutating func updateZones(_ data: JSONValue) -> Bool {
        guard let items = data.elements else { return false }
        zoneTypes = [:]
        for item in items {
            guard let name = item["zone"]?.text else { continue }
            zoneTypes[name] = item["type"]?.text ?? ""
        }
        listedZones = Set(
            items.filter { $0["ipam"]?.text == "pve" && $0["dhcp"]?.text?.isEmpty == false }
                .compactMap { $0["zone"]?.text })
        zonesWithoutDHCP = Set(
            items.filter { $0["dhcp"]?.text?.isEmpty ?? true }.compactMap { $0["zone"]?.text })
        publishing = SDNPublishing(
            zones: items.filter { $0["dns"]?.text?.isEmpty == false }
                .compactMap { $0["dnszone"]?.text.flatMap { DomainName($0) } },
            hasReverse: items.contains { $0["reversedns"]?.text?.isEmpty == false })
        return true
    }

    /// Replaces the IPAM's list. If the answer is none, returns false and changes nothing.
    mutating func updateAssigned(_ data: JSONValue) -> Bool {
        guard let items = data.elements else { return false }
        entries = SDNEntry.keyed(
            items.compactMap { item in
                SDNEntry(ip: item["ip"]?.text, zone: item["zone"]?.text) { key in
                    item[key]?.text ?? item[key]?.integer.map { "\($0)" }
                }
            })
        assigned = AssignedAddresses()
        for item in items {
            guard let address = item["ip"]?.text, let network = item["subnet"]?.text,
                let zone = item["zone"]?.text
            else { continue }
            assigned.add(
                address, in: network, of: zone, mac: item["mac"]?.text,
                hasVMID: item["vmid"]?.integer != nil)
        }
        return true
    }

    /// The addresses that the IPAM assigned to a guest's interfaces, by the interface's key.
    func assigned(to guest: GuestConfiguration) -> [String: [InterfaceAddress]] {
        assigned.addresses(of: guest) { vnets[$0]?.zone }
    }

    /// The VLAN of a vnet, if its zone is of type "vlan".
    func vlan(ofVNet name: String) -> VLANID? {
        guard let vnet = vnets[name], zoneTypes[vnet.zone] == "vlan" else { return nil }
        return vnet.tag.flatMap { VLANID($0) }
    }
}
