import Documents
import Records

/// Extracts a record's RDATA from JSON or YAML, where it is one string, a string with numbers
/// beside it, or a field for each part.
enum DocumentData {
    /// The keys that hold the data, in any program's words. The keys of Azure name the type, and
    /// UniFi's "ipv4Address" and "ipv6Address" are both "ipvaddress".
    static let keys = [
        "content", "value", "values", "data", "rdata", "rrdatas", "records", "resourcerecords",
        "answer", "answers", "shortanswers", "target", "targets", "destination", "exchange", "ip",
        "ipaddress", "ipvaddress", "cname", "nameserver", "nsdname", "ptrname", "ptrdname", "text",
        "record", "arecords", "aaaarecords", "caarecords", "cnamerecord", "mxrecords", "nsrecords",
        "ptrrecords", "srvrecords", "txtrecords", "targetdomain", "mailserverdomain",
        "serverdomain",
    ]
    /// The keys of leading RDATA fields that many programs list separately, by record type.
    private static let numberKeys = [
        "CAA": [["flags", "flag"], ["tag"]],
        "MX": [["priority", "prio", "preference", "mxpriority"]],
        "SRV": [["priority", "prio"], ["weight"], ["port"]],
    ]
    /// The RDATA fields that octoDNS writes under separate keys, by record type, in zone file
    /// order.
    private static let parts: [String: [String]] = [
        "DS": ["keytag", "algorithm", "digesttype", "digest"],
        "HTTPS": ["svcpriority", "targetname", "svcparams"],
        "LOC": [
            "latdegrees", "latminutes", "latseconds", "latdirection", "longdegrees", "longminutes",
            "longseconds", "longdirection", "altitude", "size", "precisionhorz", "precisionvert",
        ],
        "NAPTR": ["order", "preference", "flags", "service", "regexp", "replacement"],
        "SSHFP": ["algorithm", "fingerprinttype", "fingerprint"],
        "SVCB": ["svcpriority", "targetname", "svcparams"],
        "TLSA": [
            "certificateusage", "selector", "matchingtype", "certificateassociationdata",
        ],
    ]
    /// The parts that a zone file has in quotes.
    private static let quotedParts: Set = ["flags", "service", "regexp"]
    /// The most parts that the data of a record have.
    static let partLimit = 12

    /// The leading RDATA fields that are listed separately, such as an MX priority; empty if there
    /// are none. A missing one is 0, since Linode omits the CAA flags.
    static func numbers(of type: String, in fields: DocumentFields) -> [String] {
        let numbers = (numberKeys[type.uppercased()] ?? []).map { fields.number($0) }
        return numbers.allSatisfy { $0 == nil } ? [] : numbers.map { $0 ?? "0" }
    }

    /// The data as in a zone file, without the numbers; `nil` if the fields are not known.
    static func text(of type: String, in fields: DocumentFields) -> String? {
        if let data = fields.node(keys).flatMap({ text(of: type, in: $0) }) { return data }
        guard let parts = parts[type.uppercased()] else { return nil }
        let words = parts.compactMap { part in
            // Without parameters, the key may be missing.
            part == "svcparams" ? parameters(fields.node([part])) : word(part, fields)
        }
        return words.count == parts.count ? words.joined(separator: " ") : nil
    }

    /// Reads RDATA from a string, or a list as in NS1 and Azure: `["10", "mail.example.com"]`.
    private static func text(of type: String, in node: DocumentNode) -> String? {
        guard case .list(let items) = node.value else { return node.text }
        let words = items.compactMap(\.text)
        guard !words.isEmpty, words.count == items.count else { return nil }
        let areTexts = type.uppercased() == "TXT" && words.count > 1
        return (areTexts ? words.map { RecordText.quoted($0.utf8) } : words)
            .joined(separator: " ")
    }

    private static func word(_ part: String, _ fields: DocumentFields) -> String? {
        fields.text([part]).map { quotedParts.contains(part) ? RecordText.quoted($0.utf8) : $0 }
    }

    /// Formats the SvcParams of an SVCB or HTTPS record: "alpn: [h2, h3]" becomes `alpn=h2,h3`.
    private static func parameters(_ node: DocumentNode?) -> String {
        guard case .table(let entries)? = node?.value else { return node?.text ?? "" }
        return entries.map { entry in
            let value =
                if case .list(let items) = entry.node.value {
                    items.compactMap(\.text).joined(separator: ",")
                } else {
                    entry.node.text ?? ""
                }
            return value.isEmpty ? entry.key : "\(entry.key)=\(value)"
        }.joined(separator: " ")
    }
}
