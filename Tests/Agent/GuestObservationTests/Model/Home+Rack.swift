import ClusterState
import Control
import HostNetwork
import Inventory
import Records
import Testing

@testable import Operations

/// What happens in the rack's network.
extension Home {
    mutating func perform(_ event: RackEvent) async throws {
        if books.rack == nil { try await declareRack() }
        guard let rack = books.rack else { return }
        switch event {
        case .claim(let name, let wanted): try await claim(name, at: wanted, rack)
        case .release(let name):
            guard rack.lastHolders.values.contains(name), !rack.released.contains(name) else {
                return
            }
            world.note("the claim of \(name) is released")
            books.rack?.released.insert(name)
            books.rack?.grants[name] = nil
            try await pipam.operate {
                try await $0.claims.release(.init(subnet: "rack", key: name))
            }
        case .create(let vmid, let name, let wanted):
            let number = rack.grants[name]?.number ?? wanted
            guard world.guests[vmid] == nil, !rack.uses(of: number).contains(.device) else {
                return
            }
            world.create(vmid, .container, name: name, configured: .rack(number))
            world.perform(.boots(1), on: vmid)
        case .place(let use, let number): try await place(use, at: number, rack)
        case .resize(let prefix):
            var request = NetworkRequest(network: "rack")
            request.prefix = prefix
            try await edit(
                "network set rack --prefix \(prefix)", .network("rack", "prefix \(prefix)")
            ) {
                try await $0.networkEdits.set(request)
            }
        }
    }

    private mutating func declareRack() async throws {
        var rack = NetworkRequest(network: "rack")
        rack.prefix = "10.0.5.0/27"
        rack.domain = Rack.domain
        rack.gateways = ["10.0.5.1"]
        rack.nameServers = ["10.0.5.3"]
        rack.ranges = ["10.0.5.1-10.0.5.30"]
        rack.dhcp = ["10.0.5.25-10.0.5.30"]
        try await edit(
            "network add rack 10.0.5.0/27",
            .network("rack", "prefix 10.0.5.0/27", "domain \(Rack.domain)")
        ) { try await $0.networkEdits.add(rack) }
        var key = UpdateKeyRequest(name: "rack")
        key.client = .nsupdate
        key.zones = [Rack.domain]
        try await edit("key add rack", Intention(makes: [.init("key", "rack")])) {
            try await $0.keys.add(key)
        }
        books.rack = Rack()
        edits = []
        world.letDevicesSpeak()
        try pass(0)
    }

    private mutating func claim(_ name: String, at wanted: Int?, _ rack: Rack) async throws {
        // By number and name, a claim takes over that guest's address.
        if let wanted, rack.isThere(name, at: wanted) { return }
        var request = AddressClaimRequest(
            subnet: "rack", key: name, strategy: wanted == nil ? .sequential : .exact,
            address: wanted.map { "\(IPAddress.rack($0))" })
        request.name = name
        let address = try? await pipam.operate { try await $0.claims.claim(request).claim.address }
        world.note("\(name) claims \(request.address ?? "any address"): \(address ?? "refused")")
        let number = address.flatMap { IPAddress($0) }.map { Int($0.octets[3]) }
        try check(claimOf: name, got: number, isChosen: wanted == nil, rack)
        if let number { books.rack?.grant(number, to: name, at: world.time) }
    }

    /// Brings a use about, once. Foreman and the operator have to be refused what is in use.
    private mutating func place(_ use: Rack.Use, at number: Int, _ rack: Rack) async throws {
        let there = rack.uses(of: number)
        let address = IPAddress.rack(number)
        guard rack.placed[use, default: []].isEmpty else { return }
        switch use {
        case .record: try await setRecord("record.\(Rack.domain)", "A", "\(address)")
        case .device where there.isEmpty:
            world.note("a camera takes \(address)")
            world.devices["camera"] = Gadget(serial: world.nextSerial(), address: address)
            world.letDevicesSpeak()
        case .entry where !there.contains(.record):
            var request = EntryRequest(address: "\(address)")
            request.mac = "02:00:00:00:01:01"
            let answer = try await edit(
                "address add \(address) --mac MAC",
                Intention(makes: [.init("entry \(address)", "kept")], mayBeRefused: true)
            ) {
                try await $0.entries.add(request)
            }
            let isFree = there.isDisjoint(with: Rack.Use.promised) && !Rack.edges.contains(number)
            try require(
                (answer != nil) == isFree, .nothingInUseIsGivenOut, "an entry beside \(there)")
        case .device, .entry: break
        default:
            world.note("\(address) gets the use \"\(use)\"")
            let isDone = (try? pipam.place(use, at: number)) != nil
            let isFree = use != .reservation || there.isDisjoint(with: Rack.Use.taken)
            try require(isDone == isFree, .nothingInUseIsGivenOut, "\(use) beside \(there)")
            guard isDone else { return }
            books.rack?.placed[use] = [number]
            if use == .reservation { books.rack?.lastHolders[number] = nil }
            if use == .lease { books.written["lease.\(Rack.domain) A"] = "\(address)" }
        }
    }
}

extension Installation {
    var rackPool: ClaimPool {
        get throws { try #require(state.settings.networks.first { $0.name == "rack" }).pool }
    }

    /// A running VM that no host watches.
    func stranger(_ vmid: UInt32) throws -> Guest {
        let id = GuestID(vmid: VMID(vmid, at: .lone), incarnation: "")
        var guest = Guest(id: id, kind: .qemu, node: "pve1")
        var nic = GuestInterface(key: "net0")
        nic.mac = MACAddress(bits: UInt64(vmid) << 8)
        nic.bridge = "vmbr0"
        guest.name = "stranger"
        guest.runState = .running
        guest.interfaces = [nic]
        return guest
    }

    /// Applies what Foreman, Proxmox's SDN, a DHCP server or a host would report.
    mutating func place(_ use: Rack.Use, at number: Int) throws {
        let address = IPAddress.rack(number)
        let mac = try #require(MACAddress("02:00:00:00:01:0\(use == .reservation ? 2 : 3)"))
        switch use {
        case .reservation:
            let reservation = Reservation(
                pool: try rackPool, key: .mac(mac), address: address, options: [], relatedMACs: [],
                requester: "foreman")
            try hosts.apply(.reserveAddress(reservation))
        case .sdnEntry:
            let entries = SDNEntry.keyed([try #require(SDNEntry(address, zone: "lab", mac: mac))])
            let subnet = SDNLayout.Subnet(
                vnet: "vnet1", prefix: try #require(CIDR("10.0.0.0/16")), gateway: nil,
                dhcpRanges: [])
            let vnet = SDNLayout.VNet(zone: "lab", vlan: nil, lacksDHCP: false)
            let report = SDNReport(
                layout: SDNLayout(vnets: ["vnet1": vnet], subnets: [subnet]), entries: entries)
            for change in state.sdn.changes(by: report, at: .lone, routingDomains: [:]) {
                try hosts.apply(.changeSDN(change))
            }
        case .lease: _ = update("lease.\(Rack.domain)", .a, to: address.octets, key: "rack")
        case .backupNIC:
            var links =
                state.links["pve1"] ?? HostLinks(node: "pve1", links: [], hasPendingChanges: false)
            links.furtherAddresses = [address]
            try hosts.apply(.reportLinks(links))
        case .nextAddress:
            var guest = try stranger(Rack.renumbered)
            guest.name = "renumbered"
            guest.runState = .stopped
            guest.interfaces[0].nextAddresses = [address]
            try hosts.apply(.reportGuests([GuestReport(guest: guest, addresses: .observed)]))
        default:
            var guest = try stranger(Rack.docker)
            guest.interfaces[0].heard = [
                HeardAddress(address, evidence: .request, sinceSeconds: hosts.now.seconds)
            ]
            try hosts.apply(.reportGuests([GuestReport(guest: guest, addresses: .observed)]))
        }
    }
}
