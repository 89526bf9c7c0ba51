package import Control
import TerminalText

extension NetworkScanAnswer {
    /// The progress line that is printed for this step of a scan.
    package var progress: String {
        "\(asked) of \(total) addresses probed, \(Wording.count(devices.count, "device")) so far"
    }

    package var text: String {
        var table = TextTable("ADDRESS", "MAC")
        for device in devices { table.append(device.address, device.mac) }
        let summary =
            """
            \(host) probed the \(total) addresses of \(prefix) from \(sender). \
            \(Wording.count(devices.count, "device")) answered, besides known guests and hosts.
            """
        let behind = Set(devices.compactMap(\.behind)).sorted().map { guest in
            let addresses = devices.filter { $0.behind == guest }.map(\.address)
            return "Behind \(guest): \(addresses.joined(separator: ", ")).".printable
        }
        let left = proxies.map {
            "\($0) is left out: it answers for too many addresses, as with proxy ARP."
        }
        return (devices.isEmpty ? "" : table.text + "\n")
            + ([summary] + behind + left).map { Prose.paragraph($0) }.joined()
    }
}
