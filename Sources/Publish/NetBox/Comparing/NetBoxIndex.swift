import ForeignInventory
import Inventory
import Planning

/// The rows that were read, indexed for the comparison.
struct NetBoxIndex {
    /// VMs with our cluster's mark, by mark.
    private(set) var vms: [GuestMark: NetBoxRow] = [:]
    /// Further VMs with a mark that one has already: copies that somebody made.
    private(set) var copies: [NetBoxRow] = []
    /// VMs without mark, by cluster and name in lower case: of several with one name, each has
    /// another tenant.
    private var foreignRows: [String: [NetBoxRow]] = [:]
    /// All VMs, by cluster and name in lower case.
    private var named: [String: [Int]] = [:]
    /// All VMs, keyed by NetBox id.
    private(set) var vmsByNumber: [Int: NetBoxRow] = [:]
    /// VMs without a mark, keyed by the MAC addresses of their interfaces.
    private var foreignRowsByMAC: [String: [NetBoxRow]] = [:]
    /// All interfaces, keyed by NetBox id.
    private(set) var interfaces: [Int: NetBoxRow] = [:]
    private(set) var interfacesByVM: [Int: [NetBoxRow]] = [:]
    private(set) var addresses: [NetBoxAddressKey: [NetBoxRow]] = [:]
    /// The address objects outside the global table, keyed by IP address.
    private(set) var addressesInVRFs: [IPAddress: [NetBoxRow]] = [:]
    private(set) var addressesByInterface: [Int: [NetBoxRow]] = [:]

    init(_ view: NetBoxView, cluster: ClusterID) {
        for row in view.interfaces {
            interfaces[row.id] = row
            if let vm = row.parent { interfacesByVM[vm, default: []].append(row) }
        }
        for row in view.addresses {
            if let host = row.host {
                addresses[NetBoxAddressKey(vrf: row.vrf, address: host), default: []].append(row)
                if row.vrf != nil { addressesInVRFs[host, default: []].append(row) }
            }
            if let interface = row.parent {
                addressesByInterface[interface, default: []].append(row)
            }
        }
        for row in view.vms {
            vmsByNumber[row.id] = row
            named[Self.place(row.fields[.cluster], row.fields[.name]), default: []].append(row.id)
            guard let mark = row.mark else {
                foreignRows[Self.place(row.fields[.cluster], row.fields[.name]), default: []]
                    .append(row)
                for mac in Set((interfacesByVM[row.id] ?? []).flatMap(\.macObjects.keys)) {
                    foreignRowsByMAC[mac, default: []].append(row)
                }
                continue
            }
            guard mark.belongs(to: cluster) else { continue }
            if vms[mark] == nil { vms[mark] = row } else { copies.append(row) }
        }
    }

    /// The lookup key for a cluster and a VM name. Names are unique in a cluster regardless of
    /// case.
    private static func place(_ cluster: String?, _ name: String?) -> String {
        "\(cluster ?? "")/\((name ?? "").lowercased())"
    }

    /// Another VM with this name in the same cluster as `row`.
    func vm(named name: String, beside row: NetBoxRow) -> NetBoxRow? {
        guard name.lowercased() != row.fields[.name]?.lowercased() else { return nil }
        return named[Self.place(row.fields[.cluster], name)]?.first.flatMap { vmsByNumber[$0] }
    }

    /// Others' VMs of that name in a cluster.
    func foreignRows(named name: String, in cluster: Int) -> [NetBoxRow] {
        foreignRows[Self.place("\(cluster)", name)] ?? []
    }

    /// Others' VMs in a cluster that are named like the guest in DNS, or like the guest in any
    /// domain if they have one of its addresses.
    ///
    /// - Parameter keys: the keys of the guest's addresses.
    func foreignRows(
        namedInFull guest: IPAMGuest, at keys: [NetBoxAddressKey], in cluster: Int
    ) -> [NetBoxRow] {
        let inDNS = guest.dnsNames.flatMap { foreignRows(named: $0, in: cluster) }
        let holders = foreignRows(at: keys).filter { row in
            let name = (row.fields[.name] ?? "").lowercased()
            return row.fields[.cluster] == "\(cluster)"
                && name.hasPrefix(guest.name.lowercased() + ".")
        }
        return (inDNS + holders).distinct
    }

    /// Others' VMs that have one of these addresses.
    private func foreignRows(at keys: [NetBoxAddressKey]) -> [NetBoxRow] {
        keys.flatMap { addresses[$0] ?? [] }.compactMap { address in
            address.parent.flatMap { interfaces[$0]?.parent }.flatMap { vmsByNumber[$0] }
        }.filter { $0.mark == nil }
    }

    /// The unmarked VMs in any cluster that match the guest: by MAC address, by name and one of its
    /// addresses, or by name alone if they are in no cluster.
    func foreignRows(elsewhere guest: IPAMGuest, at keys: [NetBoxAddressKey]) -> [NetBoxRow] {
        let name = guest.name.lowercased()
        let named = foreignRows(at: keys).filter { row in
            let other = (row.fields[.name] ?? "").lowercased()
            return other == name || other.hasPrefix("\(name).")
        }
        let free = foreignRows[Self.place(nil, guest.name)] ?? []
        return (foreignRows(like: guest) + named + free).distinct
    }

    /// The unmarked VMs in any cluster that have one of the guest's MAC addresses, sorted by id.
    func foreignRows(like guest: IPAMGuest) -> [NetBoxRow] {
        guest.interfaces.compactMap(\.mac).flatMap { foreignRowsByMAC[$0.description] ?? [] }
            .distinct
    }
}

extension IPAMGuest {
    /// The DNS names of its addresses, in lower case and without a dot at the end.
    var dnsNames: [String] {
        let names = interfaces.flatMap(\.addresses).compactMap(\.name)
        return Set(names.map { String($0.description.lowercased().dropLast()) }).sorted()
    }
}
