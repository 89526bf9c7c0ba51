import Inventory
import ProxmoxGuests

/// A guest as it really is.
struct Machine {
    enum Kind: String, CaseIterable {
        case vm = "a VM"
        /// It sends nothing but DHCP and the checks of new IPv6 addresses.
        case quietVM = "a quiet VM"
        case agentVM = "a VM with a guest agent"
        case container = "a container"
    }

    /// How it comes by its IPv6 address.
    enum IPv6: String, CaseIterable {
        case fromMAC = "an IPv6 address from its MAC address"
        case random = "a random IPv6 address"
        case leased = "an IPv6 address by DHCPv6"
        case off = "no IPv6"
    }

    /// What a host that listens could have learnt of the present addresses.
    struct Evidence {
        /// Somebody listened when it leased them.
        var wasHeardLeasing = false
        /// Another guest has had one of them, and nobody heard a server hand it over.
        var tookUnheard = false
        /// It has shown them for long enough.
        var isPlain = false
        /// The last prefix in which it showed its IPv6 address.
        var prefix: Int?
    }

    let kind: Kind
    /// Tells it from every other machine, also one with its VMID.
    let serial: Int
    var name: String
    /// Its name before a change that pipam has not run since.
    var shownName: String?
    var nicCount = 1
    /// What Proxmox's configuration says, whether the guest follows it or not.
    var configured: IPAddress?
    /// What cloud-init will say in place of `configured` from its next start on.
    var next: IPAddress?
    /// How often its first NIC was replaced.
    var nicChanges = 0
    var isTemplate = false
    /// What its first NIC takes at a start; `nil` for a lease.
    var fixed: IPAddress?
    /// By NIC. A stopped guest keeps a lease until the router gives it to another.
    var addresses: [Int: IPAddress] = [:]
    /// The leases that others have got since it stopped.
    var lost: Set<IPAddress> = []
    /// The prefixes in which its first NIC has an address.
    var prefixes: [Int] = []
    var ipv6 = IPv6.fromMAC
    /// Its first NIC is on the bridge on which no router advertises.
    var isMoved = false
    /// It has started before its router, and has no address yet.
    var awaitsRouter = false
    /// The addresses of others that it has sent from since its start.
    var borrowed: Set<IPAddress> = []
    var isRunning = false
    /// The second NIC is disconnected.
    var isUnplugged = false
    var isAgentDead = false
    var client = (isDead: false, keepsAddresses: false)
    /// It also has the address that moves between VMs.
    var hasShared = false
    /// It has the floating address, or had it when it stopped.
    var hasFloating = false
    /// Its last start or stop, renewal, change of address, new listener on its port, and router
    /// advertisement.
    var times = (power: 0, renewal: 0, change: 0, port: 0, advertisement: 0)
    var evidence = Evidence()

    /// The kernel or a guest agent tells its addresses.
    var isSeenInside: Bool { kind == .container || kind == .agentVM && !isAgentDead }

    /// The addresses of the connected NICs.
    var plugged: [(key: Int, value: IPAddress)] {
        addresses.filter { $0.key == 0 || !isUnplugged }.sorted { $0.key < $1.key }
    }

    var leases: [(key: Int, value: IPAddress)] { plugged.filter { $0.value != fixed } }

    func mac(_ nic: Int) -> String {
        "bc:24:11:0\(nic == 0 ? nicChanges : 0):0\(nic):\(String(serial, radix: 16))"
    }

    /// The address that it has in a prefix, or would have in another way.
    func address(in prefix: Int, _ way: IPv6? = nil) -> String? {
        let start = "2001:db8:1:\(prefix)"
        let end = String(serial, radix: 16)
        return switch way ?? ipv6 {
        case .fromMAC: "\(start):be24:11ff:fe0\(nicChanges):\(end)"
        case .random: "\(start):9a1c:77e2:5b0d:\(end)"
        case .leased: "\(start)::\(end)"
        case .off: nil
        }
    }

    var ipv6Addresses: [String] { prefixes.compactMap { address(in: $0) } }

    /// Its file in Proxmox.
    var settings: [String: String] {
        let address = configured.map { "ip=\($0)/24" }
        var settings = [kind == .container ? "hostname" : "name": name]
        for nic in 0..<nicCount {
            let own =
                kind == .container
                ? "name=eth\(nic),hwaddr=\(mac(nic)),\((nic == 0 ? address : nil) ?? "ip=dhcp")"
                : "virtio=\(mac(nic))"
            let bridge = nic == 0 && isMoved ? "vmbr1" : "vmbr0"
            settings["net\(nic)"] = "\(own),bridge=\(bridge),link_down=\(isUnplugged ? nic : 0)"
        }
        settings["template"] = isTemplate ? "1" : nil
        guard kind != .container else { return settings }
        settings["smbios1"] = "uuid=\(serial)"
        settings["ide2"] = "local:cloudinit,media=cdrom"
        settings["ipconfig0"] = address
        settings["agent"] = kind == .agentVM ? "1" : nil
        guard let next, let address else { return settings }
        settings["ipconfig0"] = "ip=\(next)/24"
        let lines =
            settings.map { "\($0): \($1)" } + ["[special:cloudinit]", "ipconfig0: \(address)"]
        return GuestConfigurationFile.values(in: Array(lines.joined(separator: "\n").utf8))
    }

    /// What `ip address` shows for each NIC.
    var inside: [[String]] {
        let further =
            ipv6Addresses.map { $0 + (ipv6 == .leased ? "/128" : "/64") }
            + (hasShared ? ["\(World.shared)/24"] : [])
            + (hasFloating ? ["\(World.floating)/24"] : [])
        guard !awaitsRouter else { return Array(repeating: [], count: nicCount) }
        return (0..<nicCount).map { nic in
            (addresses[nic].map { ["\($0)/24"] } ?? []) + (nic == 0 ? further : [])
        }
    }
}

/// A phone, a printer or another device that is no guest.
struct Gadget {
    var serial: Int
    /// `nil` while it is away.
    var address: IPAddress?
    var hasLease = false

    var mac: String { "02:00:00:00:00:\(String(serial, radix: 16))" }
}

extension IPAddress {
    /// An address in the home's network, or in that of the guests' second NICs.
    static func lan(_ number: Int, nic: Int = 0) -> IPAddress {
        .v4(IPv4Address(bits: 0xC0A8_0100 + UInt32(256 * nic + number)))
    }

    static func rack(_ number: Int) -> IPAddress {
        .v4(IPv4Address(bits: 0x0A00_0500 + UInt32(number)))
    }

    var isInRack: Bool { octets[0] == 10 }
}
