package import Inventory
package import Records

/// Why the name server could not load data or could not start. After any of them nothing of the
/// refused change is visible and no socket stays open.
package enum NameserverError: Error, Equatable, Sendable {
    /// Record data does not fit its type. The names are those of the record set at fault.
    case invalidData(owner: DomainName, type: RecordType, reason: String)
    /// A record set would not fit into any answer.
    case setTooLarge(owner: DomainName, type: RecordType, sizeOctets: Int, limitOctets: Int)
    /// A record set lies outside the zone it came with.
    case outsideZone(owner: DomainName, apex: DomainName)
    /// One change names the same record set twice.
    case duplicateSet(owner: DomainName, type: RecordType)
    /// A zone has no SOA record at its apex, or would lose it.
    case missingStartOfAuthority(apex: DomainName)
    /// A difference for a zone that is not served.
    case unknownZone(apex: DomainName)
    /// More zones or more data than the table can number.
    case tableFull(limit: String)
    /// A setting out of its range.
    case invalidSettings(reason: String)
    /// Another program listens on this address and port.
    case endpointInUse(Endpoint, transport: Transport)
    /// The process may not listen on this port.
    case endpointForbidden(Endpoint, transport: Transport)
    /// No interface of this host has the address.
    case addressNotHere(Endpoint, transport: Transport)
    /// The kernel refused for another reason.
    case endpointFailed(Endpoint, transport: Transport, reason: String)
    /// A worker could not be started, or stopped by itself.
    case workerFailed(reason: String)
}

extension NameserverError: CustomStringConvertible {
    package var description: String { "\(reason); \(remedy)" }

    /// What went wrong, as a message for the operator.
    package var reason: String {
        switch self {
        case .invalidData(let owner, let type, let reason):
            "record set \(owner) \(type) holds invalid data: \(reason)"
        case .setTooLarge(let owner, let type, let size, let limit):
            "record set \(owner) \(type) has \(size) bytes, but an answer holds at most \(limit)"
        case .outsideZone(let owner, let apex): "\(owner) is outside zone \(apex)"
        case .duplicateSet(let owner, let type):
            "record set \(owner) \(type) appears twice in one change"
        case .missingStartOfAuthority(let apex): "zone \(apex) has no SOA record at its apex"
        case .unknownZone(let apex): "zone \(apex) is not served, so it cannot be updated"
        case .tableFull(let limit): "the table of names is full at \(limit)"
        case .invalidSettings(let reason): "the name server's settings are out of range: \(reason)"
        case .endpointInUse(let endpoint, let transport):
            "\(endpoint) \(transport) is taken by another program"
        case .endpointForbidden(let endpoint, let transport):
            "\(endpoint) \(transport) needs CAP_NET_BIND_SERVICE"
        case .addressNotHere(let endpoint, let transport):
            "\(endpoint) \(transport): no interface of this host has the address"
        case .endpointFailed(let endpoint, let transport, let reason):
            "\(endpoint) \(transport) cannot be listened on: \(reason)"
        case .workerFailed(let reason): "a DNS worker failed: \(reason)"
        }
    }

    /// What the operator can do to fix the error.
    package var remedy: String {
        switch self {
        case .invalidData: "correct the record"
        case .setTooLarge: "spread the records over several names"
        case .outsideZone: "publish it with its own zone"
        case .duplicateSet: "merge the two"
        case .missingStartOfAuthority: "add one"
        case .unknownZone: "publish it whole first"
        case .tableFull: "serve fewer zones or names from this host"
        case .invalidSettings: "correct them"
        case .endpointInUse(let endpoint, let transport):
            "stop the one that ss -lnp 'sport = :\(endpoint.port)' shows, or name another address "
                + "in " + (transport == .tls ? "nameserver.tls.listen" : "nameserver.listen")
        case .endpointForbidden:
            "grant it in the unit (AmbientCapabilities) or listen on a port above 1023"
        case .addressNotHere: "correct the listen address or bring the interface up first"
        case .endpointFailed: "check the listen address and the limits of the process"
        case .workerFailed: "run systemctl restart pipam"
        }
    }
}
