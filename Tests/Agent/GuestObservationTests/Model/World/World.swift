import HostNetwork
import Inventory

/// Guests, devices and a router. It knows what is true and what can be seen of that, and nothing of
/// how pipam weighs it.
struct World {
    /// What the hosts can see.
    enum Sign {
        case file(UInt32, Machine)
        case runs(UInt32, Bool)
        case migrates(UInt32)
        case isGone(UInt32)
        case frames(UInt32, nic: Int, [PortFrame])
        /// ARP from a container in a VM, with the container's own MAC address.
        case macvlan(UInt32, IPAddress)
        /// What the kernel or the guest agent says of each NIC; `nil` if it does not answer.
        case inside(UInt32, [[String]]?)
        case arp(IPAddress, mac: String)
        /// The preferred time of each prefix.
        case advertisement([String: UInt32])
        /// The router writes the name of a lease, or removes it.
        case update(String?, IPAddress)
    }

    static let shared = IPAddress.lan(200)
    /// A pair of load balancers has it, one at a time.
    static let floating = IPAddress.lan(201)
    /// The valid time of the router's prefixes.
    static let validSeconds = 7_200
    /// Machines act at multiples of this time.
    static let beatSeconds = 15

    let habits: [Story.Habit]
    var time = 0
    var guests: [UInt32: Machine] = [:]
    /// The last guest that had each VMID, until another has it.
    var destroyed: [UInt32: Machine] = [:]
    var templates: [UInt32: Machine] = [:]
    var devices: [String: Gadget] = [:]
    var prefix = 1
    var wanReturnsAt = 0
    /// Somebody listens on the ports and bridges.
    var isHeard = true
    var heardPrefixes: Set<Int> = []
    /// For how long the present prefix has been heard as the preferred one.
    var preferredSeconds = 0
    /// For how long a listener has heard no advertisement; `nil` while the router sends them.
    var silentSeconds: Int?
    /// When each MAC address last had an address.
    var past: [IPAddress: [String: Int]] = [:]
    /// The serial of the machine whose load balancer has each address.
    var served: [IPAddress: Int] = [:]
    /// When a listener could last hear each of those addresses, by the serial of the sender.
    var announced: [IPAddress: [Int: Int]] = [:]
    /// The addresses that are spoken for, although no guest is known to have them.
    var pledged: [IPAddress: Pledge] = [:]
    /// A listener has missed a failover, or has forgotten it.
    var isFailoverUnknown = false
    var signs: [Sign] = []
    /// What has happened, in words.
    var diary: [String]
    /// Two hexadecimal digits.
    private var serial = 0x10

    init(habits: [Story.Habit]) {
        self.habits = habits
        diary = habits.map(\.rawValue)
    }

    var leaseSeconds: Int { habits.contains(.shortLeases) ? 100 : 86_400 }

    var running: [(key: UInt32, value: Machine)] {
        guests.filter(\.value.isRunning).sorted { $0.key < $1.key }
    }

    mutating func note(_ text: String) {
        diary.append("day \(time / 86_400), \(time % 86_400) s: \(text)")
    }

    mutating func nextSerial() -> Int {
        serial += 1
        return serial
    }

    // MARK: The truth

    /// The guest runs, and has dropped its addresses at the end of their leases.
    func hasLostAddresses(_ guest: Machine) -> Bool {
        guest.isRunning && guest.client == (true, false)
            && time >= guest.times.renewal + leaseSeconds
    }

    /// The MAC addresses that answer at each address.
    var users: [IPAddress: [String]] {
        var users: [IPAddress: [String]] = [:]
        for guest in guests.values where guest.isRunning && !hasLostAddresses(guest) {
            for (nic, address) in guest.plugged {
                users[address, default: []].append(guest.mac(nic))
            }
        }
        for device in devices.values {
            if let address = device.address { users[address, default: []].append(device.mac) }
        }
        return users
    }

    /// The address was shared or forged by a guest that has not started anew since.
    func isMuddled(_ address: IPAddress) -> Bool {
        guests.values.contains { $0.borrowed.contains(address) }
            || justDestroyed.values.contains { $0.borrowed.contains(address) }
            || address == Self.floating && isFailoverUnknown
    }

    func answers(_ vmid: UInt32, for address: IPAddress) -> Bool {
        guard let guest = guests[vmid] else { return false }
        guard address.isIPv4 else { return guest.ipv6Addresses.contains("\(address)") }
        return !hasLostAddresses(guest)
            && (guest.addresses.values.contains(address) || served[address] == guest.serial
                || guest.hasShared && address == Self.shared
                || guest.hasFloating && address == Self.floating)
    }

    // MARK: Time

    /// Lets time pass, at most up to the next beat. A VM that is not quiet speaks every 45 s or
    /// more often.
    mutating func pass(_ seconds: Int) {
        advance(seconds)
        guard time.isMultiple(of: Self.beatSeconds) else { return }
        let beat = time / Self.beatSeconds
        advertise()
        for (vmid, guest) in running {
            if time >= guest.times.renewal + leaseSeconds / 2 { renew(vmid) }
            if beat.isMultiple(of: 4) || time <= guest.times.change + Self.beatSeconds {
                poll(vmid)
            }
            guard guest.kind != .quietVM, !hasLostAddresses(guest) else { continue }
            if beat.isMultiple(of: 1 + guest.serial % 3) {
                send(by: vmid) { [.arpRequest(sender: $0)] }
            }
            let usesShared = guest.hasShared && beat.isMultiple(of: 2)
            send(by: vmid) {
                [.packetSource(usesShared && $0 == guest.addresses[0] ? Self.shared : $0)]
            }
        }
        if beat.isMultiple(of: 4) { letDevicesSpeak() }
    }

    /// Lets a long time pass in which all go on as before, and shows its end.
    mutating func leap(_ seconds: Int) {
        advance(seconds)
        advertise()
        for (vmid, guest) in running {
            if seconds > Self.validSeconds, guest.ipv6 != .leased || hearsRouter(guest) {
                guests[vmid]?.prefixes.removeAll { $0 != prefix }
            }
            renew(vmid)
            poll(vmid)
            guard guest.kind != .quietVM, !hasLostAddresses(guest) else { continue }
            send(by: vmid) { [.arpRequest(sender: $0)] }
        }
        letDevicesSpeak()
        writeLeases()
    }

    private mutating func advance(_ seconds: Int) {
        time += seconds
        if isHeard, time >= wanReturnsAt, silentSeconds == nil { preferredSeconds += seconds }
        if isHeard { silentSeconds? += seconds }
        for (vmid, guest) in running
        where !hearsRouter(guest) && guest.ipv6 != .leased && !guest.prefixes.isEmpty
            && time >= guest.times.advertisement + Self.validSeconds
        {
            guests[vmid]?.prefixes = []
            poll(vmid)
        }
        for (address, macs) in users { for mac in macs { past[address, default: [:]][mac] = time } }
    }

    /// Whoever listens has had the time to learn what running guests show.
    mutating func settle() {
        for (vmid, guest) in running
        where (guest.kind != .quietVM || guest.evidence.wasHeardLeasing) && !hasLostAddresses(guest)
        {
            guests[vmid]?.evidence.isPlain = true
        }
    }

    /// All evidence is lost that came after an earlier moment.
    mutating func forgetEvidence(since earlier: World) {
        heardPrefixes = earlier.heardPrefixes
        preferredSeconds = 0
        announced = earlier.announced
        pledged = pledged.filter { earlier.pledged[$0.key] == $0.value }
        if guests.values.contains(where: \.hasFloating) { isFailoverUnknown = true }
        for (address, serial) in served where earlier.served[address] != serial {
            announced[address]?[serial]? = Self.longAgo
        }
        for (vmid, guest) in guests {
            let former = earlier.guests[vmid].flatMap {
                $0.serial == guest.serial && $0.times.change == guest.times.change ? $0 : nil
            }
            var evidence = former?.evidence ?? .init(tookUnheard: hasUsedAddress(guest))
            if former?.ipv6 != guest.ipv6 || former?.isMoved != guest.isMoved {
                evidence.prefix = nil
            }
            guests[vmid]?.evidence = evidence
        }
    }

    /// Another machine has had one of the guest's addresses.
    func hasUsedAddress(_ guest: Machine) -> Bool {
        guest.addresses.contains { nic, address in
            past[address]?.keys.contains { $0 != guest.mac(nic) } ?? false
        }
    }
}
