/// A kind of object at NetBox.
package enum NetBoxModel: String, Hashable, Sendable, CaseIterable {
    case clusterType = "virtualization.clustertype"
    case cluster = "virtualization.cluster"
    case machine = "virtualization.virtualmachine"
    case interface = "virtualization.vminterface"
    case macAddress = "dcim.macaddress"
    case address = "ipam.ipaddress"
    case addressRange = "ipam.iprange"
    case prefix = "ipam.prefix"
    case vlan = "ipam.vlan"
    case vlanGroup = "ipam.vlangroup"
    case vrf = "ipam.vrf"
    case service = "ipam.service"
    case tag = "extras.tag"
    case customField = "extras.customfield"
    case device = "dcim.device"
    case journalEntry = "extras.journalentry"
    case image = "extras.imageattachment"
    case contactAssignment = "tenancy.contactassignment"
    case tunnelTermination = "vpn.tunneltermination"
    case objectChange = "core.objectchange"

    /// The path of the objects in the API, below `/api/`.
    package var path: String {
        switch self {
        case .clusterType: "virtualization/cluster-types/"
        case .cluster: "virtualization/clusters/"
        case .machine: "virtualization/virtual-machines/"
        case .interface: "virtualization/interfaces/"
        case .macAddress: "dcim/mac-addresses/"
        case .address: "ipam/ip-addresses/"
        case .addressRange: "ipam/ip-ranges/"
        case .prefix: "ipam/prefixes/"
        case .vlan: "ipam/vlans/"
        case .vlanGroup: "ipam/vlan-groups/"
        case .vrf: "ipam/vrfs/"
        case .service: "ipam/services/"
        case .tag: "extras/tags/"
        case .customField: "extras/custom-fields/"
        case .device: "dcim/devices/"
        case .journalEntry: "extras/journal-entries/"
        case .image: "extras/image-attachments/"
        case .contactAssignment: "tenancy/contact-assignments/"
        case .tunnelTermination: "vpn/tunnel-terminations/"
        case .objectChange: "core/object-changes/"
        }
    }

    /// The kind's name in messages.
    package var word: String {
        switch self {
        case .clusterType: "cluster type"
        case .cluster: "cluster"
        case .machine: "VM"
        case .interface: "interface"
        case .macAddress: "MAC"
        case .address: "address"
        case .addressRange: "address range"
        case .prefix: "prefix"
        case .vlan: "VLAN"
        case .vlanGroup: "VLAN group"
        case .vrf: "VRF"
        case .service: "service"
        case .tag: "tag"
        case .customField: "custom field"
        case .device: "device"
        case .journalEntry: "journal entry"
        case .image: "image"
        case .contactAssignment: "contact"
        case .tunnelTermination: "tunnel"
        case .objectChange: "change"
        }
    }

    /// NetBox's name of a permission, such as "virtualization.add_virtualmachine".
    package func permission(to action: String) -> String {
        let parts = rawValue.split(separator: ".")
        return "\(parts[0]).\(action)_\(parts[1])"
    }
}

/// The version of the API, "4.7", as each answer reports it.
struct NetBoxVersion: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// The oldest version that pipam writes to.
    static let oldest = NetBoxVersion(major: 4, minor: 2)

    let major: Int
    let minor: Int

    init(major: Int, minor: Int) {
        self.major = major
        self.minor = minor
    }

    /// Parses a version such as "4.7"; `nil` unless it is two numbers.
    init?(_ text: String) {
        let parts = text.split(separator: ".").prefix(2).compactMap { Int($0) }
        guard parts.count == 2 else { return nil }
        self.init(major: parts[0], minor: parts[1])
    }

    /// An interface takes its MAC address as text; before, it takes a MAC object.
    var acceptsMACAsText: Bool { self >= NetBoxVersion(major: 4, minor: 7) }
    /// Whether the server supports `If-Match`, and adding and removing single tags.
    var matchesVersions: Bool { self >= NetBoxVersion(major: 4, minor: 6) }
    /// Whether a bulk write fails if one object is gone or the user may not write it. Older
    /// versions silently skip the object.
    var refusesMissing: Bool { self >= NetBoxVersion(major: 4, minor: 7) }
    /// Whether the server has the VM status "paused" (added in 4.2.4).
    var knowsPaused: Bool { self >= NetBoxVersion(major: 4, minor: 3) }

    var description: String { "\(major).\(minor)" }

    static func < (left: Self, right: Self) -> Bool {
        (left.major, left.minor) < (right.major, right.minor)
    }
}
