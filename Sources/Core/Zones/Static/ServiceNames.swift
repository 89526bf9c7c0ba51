import Inventory

/// Service discovery (RFC 6763). Static PTR records at the name of a service type, such as
/// `_http._tcp.example.com`, name its instances. Clients first ask which domains to browse and
/// which types there are: `b._dns-sd._udp.example.com`, `lb._dns-sd._udp` and
/// `_services._dns-sd._udp`. The PTR records at these three names are derived here.
struct ServiceNames: Sendable {
    /// The names of service types, by the domain that they are in.
    private var kinds: [DomainName: Set<DomainName>] = [:]
    /// The names with derived records.
    private(set) var names: Set<DomainName> = []

    private static let transports = ["_tcp", "_udp"].map { Array($0.utf8) }
    private static let meta = Array("_dns-sd".utf8)
    /// The first labels of the names at which clients ask which domains to browse.
    private static let browsing = ["b", "lb"].map { Array($0.utf8) }
    /// The first label of the name that lists a domain's service types.
    private static let listing = Array("_services".utf8)

    /// Notes whether a name has static PTR records.
    mutating func record(_ owner: DomainName, hasInstances: Bool) {
        guard let domain = Self.domain(ofKind: owner) else { return }
        if hasInstances {
            kinds[domain, default: []].insert(owner)
            names.formUnion(Self.names(in: domain))
        } else {
            kinds[domain]?.remove(owner)
            guard kinds[domain]?.isEmpty ?? true else { return }
            kinds[domain] = nil
            names.subtract(Self.names(in: domain))
        }
    }

    /// The names whose derived records depend on the PTR records of a name.
    static func names(following owner: DomainName) -> [DomainName] {
        domain(ofKind: owner).map { names(in: $0) } ?? []
    }

    /// The domain and the data of the derived PTR records at a name; `nil` if there are none.
    func pointers(at name: DomainName) -> (domain: DomainName, data: [[UInt8]])? {
        guard names.contains(name), let domain = name.parent?.parent?.parent,
            let first = name.labels.first, let kinds = kinds[domain]
        else { return nil }
        let isListing = first.elementsEqual(Self.listing)
        return (domain, isListing ? kinds.sorted().map(\.wire) : [domain.wire])
    }

    /// The domain of a name such as `_http._tcp.example.com`.
    private static func domain(ofKind owner: DomainName) -> DomainName? {
        let labels = owner.labels.prefix(2)
        guard labels.count == 2, labels[0].first == UInt8(ascii: "_"),
            !labels[0].elementsEqual(meta),
            transports.contains(where: labels[1].elementsEqual)
        else { return nil }
        return owner.parent?.parent
    }

    /// A domain's three DNS-SD enumeration names: `b`, `lb` and `_services` below `_dns-sd._udp`.
    private static func names(in domain: DomainName) -> [DomainName] {
        let base = DomainName(label: "_udp".utf8, in: domain)
            .flatMap { DomainName(label: meta, in: $0) }
        guard let base else { return [] }
        return (browsing + [listing]).compactMap { DomainName(label: $0, in: base) }
    }
}
