import ClusterState
import Control
import Inventory

@testable import Operations

/// What the operator does, through the operations of the control API.
extension Home {
    /// Declares the network or completes that of setup, and makes the router's key.
    mutating func moveIn() async throws {
        var lan = NetworkRequest(network: "lan")
        let isFromSetup = pipam.isFromSetup
        if isFromSetup {
            lan.network = "192.168.1.0/24"
            lan.name = "lan"
        } else {
            lan.prefix = "192.168.1.0/24"
            lan.domain = "home.example"
        }
        lan.gateways = ["192.168.1.1"]
        lan.ranges = ["192.168.1.10-192.168.1.25"]
        lan.dhcp = ["192.168.1.100-192.168.1.109"]
        lan.bridges = ["vmbr0", "vmbr1"]
        var key = UpdateKeyRequest(name: "router")
        key.client = .kea
        try await pipam.operate {
            _ = try await isFromSetup ? $0.networkEdits.set(lan) : $0.networkEdits.add(lan)
            _ = try await $0.plans.apply(.init())
            _ = try await $0.keys.add(key)
        }
        books.notebook.lines =
            Intention.network("lan", "prefix 192.168.1.0/24", "domain home.example.").makes
        books.notebook.lines.insert(.init("key", "router"))
    }

    mutating func perform(_ event: EditEvent) async throws {
        switch event {
        case .claims(let key): try await claim(key)
        case .releases(let key):
            world.note("the operator runs: address release lan --key \(key)")
            try await pipam.operate { try await $0.claims.release(.init(subnet: "lan", key: key)) }
            books.notebook.lines = notebook.lines.filter { $0.subject != "claim \(key)" }
        case .namesDevice, .keepsNextAddress: try await addEntry(event)
        case .renamesEntry(let name, _), .aliasesEntry(let name, _), .removesEntry(let name):
            try await editEntry(name, event)
        case .importsHosts, .importsZone: try await importList(event)
        case .setsRecord, .addsCNAME, .removesRecord, .removesOldLeases: try await editRecord(event)
        case .renamesGuest(let vmid, _), .aliasesGuest(let vmid, _), .hidesGuest(let vmid),
            .unsetsGuest(let vmid):
            if world.guests[vmid] != nil { try await editGuest(vmid, event) }
        case .changesDomain(let domain, let approves):
            let before = notebook
            var request = NetworkRequest(network: "lan")
            request.domain = domain
            try await edit(
                "network set lan --domain \(domain)",
                .network("lan", "domain \(domain)"),
                approves: approves
            ) { try await $0.networkEdits.set(request) }
            try checkThatEntriesFollowedDomain(from: before)
        case .addsSecondNetwork: try await addNetwork("second", "192.168.2.0/24", notebook.domain)
        case .followsAdvice:
            for problem in await pipam.problems() where try await act(on: problem) { break }
        case .undoes: try await undo()
        }
    }

    mutating func addNetwork(_ name: String, _ prefix: String, _ domain: String?) async throws {
        var request = NetworkRequest(network: name)
        request.prefix = prefix
        request.domain = domain
        request.bridges = ["vmbr0"]
        let dotted = domain.flatMap { DomainName($0) } ?? .root
        var intention = Intention.network(name, "prefix \(prefix)", "domain \(dotted)")
        intention.mayBeRefused = notebook.lines.contains { $0.value == "prefix \(prefix)" }
        try await edit("network add \(name) \(prefix) --domain \(dotted)", intention) {
            try await $0.networkEdits.add(request)
        }
    }

    private func full(_ label: String) -> String { "\(label).\(notebook.domain)" }

    /// Whether the books, the router or a guest have a name with this label, in any domain.
    private func isInUse(_ label: String) -> Bool {
        notebook.lines.union(books.routers).contains { "\($0)".contains(label) }
            || !claimants(of: label).isEmpty
    }

    /// Whether guests and devices may have left nothing of the home's range.
    private var mayBeFull: Bool {
        (10...25).map { IPAddress.lan($0) }.allSatisfy { number in
            notebook.mentions(number) || world.past[number] != nil
                || remembered.values.contains { $0.configured == number }
        }
    }

    /// The subject of the entry that has a name in the home's domain, if nothing else is called so.
    private func entry(named label: String) -> String? {
        let records = notebook.lines.filter { $0.isRecord && $0.owner.hasPrefix("\(label).") }
        return records.count == 1
            ? notebook.lines.first { $0.owner == "entry" && $0.value == full(label) }?.subject : nil
    }

    private mutating func claim(_ key: String) async throws {
        let answer = try? await pipam.operate(probing: world.users) {
            let answer = try await $0.claims.claim(.init(subnet: "lan", key: key))
            _ = try await $0.claims.confirm(.init(subnet: "lan", key: key))
            return answer
        }
        world.note(
            "the operator claims an address for \(key): \(answer?.claim.address ?? "refused")")
        guard let answer else { return try require(mayBeFull, .workIsKept, "an address is free") }
        let line = Notebook.Line("claim \(key)", answer.claim.address)
        if !notebook.lines.contains(line) {
            try check(given: line.value, notebook)
        }
        books.notebook.lines.insert(line)
    }

    private mutating func addEntry(_ event: EditEvent) async throws {
        var request = EntryRequest(address: "lan")
        switch event {
        case .namesDevice(let name):
            guard let device = world.devices[name], let address = device.address else { return }
            request.address = "\(address)"
            request.name = name
            request.mac = device.mac
            try await edit(
                "address add \(address) --name \(name) --mac \(device.mac)",
                Intention(
                    makes: [
                        .init("\(full(name)) A", "\(address)"),
                        .init("entry \(address)", device.mac),
                    ],
                    mayBeRefused: isInUse(name) || notebook.mentions(address)
                        || world.past[address, default: [:]].count > 1
                        || remembered.values.contains { $0.configured == address })
            ) { try await $0.entries.add(request) }
        case .keepsNextAddress(let name):
            request.name = name
            request.note = "spare"
            let before = notebook
            let answer = try await edit(
                "address add lan --name \(name) --note spare",
                Intention(mayBeRefused: isInUse(name) || mayBeFull)
            ) {
                try await $0.entries.add(request)
            }
            try require(
                answer == nil || notebook.covers(full(name)), .workIsKept, "\(name) was not made")
            guard let address = answer?.address, notebook.entries != before.entries else { return }
            try check(given: address, before)
        default: break
        }
    }

    private mutating func editEntry(_ name: String, _ event: EditEvent) async throws {
        var request = EntryRequest(address: name)
        let entry = entry(named: name)
        let old = full(name)
        var intention = Intention(mayBeRefused: entry == nil)
        switch event {
        case .renamesEntry(_, let new):
            request.name = new
            if let entry {
                intention = Intention(makes: [.init(entry, full(new))], mayBeRefused: isInUse(new))
            }
            try await edit("address set \(name) --name \(new)", intention) {
                try await $0.entries.set(request)
            }
        case .aliasesEntry(_, let alias):
            request.aliases = [alias]
            if entry != nil {
                intention = Intention(
                    makes: [.init("\(full(alias)) CNAME", old)], mayBeRefused: isInUse(alias))
            }
            try await edit("address set \(name) --alias \(alias)", intention) {
                try await $0.entries.set(request)
            }
        default:
            if let entry { intention.removes = { $0.subject == entry || $0.owner == old } }
            try await edit("address remove \(name)", intention) {
                try await $0.entries.remove(request)
            }
        }
    }

    /// Imports a hosts file of two lines, the first with two names.
    private mutating func importList(_ event: EditEvent) async throws {
        let lines = { (names: [String], number: Int) in
            "\(IPAddress.lan(number)) \(names[0]) \(names[1])\n"
                + "\(IPAddress.lan(number + 1)) \(names[2])\n"
        }
        switch event {
        case .importsHosts(let names, let number):
            let text = lines(names, number)
            let answer = try await edit("address import, of \(text.debugDescription)") {
                try await $0.entries.importFile(.init(text: Array(text.utf8), dryRun: false))
            }
            guard let warnings = answer?.warnings else { return }
            // A warning about a whole line names its address, and not each of its names.
            let expected = zip(names, [number, number, number + 1]).filter {
                !warnings.joined().contains("\(IPAddress.lan($1)) is left out")
            }
            try checkThatImport(of: expected.map(\.0), leftOutOnly: warnings)
        case .importsZone(let names, let number, let merges):
            let text = lines(names, number)
            var request = ZoneImportRequest(text: Array(text.utf8), zone: notebook.domain)
            request.merge = merges
            // Inside setup's zone, the import would make a new zone, and take the guests' names.
            let isInner = pipam.isFromSetup && notebook.domain == "lab.home.example."
            let intention = Intention(
                makes: [.init("\(full(names[2])) A", "\(IPAddress.lan(number + 1))")],
                mayBeRefused: isInner || names.contains(where: isInUse))
            try await edit(
                "zone import\(merges ? " --merge" : ""), of \(text.debugDescription)", intention
            ) {
                try await $0.zoneEdits.importFile(request)
            }
        default: break
        }
    }

    private mutating func editRecord(_ event: EditEvent) async throws {
        switch event {
        case .setsRecord(let name, let number):
            try await setRecord(full(name), "A", "\(IPAddress.lan(number))")
        case .addsCNAME(let name, let target):
            try await setRecord(full(name), "CNAME", full(target))
        case .removesRecord(let label):
            let name = full(label)
            let intention = Intention(
                removes: { $0.owner == name }, mayBeRefused: !notebook.covers(name))
            try await edit("record remove \(name)", intention) {
                try await $0.records.remove(.init(name: name))
            }
        default:
            books.removed = books.routers
            var request = RecordRemoveRequest(name: "")
            request.key = "router"
            request.olderThan = 30 * 86_400
            try await edit("record remove --key router --older-than 30d") {
                try await $0.records.remove(request)
            }
        }
    }

    mutating func setRecord(_ name: String, _ type: String, _ data: String) async throws {
        try await edit(
            "record set \(name) \(type) \(data)",
            Intention(
                makes: [.init("\(name) \(type)", data)],
                mayBeRefused: isInUse(String(name.prefix { $0 != "." })))
        ) {
            try await $0.records.set(.init(name: name, type: type, data: [data]))
        }
    }

    private mutating func editGuest(_ vmid: UInt32, _ event: EditEvent) async throws {
        switch event {
        case .renamesGuest(_, let name): try await set(vmid, "name \(name)") { $0.name = name }
        case .aliasesGuest(_, let alias):
            try await set(vmid, "alias \(alias)") { $0.aliases = [alias] }
        case .hidesGuest:
            try await edit(
                "guest hide \(vmid)", Intention(makes: [.init("guest \(vmid)", "hidden")])
            ) {
                try await $0.guestEdits.hide(.init(vmid: VMID(vmid, at: .lone)))
            }
        default:
            var request = GuestUnsetRequest()
            request.vmid = vmid
            let subject = "guest \(vmid)"
            try await edit(
                "guest unset \(vmid)",
                Intention(removes: { $0.subject == subject && $0.value != "hidden" })
            ) { try await $0.guestEdits.unset(request) }
            try await edit("guest unhide \(vmid)", Intention(removes: { $0.subject == subject })) {
                try await $0.guestEdits.unhide(.init(vmid: VMID(vmid, at: .lone)))
            }
        }
    }

    mutating func set(_ vmid: UInt32, _ option: String, _ fill: (inout GuestSetRequest) -> Void)
        async throws
    {
        var request = GuestSetRequest()
        request.vmid = vmid
        fill(&request)
        let value = String(option.drop { $0 != " " }.dropFirst())
        let intention = Intention(
            makes: [.init("guest \(vmid)", option)], mayBeRefused: isInUse(value))
        try await edit("guest set \(vmid) --\(option)", intention) {
            try await $0.guestEdits.set(request)
        }
    }
}
