import HTTPClient
import Inventory
import JSON
import Planning
import Testing

@testable import NetBox

/// Of several VLANs with the same number, the one counts whose group or site is nearest.
@Suite(.serialized) struct VLANTests {
    /// A cluster at a site in a region, and a second one of each.
    private struct Places {
        let rig: Rig
        let sites: [Int]
        let regions: [Int]
        let clusters: [Int]
        let clusterGroup: Int

        init() async throws {
            rig = try await Rig()
            regions = try await [
                rig.make("dcim/regions/", "near"), rig.make("dcim/regions/", "far"),
            ]
            sites = try await [
                rig.make("dcim/sites/", "near", ["region": .integer(regions[0])]),
                rig.make("dcim/sites/", "far", ["region": .integer(regions[1])]),
            ]
            clusterGroup = try await rig.make("virtualization/cluster-groups/", "near")
            let type = try await rig.make("virtualization/cluster-types/", "by hand")
            var clusters: [Int] = []
            for (place, name) in [rig.settings.clusterName, "\(rig.settings.clusterName) far"]
                .enumerated()
            {
                var body: [String: JSONValue] = [
                    "name": .string(name), "type": .integer(type), "scope_type": "dcim.site",
                    "scope_id": .integer(sites[place]),
                ]
                if place == 0 { body["group"] = .integer(clusterGroup) }
                clusters.append(try await rig.make("virtualization/clusters/", body))
            }
            self.clusters = clusters
        }

        /// Makes a VLAN in a group of its own; returns its id at NetBox.
        func make(_ number: Int, for scope: String?, _ id: Int?) async throws -> Int {
            let name = "\(scope ?? "all") \(id ?? 0) \(number)"
            var body: [String: JSONValue] = [:]
            if let scope, let id {
                body = ["scope_type": .string(scope), "scope_id": .integer(id)]
            }
            let group = try await rig.make("ipam/vlan-groups/", name, body)
            return try await rig.make(
                "ipam/vlans/",
                ["vid": .integer(number), "name": "lan", "group": .integer(group)])
        }
    }

    @Test func theNearestOfAClustersVLANsCounts() async throws {
        let places = try await Places()
        var rig = places.rig
        let cluster = places.clusters[0]
        let site = places.sites[0]
        let region = places.regions[0]
        var wanted: [Int: Int] = [:]
        // Of each number, one VLAN is near, and others are further off or elsewhere.
        for (number, scope, id) in [
            (50, "virtualization.cluster", cluster),
            (51, "virtualization.clustergroup", places.clusterGroup), (52, "dcim.site", site),
            (53, "dcim.region", region),
        ] {
            wanted[number] = try await places.make(number, for: scope, id)
            _ = try await places.make(number, for: "virtualization.cluster", places.clusters[1])
            _ = try await places.make(number, for: "dcim.site", places.sites[1])
            _ = try await places.make(number, for: "dcim.region", places.regions[1])
            _ = try await places.make(number, for: nil, nil)
        }
        _ = try await places.make(50, for: "dcim.site", site)
        // Without a group, the VLAN's own site counts.
        for site in places.sites {
            let made = try await rig.make(
                "ipam/vlans/", ["vid": 54, "name": "lan", "site": .integer(site)])
            wanted[54] = wanted[54] ?? made
        }
        // VLAN 55 is for all places, and two VLANs 56 are equally near.
        wanted[55] = try await places.make(55, for: nil, nil)
        _ = try await places.make(56, for: nil, nil)
        _ = try await places.make(56, for: "dcim.site", site)
        _ = try await rig.make("ipam/vlans/", ["vid": 56, "name": "lan", "site": .integer(site)])
        for number in 50...56 { try rig.add(number) { try $0.putIntoVLAN(number, $1) } }
        try await rig.run()
        #expect(try await rig.isInStep())
        for number in 50...56 {
            let interface = try await rig.interface(of: number)
            #expect(interface["untagged_vlan"]?["id"]?.integer == wanted[number], "\(number)")
        }
    }

    /// A colleague adds tagged VLANs, which NetBox forgets if the interface's mode changes.
    @Test func aColleaguesTaggedVLANsStay() async throws {
        let places = try await Places()
        var rig = places.rig
        let lans = [
            try await places.make(50, for: "dcim.site", places.sites[0]),
            try await places.make(60, for: "dcim.site", places.sites[0]),
            try await places.make(70, for: "dcim.site", places.sites[0]),
        ]
        try rig.add(101) { try $0.putIntoVLAN(50, $1) }
        try await rig.run()
        let number = try await rig.interface(of: 101)["id"]?.integer
        try await rig.call(
            .patch, .interface, number, "{\"mode\":\"tagged\",\"tagged_vlans\":[\(lans[2])]}")
        for vlan in [60, nil] {
            try rig.change(101) { try $0.putIntoVLAN(vlan, $1) }
            try await rig.run()
            let interface = try await rig.interface(of: 101)
            #expect(interface["untagged_vlan"]?["id"]?.integer == (vlan == nil ? nil : lans[1]))
            #expect(interface["mode"]?["value"]?.text == "tagged")
            #expect(interface["tagged_vlans"]?.elements?.map { $0["id"]?.integer } == [lans[2]])
        }
        #expect(try await rig.isInStep())
    }
}

extension IPAMGuest {
    /// Puts the guest's interfaces into this VLAN.
    fileprivate mutating func putIntoVLAN(_ number: Int?, _ rig: Rig) throws {
        interfaces = interfaces.map {
            Interface(
                key: $0.key, mac: $0.mac, vlan: number.flatMap { VLANID($0) },
                isEnabled: $0.isEnabled, addresses: $0.addresses)
        }
    }
}

extension Rig {
    /// The first interface of a guest's machine.
    fileprivate func interface(of vmid: Int) async throws -> JSONValue {
        let mac = try #require(guests[id(vmid)]?.interfaces.first?.mac?.description)
        return try #require(
            try await rows(.interface).first { $0["mac_address"]?.text?.lowercased() == mac })
    }
}
