import Documents
import ZoneFiles
import Records

/// Records in JSON or YAML, as the programs and APIs of DNS hosters write them. The formats use
/// different keys, but all have a table for each record or record set.
struct RecordDocument {
    private(set) var records: [ListedRecord] = []
    /// What is left out or changed.
    private(set) var warnings: [ZoneText.Remark] = []
    /// The records that are switched off, and the leases without a name or address.
    private(set) var omissions: [ZoneText.Remark] = []
    /// The kinds of the remarks that a file may have many of, by line.
    private(set) var kinds: [Int: ListReport.Kind] = [:]
    /// The lines of the `clients` section; `nil` unless the file is AdGuard Home's whole settings.
    private(set) var clientLines: Range<Int>?
    /// The pool of AdGuard Home's DHCP server, if that is on.
    private(set) var pool: DHCPPool?

    /// The most values that are read, each table and list among them: enough for the A and AAAA
    /// records of 100,000 guests in the form of PowerDNS, with nine values each.
    static let maximumValues = 2_000_000

    /// The keys that hold the owner name; each may also begin with "rrset".
    private static let names = [
        "name", "dnsname", "fqdn", "subname", "host", "hostname", "domain", "key", "source",
    ]
    private static let types = ["type", "recordtype"]
    /// Keys that show that a table is a record although it has no type.
    private static let addresses = ["answer", "ip", "ipaddress"]
    /// The keys that hold the TTL.
    private static let times = [
        "ttl", "recordttl", "timetolive", "ttlsec", "ttlseconds", "expire",
    ]

    init(_ octets: [UInt8]) throws(DocumentError) {
        let documents = try YAMLDocument.readTexts(octets, maximumNodes: Self.maximumValues)
        for document in documents { gather(document, name: nil) }
        if let dhcp = documents.first?["dhcp"], case .table(let entries) = dhcp.value,
            let start = dhcp["dhcpv4"]?["range_start"]
        {
            let ends = [start, dhcp["dhcpv4"]?["range_end"]].map { $0?.text ?? "" }
            pool = DHCPPool(ends: ends, line: start.line)?
                .served(!DocumentFields(entries).isDisabled)
        }
        if let root = documents.first, root["dns"]?["upstream_dns"] != nil,
            case .table(let parts) = root.value
        {
            let lines = parts.drop { $0.key != "clients" }.map(\.node.line)
            let start = lines.first ?? .max
            clientLines = start..<max(start, lines.dropFirst().first ?? .max)
        }
    }

    /// Collects the records in a node and below it.
    /// - Parameter name: the key of this node. octoDNS uses the owner name as the key.
    /// - Parameter isItem: the key is that of a list with this node.
    private mutating func gather(_ node: DocumentNode, name: String?, isItem: Bool = false) {
        switch node.value {
        case .list(let items):
            for item in items { gather(item, name: name, isItem: true) }
        case .table(let entries):
            let fields = DocumentFields(entries)
            let type = Self.type(fields.text(Self.types) ?? "")
            let isRecord =
                RecordType.isMnemonic(type.uppercased())
                || fields.node(type.isEmpty ? Self.addresses : DocumentData.keys)
                    .map { !Self.hasRecords($0) } ?? false
            // A reservation of Kea may have no name; "reservations" is none.
            let key = isItem && type.isEmpty ? nil : name
            guard let name = fields.text(Self.names) ?? key, isRecord else {
                if let subject = fields.macs.first {
                    omit(subject, fields, line: node.line, since: "it lacks a name or an address")
                }
                for entry in entries { gather(entry.node, name: entry.key) }
                return
            }
            guard !fields.isDisabled else { return omit(disabled: name, fields, line: node.line) }
            // With this answer, AdGuard Home lets the addresses of other servers pass.
            if type.isEmpty, let answer = fields.text(["answer"]), ["A", "AAAA"].contains(answer) {
                kinds[node.line] = .passedAnswer
                warn(
                    "\(name): the answer \(answer) is not a record and is left out", line: node.line
                )
                return
            }
            add(Self.owner(name, fields), type, fields, line: node.line)
        case .string:
            if name == "user_rules", let remark = node.text.flatMap(Self.remark) {
                kinds[node.line] = .filteringRule
                warn(remark, line: node.line)
            }
        case .integer, .boolean, .null, .unsupported: break
        }
    }

    /// A warning that an AdGuard Home filtering rule is not imported, if it defines a name (with
    /// `dnsrewrite` or in hosts syntax); `nil` for other rules.
    static func remark(onRule rule: String) -> String? {
        let isRewrite = rule.contains("dnsrewrite=") && !["!", "#", "@"].contains(rule.first)
        guard isRewrite || !NamingLine(rule, number: 0).records.isEmpty else { return nil }
        return "the rule \(rule.prefix(120)) is left out; add its name with pipamctl record add"
    }

    private mutating func omit(disabled name: String, _ fields: DocumentFields, line: Int) {
        kinds[line] = .disabled
        omit(name, fields, line: line, since: "it is disabled")
    }

    private mutating func omit(
        _ subject: String, _ fields: DocumentFields, line: Int, since reason: String
    ) {
        let own = [Self.names, DocumentData.keys].compactMap(fields.text) + fields.hostNames
        let ending = ListReport.ending(
            with: (own + fields.macs + fields.notes).filter { $0 != subject })
        let text = "\(ListReport.quoted(subject)) is left out, since \(reason)\(ending)"
        omissions.append(ZoneText.Remark(line: line, reason: text))
    }

    private mutating func warn(_ reason: String, line: Int) {
        warnings.append(ZoneText.Remark(line: line, reason: reason))
    }

    /// Normalises a type: Azure writes "Microsoft.Network/dnszones/A", and UniFi "A_RECORD".
    private static func type(_ text: String) -> String {
        let parts = text.split(separator: "/")
        let word = parts.count == 3 ? String(parts[2]) : text
        let ending = "_RECORD"
        return word.uppercased().hasSuffix(ending) ? String(word.dropLast(ending.count)) : word
    }

    /// Whether the list's items have types of their own. The object around it is then not a record
    /// but an API response or a zone, whose type may be "NATIVE".
    private static func hasRecords(_ list: DocumentNode) -> Bool {
        guard case .list(let items) = list.value, case .table(let entries)? = items.first?.value
        else { return false }
        return DocumentFields(entries).node(types) != nil
    }

    /// The owner name, with the SRV service and protocol that GoDaddy and Linode list separately.
    private static func owner(_ name: String, _ fields: DocumentFields) -> String {
        let service = [fields.text(["service"]), fields.text(["protocol"])].compactMap(\.self)
        guard service.count == 2, service.allSatisfy({ $0.hasPrefix("_") }), !name.hasPrefix("_")
        else { return name }
        return (service + (["", "@"].contains(name) ? [] : [name])).joined(separator: ".")
    }

    private mutating func add(
        _ name: String, _ type: String, _ fields: DocumentFields, line: Int
    ) {
        if fields.node(["setidentifier"]) != nil {
            let reason = "Route 53's routing policy is dropped, so all clients get this answer"
            warn("\(name) \(type): \(reason)", line: line)
        }
        let ttl = fields.number(Self.times) ?? ""
        // Some hosters write 0 for "automatic", and Cloudflare 1.
        let isAutomatic = ttl == "0" || ttl == "1" && fields.node(["proxied"]) != nil
        let isOctal = fields.node(["resourcerecords", "aliastarget"]) != nil
        var record = ListedRecord(
            line: line, name: isOctal ? Self.withDecimalEscapes(name) : name, type: type,
            ttl: isAutomatic ? "" : ttl, numbers: DocumentData.numbers(of: type, in: fields),
            data: "", mac: fields.macs.first ?? "",
            spareNote: CellText.note(of: fields.notes + fields.macs.dropFirst()))
        let label = { (name: String) in name.prefix { $0 != "." }.lowercased() }
        record.unread = fields.hostNames
            .filter { !$0.isEmpty && label($0) != label(name) }
        guard let values = fields.node(DocumentData.keys) else {
            record.data = DocumentData.text(of: type, in: fields) ?? ""
            record.problem = Self.problem(in: fields)
            records.append(record)
            return
        }
        let start = records.count
        add(values, as: record)
        guard isOctal else { return }
        for index in start..<records.count {
            records[index].data = Self.withDecimalEscapes(records[index].data)
        }
    }

    /// Adds a record for each value: a text, or a table with the data.
    private mutating func add(_ value: DocumentNode, as record: ListedRecord) {
        var record = record
        switch value.value {
        case .list(let items):
            for item in items { add(item, as: record) }
            return
        case .table(let entries):
            let fields = DocumentFields(entries)
            guard !fields.isDisabled else {
                return omit(disabled: record.name, fields, line: value.line)
            }
            if let data = DocumentData.text(of: record.type, in: fields) {
                let numbers = DocumentData.numbers(of: record.type, in: fields)
                if !numbers.isEmpty { record.numbers = numbers }
                record.data = data
            } else {
                let keys = entries.prefix(DocumentData.partLimit).map(\.key)
                record.problem =
                    "the fields \(keys.joined(separator: ", ")) are not those of a known program; "
                    + "write the data in one text, as in a zone file"
            }
        case .string, .integer, .boolean, .null, .unsupported: record.data = value.text ?? ""
        }
        records.append(record)
    }

    /// What is wrong with a record whose data only its hoster can find; `nil` for other records.
    private static func problem(in fields: DocumentFields) -> String? {
        if fields.node(["routingpolicy"]) != nil {
            return "a routing policy, which only Google can follow; write the data for all clients"
        }
        guard case .table(let entries)? = fields.node(["aliastarget"])?.value else { return nil }
        let target = DocumentFields(entries).text(["dnsname"]) ?? "another name"
        return "an alias to \(target), which only AWS can follow; write the A and AAAA records "
            + "that it stands for, or a CNAME below the zone's own name"
    }

    /// Converts Route 53's octal escapes, such as "\\052" for "*", to a zone file's decimal ones.
    private static func withDecimalEscapes(_ text: String) -> String {
        let parts = text.split(separator: "\\", omittingEmptySubsequences: false)
        return parts.dropFirst().reduce(into: String(parts[0])) { whole, part in
            let octet = part.count > 2 ? UInt8(part.prefix(3), radix: 8) : nil
            let digits = octet.map { String(1_000 + Int($0)).dropFirst() + part.dropFirst(3) }
            whole += "\\" + (digits ?? part)
        }
    }
}
