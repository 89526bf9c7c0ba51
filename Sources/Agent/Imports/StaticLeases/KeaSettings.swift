import Control
import Documents

/// Reads the host reservations in Kea's settings, or in a part of them that they include.
enum KeaSettings {
    /// Parses the host reservations; `nil` for the file of another program.
    static func read(_ lines: [String]) throws(ControlError) -> LeaseList? {
        let json = KeaJSON(lines)
        let has = { (key: String) in json.octets.contains("\"\(key)\"".utf8) }
        let start = json.octets.drop { $0 <= UInt8(ascii: " ") }
        guard
            ["{", "[", "\"reservations\"", "\"subnet4\"", "\"Dhcp"].contains(where: {
                start.starts(with: $0.utf8)
            }),
            // Other lists have an "hw-address" too, and `RecordDocument` knows their keys.
            has("Dhcp4") || has("Dhcp6")
                || ["hw-address", "ip-address", "hostname"].allSatisfy(has)
        else { return nil }
        // An included file may hold several items of a list.
        let whole = Array("[".utf8) + json.octets + "]".utf8
        do throws(DocumentError) {
            let documents = try YAMLDocument.readTexts(
                whole, maximumNodes: RecordDocument.maximumValues)
            return LeaseList(
                leases: documents.flatMap { leases(in: $0, isReservation: false) },
                pools: documents.flatMap(pools), inclusions: json.inclusions)
        } catch {
            if let refusal = error.limitRefusal { throw refusal }
            throw .invalid(
                "Kea's settings have a mistake in line \(error.line): \(error.reason)",
                remedy: "correct it; nothing was imported")
        }
    }

    /// Collects the reservations at and below a node. An "ip-address" alone does not make one,
    /// since relays and other servers have that key too.
    private static func leases(in node: DocumentNode, isReservation: Bool) -> [StaticLease] {
        guard case .table(let entries) = node.value else {
            return items(node).flatMap { leases(in: $0, isReservation: isReservation) }
        }
        let own = { [lease(node, DocumentFields(entries))] }
        let has = { (key: String) in node[key] != nil }
        if isReservation || has("hw-address") || has("hostname") && has("ip-address") {
            return own()
        }
        let inner = entries.filter { $0.key != "user-context" }
            .flatMap { leases(in: $0.node, isReservation: $0.key == "reservations") }
        let isHost = (has("hostname") || has("name")) && (has("ip-address") || has("ip"))
        return inner.isEmpty && isHost ? own() : inner
    }

    /// A list of somebody's own may mix Kea's keys with "name", "ip" and "enabled".
    private static func lease(_ node: DocumentNode, _ fields: DocumentFields) -> StaticLease {
        let option = items(node["option-data"]).first { $0["name"]?.text == "host-name" }
        var notes = fields.notes
        if case .table(let context)? = node["user-context"]?.value {
            notes += DocumentFields(context).notes
        }
        let names = texts([node["hostname"], option?["data"], node["name"]])
        return StaticLease(
            line: node.line, names: Array(names.prefix(1)), otherNames: Array(names.dropFirst()),
            addresses: texts([node["ip-address"], node["ip"]] + items(node["ip-addresses"])),
            macs: fields.macs, note: CellText.note(of: notes),
            objection: fields.isDisabled ? "it is disabled" : nil)
    }

    private static func pools(in node: DocumentNode) -> [DHCPPool] {
        guard case .table(let entries) = node.value else { return items(node).flatMap(pools) }
        return entries.flatMap {
            $0.key == "pool"
                ? DHCPPool.all(in: $0.node.text ?? "", line: $0.line) : pools(in: $0.node)
        }
    }

    private static func items(_ node: DocumentNode?) -> [DocumentNode] {
        if case .list(let items)? = node?.value { items } else { [] }
    }

    private static func texts(_ nodes: [DocumentNode?]) -> [String] {
        nodes.compactMap { $0?.text }.filter { !$0.isEmpty }
    }
}

/// Kea's JSON without its three kinds of comments and `<?include "file"?>`. Line numbers stay.
private struct KeaJSON {
    private(set) var octets: [UInt8] = []
    /// The numbers of the lines that include another file.
    private(set) var inclusions: [Int] = []
    /// The delimiter that ends the open comment or include directive; `nil` outside of one.
    private var closing: String?
    private var isAfterInclusion = false

    init(_ lines: [String]) {
        for (number, line) in zip(1..., lines) {
            var rest = Array(line.utf8)[...]
            while !rest.isEmpty { advance(&rest, line: number) }
            octets.append(UInt8(ascii: "\n"))
        }
    }

    private mutating func advance(_ rest: inout ArraySlice<UInt8>, line: Int) {
        if let end = closing {
            let found = rest.firstRange(of: end.utf8)
            rest = rest[(found?.upperBound ?? rest.endIndex)...]
            if found != nil { closing = nil }
            return
        }
        let octet = rest.removeFirst()
        switch (Unicode.Scalar(octet), rest.first.map { Unicode.Scalar($0) }) {
        case ("#", _), ("/", "/"): rest = []
        case ("/", "*"):
            rest.removeFirst()
            closing = "*/"
        case ("<", "?"):
            // YAML takes a lone text for a value, an item and a key alike. The comma after it may
            // stand in either file.
            octets += "\"included \(octets.count)\",".utf8
            inclusions.append(line)
            closing = "?>"
            isAfterInclusion = true
        case (" ", _), ("\t", _): octets.append(UInt8(ascii: " "))
        case (",", _) where isAfterInclusion: isAfterInclusion = false
        default:
            octets.append(octet)
            if octet == UInt8(ascii: "\"") { octets += rest.removeQuotedText() + [octet] }
            isAfterInclusion = false
        }
    }
}
