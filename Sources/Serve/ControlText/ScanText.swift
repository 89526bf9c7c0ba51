package import Control
import TerminalText

extension NetworkScanAnswer: TabularAnswer {
    package static let headings = ["ADDRESS", "MAC"] + HintColumns.headings

    /// The progress line that is printed for this step of a scan.
    package var progress: String {
        "\(asked) of \(total) addresses probed, \(Wording.count(devices.count, "device")) so far"
    }

    package var text: String {
        let head =
            TableLayout.current.isTerminal ? Self.headings : ["ADDRESS", "MAC"] + HintColumns.added
        var table = TextTable(head, whole: head)
        for device in devices {
            let cells = [device.address, device.mac, device.vendor, device.reportedName]
            table.append(cells.prefix(head.count).map { $0 ?? Wording.nothing })
        }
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
