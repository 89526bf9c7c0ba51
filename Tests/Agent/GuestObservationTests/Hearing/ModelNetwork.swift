import HostNetwork
import Inventory
import TestSupport

/// VMs and a DHCP server that live seeded lives. It knows what each VM has and what can be seen of
/// that, and nothing of how pipam weighs it.
struct ModelNetwork {
    /// What the hosts can see.
    enum Sign {
        case file(UInt32, [String])
        case runs(UInt32, Bool)
        case migrates(UInt32)
        case frames(UInt32, [PortFrame])
        /// What its guest agent says; `nil` if it does not answer.
        case agent(UInt32, [String]?)
    }

    struct VM {
        /// Its own address; `nil` while it is stopped.
        var address: IPAddress?
        /// What it takes at a start; `nil` for a lease.
        var fixed: IPAddress?
        /// What its cloud-init settings say, whether it follows them or not.
        var configured: IPAddress?
        /// Proxmox may ask a guest agent, and one runs.
        var agent = (isEnabled: false, isRunning: false)
        /// It also has the address that moves between VMs.
        var hasShared = false
        /// Another VM has had its address, and nobody heard a server hand it over.
        var tookUnheard = false
        /// Somebody listened when it leased its present address.
        var wasHeardLeasing = false
        var nextWord = 0
    }

    static let shared = address(200)

    private(set) var vms: [UInt32: VM] = [:]
    /// An address was shared, copied or forged.
    private(set) var isMuddled = false
    /// What has happened, for a test that fails.
    private(set) var story: [String] = []
    /// Somebody listens on the ports.
    var isHeard = false
    private var signs: [Sign] = []
    private var random: SeededRandom
    private var lessees: [IPAddress: Set<UInt32>] = [:]
    private var time = 0
    private let mayMuddle: Bool

    init(seed: UInt64, mayMuddle: Bool) {
        (random, self.mayMuddle) = (SeededRandom(seed: seed), mayMuddle)
        for vmid in UInt32(100)..<103 {
            var vm = VM()
            vm.agent.isEnabled = random.oneIn(2)
            vm.configured = random.oneIn(3) ? fixedAddress(of: vmid) : nil
            vm.fixed = random.oneIn(2) ? vm.configured : nil
            create(vmid, vm)
        }
    }

    private static func address(_ number: UInt32) -> IPAddress {
        .v4(IPv4Address(bits: 0x0A00_0000 + number))
    }

    /// One of three that no other VM takes.
    private mutating func fixedAddress(of vmid: UInt32) -> IPAddress {
        Self.address((vmid - 99) * 10 + random.pick([0, 1, 2]))
    }

    // MARK: Time

    /// Lets a second pass, and returns what can be seen since the last call. Every VM that runs
    /// speaks at least every 45 s.
    mutating func tick() -> [Sign] {
        time += 1
        for (vmid, vm) in vms.sorted(by: { $0.key < $1.key }) {
            guard let address = vm.address else { continue }
            if time >= vm.nextWord {
                vms[vmid]?.nextWord = time + Int.random(in: 15...45, using: &random)
                signs.append(.frames(vmid, [.request(sender: address)]))
            }
            if random.oneIn(6) {
                let source = vm.hasShared && random.oneIn(2) ? Self.shared : address
                signs.append(.frames(vmid, [.source(source)]))
            }
            guard vm.agent.isEnabled, time.isMultiple(of: 15) else { continue }
            let all = [address] + (vm.hasShared ? [Self.shared] : [])
            signs.append(.agent(vmid, vm.agent.isRunning ? all.map { "\($0)/24" } : nil))
        }
        defer { signs = [] }
        return signs
    }

    func answer(of vmid: UInt32, to request: ARPRequest) -> PortFrame? {
        let hasIt =
            vms[vmid]?.address == request.target
            || vms[vmid]?.hasShared == true && request.target == Self.shared
        return hasIt ? .reply(sender: request.target, to: request.sender) : nil
    }

    // MARK: Events

    /// Lets one thing happen.
    mutating func stir() {
        let vmid = random.pick(vms.keys.sorted())
        guard let vm = vms[vmid], let address = vm.address else { return boot(vmid) }
        switch Int.random(in: 0..<(mayMuddle ? 13 : 10), using: &random) {
        case 0, 1: lease(vmid)
        case 2: if vm.fixed == nil { renew(vmid, address) }
        case 3, 4: assign(fixedAddress(of: vmid), to: vmid)
        case 5:
            vms[vmid]?.agent.isRunning.toggle()
            note("\(vmid) \(vm.agent.isRunning ? "loses" : "gains") its agent")
        case 6: stop(vmid)
        case 7:
            note("\(vmid) migrates")
            signs += [
                .migrates(vmid), .frames(vmid, random.oneIn(2) ? [.announcement(address)] : []),
            ]
        case 8: clone(vm)
        case 9: resetRouter()
        case 10, 11: share(with: vmid)
        default: forge(by: vmid)
        }
    }

    private mutating func note(_ text: String) { story.append("\(time) s: \(text)") }

    private mutating func create(_ vmid: UInt32, _ vm: VM) {
        vms[vmid] = vm
        let lines = [
            vm.agent.isEnabled ? "agent: 1" : nil,
            vm.configured.map { "ipconfig0: ip=\($0)/24" },
        ].compactMap(\.self)
        note("\(vmid) is created with \(lines)")
        signs.append(.file(vmid, lines))
    }

    private mutating func clone(_ original: VM) {
        guard vms.count < 5 else { return }
        var clone = VM(agent: original.agent)
        if mayMuddle { (clone.fixed, clone.configured) = (original.fixed, original.configured) }
        isMuddled = isMuddled || clone.fixed != nil || clone.configured != nil
        create(100 + UInt32(vms.count), clone)
    }

    private mutating func boot(_ vmid: UInt32) {
        note("\(vmid) boots")
        signs.append(.runs(vmid, true))
        if let fixed = vms[vmid]?.fixed { assign(fixed, to: vmid) } else { lease(vmid) }
    }

    private mutating func stop(_ vmid: UInt32) {
        note("\(vmid) stops")
        vms[vmid]?.address = nil
        vms[vmid]?.hasShared = false
        signs.append(.runs(vmid, false))
    }

    private mutating func assign(_ address: IPAddress, to vmid: UInt32) {
        note("\(vmid) takes \(address)")
        vms[vmid]?.address = address
        vms[vmid]?.fixed = address
        vms[vmid]?.tookUnheard = false
        vms[vmid]?.wasHeardLeasing = false
        if random.oneIn(2) {
            signs.append(.frames(vmid, [.probe(address), .announcement(address)]))
        }
    }

    /// The server has six addresses, and gives any that no running VM has.
    private mutating func lease(_ vmid: UInt32) {
        let used = vms.filter { $0.key != vmid }.compactMap(\.value.address)
        let address = random.pick(
            (UInt32(100)..<106).map(Self.address).filter { !used.contains($0) })
        note("\(vmid) leases \(address)")
        lessees[address, default: []].insert(vmid)
        vms[vmid]?.address = address
        vms[vmid]?.fixed = nil
        vms[vmid]?.tookUnheard = !isHeard && lessees[address] != [vmid]
        vms[vmid]?.wasHeardLeasing = isHeard
        exchange(vmid, address, isRenewal: false)
    }

    private mutating func renew(_ vmid: UInt32, _ address: IPAddress) {
        note("\(vmid) renews \(address)")
        exchange(vmid, address, isRenewal: true)
    }

    private mutating func exchange(_ vmid: UInt32, _ address: IPAddress, isRenewal: Bool) {
        let number = UInt32(truncatingIfNeeded: random.next())
        let frames: [PortFrame] = [
            .leaseRequest(address, transaction: number, isRenewal: isRenewal, isFirmware: false),
            .leaseGrant(address, transaction: number, prefixLength: 24),
        ]
        signs.append(.frames(vmid, frames))
    }

    private mutating func resetRouter() {
        note("the router forgets its leases")
        let leased = vms.filter { $0.value.address != nil && $0.value.fixed == nil }.keys
            .sorted()
        for vmid in leased { vms[vmid]?.address = nil }
        for vmid in leased { lease(vmid) }
    }

    private mutating func share(with vmid: UInt32) {
        note("\(vmid) gets the shared address")
        isMuddled = true
        for other in vms.keys { vms[other]?.hasShared = other == vmid }
        signs.append(.frames(vmid, [.announcement(Self.shared)]))
    }

    private mutating func forge(by vmid: UInt32) {
        let address = random.pick(vms.values.compactMap(\.address).sorted())
        note("\(vmid) forges \(address)")
        isMuddled = true
        signs.append(.frames(vmid, [.request(sender: address)]))
    }
}
