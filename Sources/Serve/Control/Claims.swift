import Inventory

/// The operations that list, claim, confirm and release addresses.
package enum ClaimAPI {
    /// The addresses in use, and the claims.
    package static let list = ControlOperation<AddressQuery, AddressListAnswer>(
        .get("/v1/addresses", reading: .linearizable, remote: .claiming, membersMayAsk: true),
        defaults: .init(),
        fields: [
            Field("subnet", \.subnet, .network),
            Field("routing_domain", \.routingDomain, .routingDomain),
        ] + AddressQuery.filterFields)

    /// Claim an address for a key, or return the one that the key has.
    package static let claim = ControlOperation<AddressClaimRequest, AddressAnswer>(
        .post("/v1/addresses/claim", remote: .claiming, membersMayAsk: true),
        defaults: .init(subnet: "", key: ""),
        fields: [Field("name", \.name, .text(255))] + AddressClaimRequest.holderFields + choice)

    /// Confirm a claimed address, so that it does not expire.
    package static let confirm = ControlOperation<AddressSettleRequest, AddressAnswer>(
        .post("/v1/addresses/confirm", remote: .claiming, membersMayAsk: true),
        defaults: .init(subnet: "", key: ""),
        fields: AddressSettleRequest.holderFields + grant)

    /// Release a claimed address.
    package static let release = ControlOperation<AddressSettleRequest, AddressReleaseAnswer>(
        .post("/v1/addresses/release", remote: .claiming, membersMayAsk: true),
        defaults: .init(subnet: "", key: ""),
        fields: AddressSettleRequest.holderFields + grant)

    private static let choice: [Field<AddressClaimRequest>] = [
        Field("strategy", \.strategy, .word).checked(by: checkStrategy),
        Field("range", \.range, .addressRange).checked(by: checkRange),
        Field("ttl_seconds", \.ttlSeconds, .number(AddressClaimRequest.lifeSecondsBounds)),
        Field("follow_guest", \.followGuest, .flag),
        Field("vmid", \.vmid, .number(1...UInt32.max)),
        Field("dry_run", \.dryRun, .flag),
    ]
    private static let grant: [Field<AddressSettleRequest>] = [
        Field("fence", \.fence, .number),
        Field("user", \.user, .phrase(AddressClaimRequest.maximumKeyOctets)),
    ]

    private static func checkStrategy(_ request: AddressClaimRequest) throws(ControlError) {
        guard (request.address != nil) == (request.strategy == .exact) else {
            throw .invalid(
                "address and strategy do not go together",
                remedy: "give an address with the strategy exact, and with no other")
        }
        guard request.strategy == .eui64, let prefix = CIDR(request.subnet) else { return }
        // RFC 4291 appendix A.
        guard prefix.network.bitWidth == 128, prefix.prefixLength == 64 else {
            throw .invalid(
                "subnet is not an IPv6 /64, as eui64 needs", remedy: "name another strategy")
        }
        guard request.holder.wholeMatch(of: #/[0-9A-Fa-f]{2}([:\-][0-9A-Fa-f]{2}){5}/#) != nil
        else {
            throw .invalid("key is not a MAC address, as eui64 needs", remedy: "give one")
        }
    }

    private static func checkRange(_ request: AddressClaimRequest) throws(ControlError) {
        guard let range = request.range else { return }
        try NetworkAPI.check("first", range.first, isIn: request.subnet)
        try NetworkAPI.check("last", range.last, isIn: request.subnet)
        if let first = IPAddress(range.first), let last = IPAddress(range.last), last < first {
            throw .invalid("range has its last before its first", remedy: "give them in order")
        }
    }
}

/// Selects addresses; a missing field selects all.
package struct AddressQuery: FilteredQuery {
    package var subnet: String?
    package var routingDomain: String?
    package var filter = ListFilter()

    package init(subnet: String? = nil, routingDomain: String? = nil) {
        self.subnet = subnet
        self.routingDomain = routingDomain
    }
}

/// The body of `POST /v1/addresses/claim`. The same key gets the same address again, so the request
/// can be repeated when its outcome is unknown.
package struct AddressClaimRequest: HolderRequest, Hashable {
    /// The network, by its prefix ("10.0.0.0/24") or its name.
    package var subnet: String
    /// Who wants the address: a MAC address, or any text of 1...128 visible ASCII characters.
    /// Empty to take `name`, which has to be that of a new guest then.
    package var key: String
    /// How the address is chosen.
    package var strategy: AddressStrategy
    /// The address that is wanted; only with the strategy `exact`.
    package var address: String?
    /// The range to choose from; missing for all of the network.
    package var range: AddressBounds?
    /// The routing domain; missing for "global".
    package var routingDomain: String?
    /// How long the address is kept unless it is confirmed.
    package var ttlSeconds: UInt64
    /// The claim is confirmed while a guest shows the address, and ends ten minutes after the last
    /// one. Missing for no, which agents of earlier versions can read.
    package var followGuest: Bool?
    /// A secret id, such as a UUID, that holds the claim in place of a key; `key` is empty then.
    package var id: String?
    /// The name in Proxmox of the guest that the claim is for.
    package var name: String?
    /// The VMID of the guest that the claim is for; it has precedence over `name`.
    package var vmid: UInt32?
    /// Only tell what the claim would give. Missing for no, which earlier versions can read.
    package var dryRun: Bool?

    /// The key, or the id or the name in its place.
    package var holder: String { id ?? (key.isEmpty ? name ?? "" : key) }

    /// The default for `ttlSeconds`, enough to install a machine.
    package static let defaultLifeSeconds: UInt64 = 1_800
    /// The allowed values of `ttlSeconds`, up to 30 days.
    package static let lifeSecondsBounds: ClosedRange<UInt64> = 1...2_592_000
    /// The longest key, in octets.
    package static let maximumKeyOctets = 128
    /// The shortest id, so that nobody can guess one.
    package static let minimumIDOctets = 16

    package init(
        subnet: String, key: String, strategy: AddressStrategy = .sequential,
        address: String? = nil, range: AddressBounds? = nil, routingDomain: String? = nil,
        ttlSeconds: UInt64 = defaultLifeSeconds, followGuest: Bool? = nil
    ) {
        self.subnet = subnet
        self.key = key
        self.strategy = strategy
        self.address = address
        self.range = range
        self.routingDomain = routingDomain
        self.ttlSeconds = ttlSeconds
        self.followGuest = followGuest
    }
}

/// A range of addresses that includes both ends.
package struct AddressBounds: Codable, Hashable, Sendable {
    package var first: String
    package var last: String

    package init(first: String, last: String) {
        self.first = first
        self.last = last
    }
}

/// The body of `POST /v1/addresses/confirm` and `.../release`. A key holds only one address of a
/// subnet at a time, so the two identify it.
package struct AddressSettleRequest: HolderRequest, Hashable {
    package var subnet: String
    package var key: String
    /// If given, the request is refused unless the key holds this address.
    package var address: String?
    /// If given, the request is refused unless the address was granted at this index of the log.
    package var fence: UInt64?
    /// The routing domain; missing for "global".
    package var routingDomain: String?
    /// The user of Proxmox whose key is meant; missing for the caller's own.
    package var user: String?
    /// A secret id, such as a UUID, that holds the claim in place of a key; `key` is empty then.
    package var id: String?

    package init(
        subnet: String, key: String, address: String? = nil, fence: UInt64? = nil,
        routingDomain: String? = nil, user: String? = nil
    ) {
        self.user = user
        self.subnet = subnet
        self.key = key
        self.address = address
        self.fence = fence
        self.routingDomain = routingDomain
    }
}

/// A request about the claim that one key or id has in one network.
package protocol HolderRequest: Sendable {
    var subnet: String { get set }
    var routingDomain: String? { get set }
    var key: String { get set }
    var id: String? { get set }
    var address: String? { get set }
    var holder: String { get }
}

extension HolderRequest {
    /// The key, or the id in its place.
    package var holder: String { id ?? key }

    fileprivate static var holderFields: [Field<Self>] {
        [
            Field("subnet", \.subnet, .network).required(),
            Field("id", \.id, .text(AddressClaimRequest.maximumKeyOctets)),
            Field("key", \.key, .text(AddressClaimRequest.maximumKeyOctets)).checked(
                by: checkHolder),
            Field("address", \.address, .address).checked { request throws(ControlError) in
                try NetworkAPI.check("address", request.address, isIn: request.subnet)
            },
            Field("routing_domain", \.routingDomain, .routingDomain),
        ]
    }

    private static func checkHolder(_ request: Self) throws(ControlError) {
        if request.holder.isEmpty { throw .invalid("key is missing", remedy: "give it") }
        guard let id = request.id else { return }
        guard request.key.isEmpty else {
            throw .invalid("key and id exclude each other", remedy: "give one")
        }
        let least = AddressClaimRequest.minimumIDOctets
        guard id.utf8.count >= least else {
            throw .invalid("id is shorter than \(least) characters", remedy: "take a UUID")
        }
    }
}
