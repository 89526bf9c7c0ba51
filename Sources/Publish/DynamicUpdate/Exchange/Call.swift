import DNSWire
import Inventory

/// A request to a DNS server, as error messages name it.
enum Call: Hashable, Sendable {
    /// The SOA query that finds the zone of a name.
    case question(DomainName)
    /// A transfer of a zone, or of what changed in it.
    case transfer(DomainName)
    /// An update of a zone.
    case update(DomainName)

    /// How to permit such a request to a key in the server's configuration.
    var permission: String {
        switch self {
        // Knot refuses even the query if a key has no permission at all.
        case .question, .transfer:
            "let the key transfer the zone (allow-transfer in BIND, an acl with action transfer in "
                + "Knot, TSIG-ALLOW-AXFR in PowerDNS): pipam has to read the zone before it "
                + "changes anything"
        case .update:
            "set dns.rfc2136.server to the primary of the zone, and let the key update its A, "
                + "AAAA, CNAME, PTR and TXT records (update-policy or allow-update in BIND, an acl "
                + "with action update in Knot, TSIG-ALLOW-DNSUPDATE in PowerDNS); BIND refuses a "
                + "frozen zone too: rndc thaw"
        }
    }

    /// The zone or name that the request is about.
    var name: DomainName {
        switch self {
        case .question(let name), .transfer(let name), .update(let name): name
        }
    }

    private var isUpdate: Bool {
        if case .update = self { true } else { false }
    }

    /// Advice for the response codes of refusals.
    func remedy(for code: UInt16) -> String {
        switch ResponseCode(rawValue: code) {
        case .refused: permission
        case .notAuthorized:
            switch self {
            case .update: permission
            case .question, .transfer:
                "set dns.rfc2136.server to the primary of the zone, and \(permission)"
            }
        case .notImplemented:
            "set dns.rfc2136.server to the primary of the zone, and switch dynamic updates on there"
        case .serverFailure where isUpdate:
            "see the server's log; BIND must be able to write beside the zone's file, which "
                + "therefore belongs in /var/lib/bind and not in /etc/bind"
        case .formatError, .badVersion, .badCookie, .nameError, .noError, .serverFailure,
            .nameTooLong, nil:
            "see the server's log"
        }
    }
}

extension Call: CustomStringConvertible {
    /// "the transfer of example.com."
    var description: String {
        switch self {
        case .question(let name): "the query for the zone of \(name)"
        case .transfer(let zone): "the transfer of \(zone)"
        case .update(let zone): "an update of \(zone)"
        }
    }
}
