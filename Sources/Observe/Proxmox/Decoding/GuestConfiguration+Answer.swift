import Inventory
import JSON
import ProxmoxGuests

/// Configurations from the API: `/nodes/{node}/qemu/{vmid}/config` and the same for containers,
/// both requested with `current=1`, since pending changes are merged in otherwise.
extension GuestConfiguration {
    /// Parses the API's answer; `nil` if it is no configuration.
    init?(_ data: JSONValue, kind: Guest.Kind) {
        guard let members = data.members, let digest = data["digest"]?.text else { return nil }
        let values = members.compactMapValues { value in
            // A whole number may be written as a fraction, such as 2.0.
            if case .real = value, let whole = value.integer { return String(whole) }
            return value.text
        }
        self.init(values, digest: digest, kind: kind)
    }

    /// Whether an answer has the configuration with this digest. This compares octets without
    /// parsing, since most configurations that are read again have not changed. Quotes inside a
    /// text are escaped, so no text of a guest can look like this member.
    static func isSame(_ digest: String, in body: [UInt8]) -> Bool {
        let name = Array("\"digest\"".utf8)
        let wanted = Array("\"\(digest)\"".utf8)
        var position = 0
        while let start = body[position...].firstIndex(of: UInt8(ascii: "\"")) {
            position = start + 1
            guard body[start...].starts(with: name) else { continue }
            var rest = body[(start + name.count)...].drop { $0 == 0x20 }
            guard rest.popFirst() == UInt8(ascii: ":") else { continue }
            return rest.drop { $0 == 0x20 }.starts(with: wanted)
        }
        return false
    }
}
