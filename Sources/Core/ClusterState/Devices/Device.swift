package import Inventory

/// A device seen at one address; it may be behind a guest, and use that guest's MAC address.
/// Anybody on the wire can forge one, so its only effect is that claims avoid the address.
package struct Device: Hashable, Sendable {
    /// An IP address conflict: the device used the address while its holder or another device did.
    package struct Conflict: Hashable, Sendable {
        package let holderMAC: MACAddress
        /// When the device last used it, or when the conflict was ended, in seconds since 1970.
        package internal(set) var seconds: UInt64
        /// Whether the conflict has ended because one of the two did not answer a probe. In a
        /// report, such a conflict does not count as a sighting of the device.
        var isResolved = false
        /// Whether ARP probes confirmed the conflict. It then lasts until later probes end it.
        package internal(set) var isConfirmed = false

        /// Two uses of an address conflict if they are no further apart than this.
        package static let windowSeconds: UInt64 = 600
        /// How long a confirmed conflict lasts if the hosts that should ask again fail to.
        static let confirmedLifetimeSeconds: UInt64 = 86_400

        package init(holderMAC: MACAddress, seconds: UInt64) {
            self.holderMAC = holderMAC
            self.seconds = seconds
        }
    }

    /// Identifies a device within its network.
    package struct Key: Hashable, Comparable, Sendable {
        package let address: IPAddress
        package let mac: MACAddress

        package init(address: IPAddress, mac: MACAddress) {
            self.address = address
            self.mac = mac
        }

        package static func < (left: Self, right: Self) -> Bool {
            (left.address, left.mac) < (right.address, right.mac)
        }
    }

    /// The NIC of a guest whose port a device's frames came from.
    package struct Port: Hashable, Sendable {
        package let vmid: VMID
        /// The NIC's key, such as `net0`.
        package let interface: String
        /// The VLAN that the frames were in; `nil` if they were in none, or that is not known.
        package let vlan: VLANID?

        package init(vmid: VMID, interface: String, vlan: VLANID? = nil) {
            self.vmid = vmid
            self.interface = interface
            self.vlan = vlan
        }
    }

    package let address: IPAddress
    package let mac: MACAddress
    /// Where it was last heard; `nil` if not on a guest's port, and before level 8.
    package var port: Port?
    /// Whether the device has only replied for the address, as a router with proxy ARP does too.
    package internal(set) var isReply: Bool
    package var conflict: Conflict?
    /// When it was first seen, in seconds since 1970; 0 in a report.
    package internal(set) var firstSeconds: UInt64 = 0
    /// The device's first sighting on the last day that it was seen; 0 in a report.
    package internal(set) var lastSeconds: UInt64 = 0
    /// Whether the device first appeared among many, as in a flood, and has not answered since.
    var arrivedInBulk = false

    /// A device is forgotten after so many whole days on which it was not seen.
    package static let retentionDays: UInt64 = 30
    /// The days that an unseen device is kept in a DHCP pool, where phones change MAC addresses.
    package static let retentionDaysInDHCPRange: UInt64 = 1
    /// A frame that is reported up to this long after an event may have been sent before it.
    package static let reportDelaySeconds: UInt64 = 3
    private static let maxMoveIntervalSeconds: UInt64 = 600

    package init(_ address: IPAddress, mac: MACAddress, isReply: Bool) {
        self.address = address
        self.mac = mac
        self.isReply = isReply
    }

    package var key: Key { Key(address: address, mac: mac) }

    /// The day on which it was last seen, such as `2026-05-01`.
    package var lastDay: String { String(UTCText.minute(lastSeconds).prefix { $0 != " " }) }

    /// Whether a move to another guest is recorded now. The pause between two moves grows, since
    /// several guests may use an address all the time.
    func mayMove(atSeconds now: UInt64) -> Bool {
        now > lastSeconds.adding(min(Self.maxMoveIntervalSeconds, lastSeconds &- firstSeconds))
    }

    /// Days since 1970, in UTC.
    static func day(of seconds: UInt64) -> UInt64 { seconds / 86_400 }
}

/// The devices that a host has seen in one network.
package struct DeviceReport: Hashable, Sendable {
    package let pool: ClaimPool
    package let devices: [Device]
    /// Whether the devices answered a probe or a scan, which a flood of forged frames does not.
    package let wasAsked: Bool
    /// The addresses that a scan asked for.
    package let scanned: AddressRange?
    /// The sightings that end, since a running guest did not answer for them. From level 8 on.
    package let silent: [Device.Key]

    /// The most devices in one report; more than are needed to detect a flood.
    package static let deviceLimit = 2_048

    /// Sorts the devices, and keeps no more than `deviceLimit`.
    package init(
        _ devices: some Sequence<Device>, in pool: ClaimPool, wasAsked: Bool = false,
        scanned: AddressRange? = nil, silent: [Device.Key] = []
    ) {
        self.pool = pool
        self.devices = Array(devices.sorted { $0.key < $1.key }.prefix(Self.deviceLimit))
        self.wasAsked = wasAsked
        self.scanned = scanned
        self.silent = Array(silent.sorted().prefix(Self.deviceLimit))
    }

    /// The report with only the devices that meet a condition.
    func filter(_ isIncluded: (Device) -> Bool) -> DeviceReport {
        DeviceReport(devices.filter(isIncluded), in: pool, wasAsked: wasAsked, scanned: scanned)
    }
}

/// The result of a host's probe of one address.
package enum ProbeResult: Hashable, Sendable {
    case silent
    /// `nil` if the answer does not tell the MAC address.
    case answered(MACAddress?)
    /// The kernel remembers a neighbour there, and takes too long to ask it again.
    case remembered(MACAddress)
    /// The reason is a clause: "pve1 has no address there".
    case impossible(reason: String)

    /// The MAC address that has answered, or is remembered.
    package var mac: MACAddress? {
        switch self {
        case .answered(let mac): mac
        case .remembered(let mac): mac
        case .silent, .impossible: nil
        }
    }
}

/// What a host finds when it scans a range of addresses.
package enum ScanResult: Hashable, Sendable {
    /// The devices that answered a request from this address of the host's.
    case answers([Device], sender: IPAddress)
    /// The host has no address in the network.
    case noAddress
    /// Another scan is under way.
    case busy
    case failed(reason: String)
}
