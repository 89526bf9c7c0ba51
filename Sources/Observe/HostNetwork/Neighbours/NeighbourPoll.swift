import Bridging
import Inventory
import ProxmoxGuests

extension HostModel {
    /// Reads the kernel's neighbour table for this host's VMs. Returns those whose addresses
    /// changed; throws if the table cannot be read.
    mutating func pollNeighbours(
        with kernel: some NetlinkClient
    ) throws(HostNetworkError) -> Set<UInt32> {
        let neighbours = try kernel.list(.neighbours) { Neighbour($0) }
        let own = try kernel.list(.ownAddresses) { LinkAddress($0, namespace: nil) }
        let networks = Dictionary(grouping: own, by: \.link).mapValues { $0.map(\.address.network) }
        let nics = self.nics ?? vmNICs
        self.nics = nics
        let table = table
        return self.neighbours.update(neighbours, networks: networks, nics: nics) { nic, mac in
            let port = table["tap\(nic.vmid)i\(nic.key.dropFirst(3))"]
            return table.isLastSeen(mac, at: port, askedOf: kernel) == true
        }
    }

    private var vmNICs: [MACAddress: NeighbourAddresses.NIC] {
        var nics: [MACAddress: [NeighbourAddresses.NIC]] = [:]
        for (vmid, guest) in files.localGuests where guest.entry.kind == .qemu {
            for interface in GuestConfiguration(guest.settings, kind: .qemu).interfaces {
                guard let mac = interface.mac else { continue }
                nics[mac, default: []].append(.init(vmid: vmid, key: interface.key))
            }
        }
        return nics.compactMapValues { $0.count == 1 ? $0[0] : nil }
    }
}
