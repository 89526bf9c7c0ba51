import ForeignInventory
import JSON

/// A field that we may write, by NetBox's name for it.
package enum NetBoxField: String, CaseIterable, InventoryField {
    case name
    case status
    case cluster
    case device
    case vcpus
    case memory
    case disk
    case tags
    case comments
    case primary4 = "primary_ip4"
    case primary6 = "primary_ip6"
    case isEnabled = "enabled"
    case mac = "mac_address"
    case vlan = "untagged_vlan"
    case address
    case vrf
    case dnsName = "dns_name"
    case interface

    /// The fields that the operator can switch on or off in `ipam.netbox.fields`.
    package enum Choice: String, Hashable, Sendable, CaseIterable {
        case name, status, device, vcpus, memory, disk, tags, comments
        case primaryIP = "primary_ip"
        case enabled, vlan
        case dnsName = "dns_name"
    }

    /// The choice that includes the field; `nil` for fields that pipam always writes.
    var choice: Choice? {
        switch self {
        case .primary4, .primary6: .primaryIP
        case .vlan: .vlan
        default: Choice(rawValue: rawValue)
        }
    }

    /// Whether pipam refills the field when empty: deleting an address clears it as primary.
    package var isFreeWhenEmpty: Bool { self == .primary4 || self == .primary6 }

    /// Whether the field holds a fact that only Proxmox knows, such as a MAC address.
    package var isFact: Bool {
        switch self {
        case .status, .vcpus, .memory, .disk, .isEnabled, .mac, .address, .interface, .cluster,
            .device:
            true
        case .name, .tags, .comments, .primary4, .primary6, .vlan, .dnsName, .vrf: false
        }
    }

    /// What NetBox gives a new object if pipam does not write the field.
    package var initial: String {
        switch self {
        case .status: "active"
        case .isEnabled: "true"
        default: ""
        }
    }

    /// Comments say the same with either line ending: a browser's form saves them with CRLF.
    package func spellings(of text: String) -> [String] {
        guard self == .comments, text.utf8.contains(0x0A) else { return [text] }
        let plain = text.withPlainLineEnds
        return [text, plain, plain.replacing("\n", with: "\r\n")]
    }

    /// The form in which a written value is remembered: itself, or a hash if over 80 bytes.
    package static func digest(_ text: String) -> String {
        text.utf8.count > 80 ? "#\(String(hash(text), radix: 16))" : text
    }

    /// A value as the API accepts it.
    func json(_ text: String) -> JSONValue {
        switch self {
        case .cluster, .device, .vcpus, .memory, .disk, .vlan, .vrf:
            text.isEmpty ? .null : Int(text).map(JSONValue.integer) ?? .string(text)
        case .isEnabled: .bool(text == "true")
        case .name, .status, .comments, .mac, .address, .dnsName, .tags, .primary4, .primary6,
            .interface:
            .string(text)
        }
    }
}

/// An object's field values as strings, normalised so that equal values compare equal.
typealias FieldValues = [NetBoxField: String]

extension String {
    /// The text with LF in place of each CRLF.
    var withPlainLineEnds: String { String(map { $0 == "\r\n" ? "\n" : $0 }) }
}

extension GuestMark {
    /// The custom field that holds marks.
    static let field = "pipam_guest"
    /// The custom field with what pipam wrote, by field, to tell people's changes from it:
    /// `{"vcpus": "2", ...}`.
    static let writtenField = "pipam_written"
}
