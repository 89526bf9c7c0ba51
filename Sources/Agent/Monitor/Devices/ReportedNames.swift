package import Inventory
import Synchronization

/// The names that routers reported for devices in the last scans. Kept only in this host's memory.
package final class ReportedNames: Sendable {
    private struct Report {
        let address: IPAddress
        let name: String?
    }

    private struct Table {
        /// The names reported for each MAC address, the latest last. There may be several, since a
        /// Wi-Fi repeater has one MAC address for several devices.
        var reports: [MACAddress: [Report]] = [:]
        /// The keys of `reports`, the oldest first.
        var order: [MACAddress] = []
    }

    /// The most MAC addresses that are kept.
    static let limit = 8_192
    /// The most IP addresses kept for one MAC address, as in the table of devices.
    private static let addressLimit = 16
    /// The length of a label in DNS.
    private static let lengthLimit = 63

    private let table = Mutex(Table())

    /// The name reported for the device at this address, or else at its latest one, so that a
    /// device keeps its name when it moves.
    package func name(of mac: MACAddress, at address: IPAddress) -> String? {
        let reports = table.withLock { $0.reports[mac] } ?? []
        return (reports.first { $0.address == address } ?? reports.last)?.name
    }

    /// Stores the name that a router reported for a device. When full, evicts the oldest device.
    ///
    /// - Parameter name: `nil` if the router says that there is none.
    package func record(_ name: String?, of mac: MACAddress, at address: IPAddress) {
        table.withLock { table in
            if table.reports[mac] == nil { table.order.append(mac) }
            let others = table.reports[mac, default: []].filter { $0.address != address }
            table.reports[mac] =
                others.suffix(Self.addressLimit - 1) + [Report(address: address, name: name)]
            if table.order.count > Self.limit { table.reports[table.order.removeFirst()] = nil }
        }
    }

    /// Decodes the first label of a name in zone file syntax; `nil` for the root. The name is
    /// untrusted, so spaces and invisible characters become hyphens and it stays one word.
    package static func label(of name: String) -> String? {
        var octets: [UInt8] = []
        var rest = Array(name.utf8)[...]
        while let octet = rest.popFirst(), octet != UInt8(ascii: "."), octets.count < lengthLimit {
            if octet != UInt8(ascii: "\\") {
                octets.append(octet)
            } else if let number = UInt8(String(decoding: rest.prefix(3), as: UTF8.self)) {
                octets.append(number)
                rest = rest.dropFirst(3)
            } else if let escaped = rest.popFirst() {
                octets.append(escaped)
            }
        }
        let letters = String(decoding: octets, as: UTF8.self).unicodeScalars.map { letter in
            let isVisible =
                ("!"..."~").contains(letter)
                || letter.properties.isAlphabetic && !letter.properties.isDefaultIgnorableCodePoint
            return isVisible ? Character(letter) : "-"
        }
        return letters.isEmpty ? nil : String(letters)
    }
}
