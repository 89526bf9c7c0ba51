import Inventory

/// The operations that list, claim, confirm and release addresses.
/// - Group: addresses
package enum ClaimAPI {
    /// List the addresses in use, and the claims.
    /// - ID: listAddresses
    /// - Example: {subnet: 10.0.0.0/24, network: 10.0.0.0/24, tag: web, pool: shop, routing_domain:
    ///   global}
    package static let list = ControlOperation<AddressQuery, AddressListAnswer>(
        .get("/v1/addresses", reading: .linearizable, remote: .claiming, membersMayAsk: true),
        defaults: .init(),
        fields: [
            Field("subnet", \.subnet, .network),
            Field("routing_domain", \.routingDomain, .routingDomain),
            Field("kind", \.kind, .word),
        ] + AddressQuery.filterFields)

    /// Claim an address.
    ///
    /// A repeated request with the same key gets the same address. So it is safe to repeat the
    /// request after status 504 (unknown_outcome). After status 503, a repeated request goes on
    /// probing where the last one stopped.
    ///
    /// A token needs SDN.Use on the bridge or vnet that is declared for the network, and stays
    /// within its ranges. The claim then belongs to the token's user, who may have 1,000; others
    /// cannot read its key, and only with its id can they confirm or release it. A key whose claim
    /// is over gets its address back, unless somebody else has it. With VM.Config.Network on a
    /// guest, a request with its VMID, or with the number and its name as `name` or `key`, gets
    /// that guest's address, also outside the ranges.
    /// - ID: claimAddress
    /// - Example: {subnet: 10.0.0.0/24, key: 'bc:24:11:00:00:01'}
    package static let claim = ControlOperation<AddressClaimRequest, AddressAnswer>(
        .post("/v1/addresses/claim", remote: .claiming, membersMayAsk: true),
        defaults: .init(subnet: "", key: ""),
        fields: [Field("name", \.name, .text(255))] + AddressClaimRequest.holderFields + choice)

    /// Confirm a claim, so that the address does not expire.
    /// - ID: confirmAddress
    /// - Example: {subnet: 10.0.0.0/24, key: 'bc:24:11:00:00:01', fence: 17}
    package static let confirm = ControlOperation<AddressSettleRequest, AddressAnswer>(
        .post("/v1/addresses/confirm", remote: .claiming, membersMayAsk: true),
        defaults: .init(subnet: "", key: ""),
        fields: AddressSettleRequest.holderFields + grant)

    /// Release a claimed address.
    /// - ID: releaseAddress
    /// - Example: {subnet: 10.0.0.0/24, key: 'bc:24:11:00:00:01'}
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
        Field("site", \.site, .site),
        Field("allow_device", \.allowDevice, .flag),
        Field("dry_run", \.dryRun, .flag),
    ]
    private static let grant: [Field<AddressSettleRequest>] = [
        Field("fence", \.fence, .number), Field("site", \.site, .site),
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
        guard prefix.network.isIPv6, prefix.prefixLength == 64 else {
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
    /// Only addresses of this network.
    package var subnet: String?
    /// Only addresses of this routing domain.
    package var routingDomain: String?
    /// Only addresses with a use of this kind.
    package var kind: AddressHolder.Kind?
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
    /// The key that is to hold the address. Without `key` and `id`, `name` is the key, and the
    /// request is refused if a guest other than that of `vmid` uses that name's address.
    package var key: String
    /// How the address is chosen.
    package var strategy: AddressStrategy
    /// The address to claim. It is required with the strategy "exact", and refused with any other.
    package var address: String?
    /// Choose only from this range; by default from the network's declared ones.
    package var range: AddressBounds?
    /// The routing domain; missing for "global".
    package var routingDomain: String?
    /// Free the address after this many seconds unless it is confirmed.
    package var ttlSeconds: UInt64
    /// Confirm the claim while a guest shows the address, and end it ten minutes after the last
    /// one. By default true with a token, an id, a name or a VMID, else false. False with an id,
    /// and without `name` and `vmid`, makes the claim one for no guest.
    package var followGuest: Bool?
    /// In place of `key`: a text such as a UUID. Whoever knows it has the claim, whichever user
    /// made it.
    /// - Schema: {minLength: `minimumIDOctets`}
    package var id: String?
    /// The name in Proxmox of the guest that the claim is for. Only that guest confirms it, and
    /// another one at the address is a conflict.
    package var name: String?
    /// The VMID of that guest, which goes before its name. If it has an address in the network, a
    /// new claim gets that one, unless it is somebody else's or in a DHCP range.
    package var vmid: UInt32?
    /// The site whose guests the name, the VMID or the key may mean; missing for that of the host
    /// which answers.
    package var site: String?
    /// Take the address although a device uses it: the one that the request names or the key had,
    /// or any if no other is left. By default true with both `id` and `address`, else false.
    package var allowDevice: Bool?
    /// Answer as the claim would, and claim nothing. A probe or an IPAM server may still lead the
    /// claim to another address.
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
/// - Name: AddressRange
package struct AddressBounds: Codable, Hashable, Sendable {
    /// The first address of the range.
    /// - Schema: Address
    package var first: String
    /// The last address of the range.
    /// - Schema: Address
    package var last: String

    package init(first: String, last: String) {
        self.first = first
        self.last = last
    }
}

/// The request of `POST /v1/addresses/confirm` and `POST /v1/addresses/release`. A key holds at
/// most one address of a network, so `subnet` and `key` identify the claim.
package struct AddressSettleRequest: HolderRequest, Hashable {
    /// The network of the address.
    package var subnet: String
    /// The key that holds the address.
    package var key: String
    /// Fail with 409 if the key holds another address.
    package var address: String?
    /// Fail with 409 unless the address was granted at this log index.
    package var fence: UInt64?
    /// The site that the claim was made for; missing for that of the host which answers.
    package var site: String?
    /// The routing domain; missing for "global".
    package var routingDomain: String?
    /// The user of Proxmox whose key is meant, at most 128 bytes. Only on the socket can it be
    /// another than the caller.
    package var user: String?
    /// In place of `key`, of which one is required: a text such as a UUID. Whoever knows it has the
    /// claim, whichever user made it.
    /// - Schema: {minLength: `AddressClaimRequest.minimumIDOctets`}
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
