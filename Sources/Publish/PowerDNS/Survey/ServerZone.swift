import Inventory
import JSON
import Planning

/// One entry in a PowerDNS server's list of zones.
struct ServerZone: Hashable {
    let name: DomainName
    /// What the API's paths call it, with "/" in the name as "=2F".
    let id: String
    /// "Native", "Master", "Slave" and their newer names.
    let kind: String

    /// Whether this is a secondary zone, whose primary would overwrite what is written here.
    var isTransferredIn: Bool {
        ["slave", "secondary", "consumer"].contains(kind.lowercased())
    }

    /// The server notifies secondaries of changes.
    var notifies: Bool { ["master", "primary", "producer"].contains(kind.lowercased()) }
}

extension ServerZone {
    /// Reads the list of `GET /zones`. Zones whose names cannot be read are left out: nothing of
    /// ours can lie in them.
    static func list(_ document: JSONValue) throws(ProviderError) -> [ServerZone] {
        guard let elements = document.elements else {
            throw ProviderError(malformed: "GET /zones", at: "no list of zones")
        }
        var zones: [ServerZone] = []
        zones.reserveCapacity(elements.count)
        for (index, element) in elements.enumerated() {
            guard let name = element["name"]?.text, let id = element["id"]?.text,
                let kind = element["kind"]?.text
            else { throw ProviderError(malformed: "GET /zones", at: "[\(index)] without name") }
            guard let name = DomainName(name) else { continue }
            zones.append(ServerZone(name: name, id: id, kind: kind))
        }
        return zones
    }

    /// The serials in the answer of `GET /zones`; 0 for a zone without one.
    static func serials(_ document: JSONValue) -> [DomainName: UInt32] {
        var serials: [DomainName: UInt32] = [:]
        for element in document.elements ?? [] {
            guard let name = element["name"]?.text.flatMap({ DomainName($0) }) else { continue }
            serials[name] = UInt32(truncatingIfNeeded: element["serial"]?.integer ?? 0)
        }
        return serials
    }

    /// Variants of zones in the same list, which PowerDNS since 5.0 shows to some networks in the
    /// place of the zone itself: "example.com..inside".
    static func variants(_ document: JSONValue) -> [DomainName: [String]] {
        var variants: [DomainName: [String]] = [:]
        for element in document.elements ?? [] {
            guard let text = element["name"]?.text, let dots = text.firstRange(of: "..") else {
                continue
            }
            guard let name = DomainName(String(text[...dots.lowerBound])) else { continue }
            variants[name, default: []].append(String(text.prefix(300)))
        }
        return variants
    }
}
