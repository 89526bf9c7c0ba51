import ClusterMessages
import Inventory
import Records
import SwiftProtobuf

extension ClaimPool {
    init(_ message: MessageAddressPool) throws(ClusterStateError) {
        self.init(
            try FieldReading.network(message.subnet, "address_pool.subnet"),
            in: try FieldReading.routingDomain(
                message.routingDomain, "address_pool.routing_domain"))
    }

    var message: MessageAddressPool {
        var message = MessageAddressPool()
        message.routingDomain = routingDomain.fieldText
        message.subnet = subnet.description
        return message
    }
}

extension AddressRange {
    init(_ message: MessageAddressRange, _ field: String) throws(ClusterStateError) {
        let first = try FieldReading.address(message.first, field)
        let last = try FieldReading.address(message.last, field)
        self = try FieldReading.require(AddressRange(first: first, last: last), field)
    }

    static func list(
        _ messages: [MessageAddressRange], _ field: String
    ) throws(ClusterStateError) -> [AddressRange] {
        try FieldReading.each(messages, field, AddressRange.init)
    }

    var message: MessageAddressRange {
        var message = MessageAddressRange()
        message.first = first.description
        message.last = last.description
        return message
    }
}

extension ClaimKey {
    init(_ message: MessageClaimKey) throws(ClusterStateError) {
        switch message.key {
        case .mac(let bits): self = .mac(try FieldReading.mac(bits, "claim_key.mac"))
        case .token(let token): self = .token(token)
        case .owned(let owned): self = .owned(owned.name, by: owned.user)
        case .id(let text): self = .id(text)
        case nil: throw .invalidValue(field: "claim_key")
        }
    }

    var message: MessageClaimKey {
        var message = MessageClaimKey()
        switch self {
        case .mac(let mac): message.mac = mac.bits
        case .token(let token): message.token = token
        case .owned(let name, let user):
            message.owned.name = name
            message.owned.user = user
        case .id(let text): message.id = text
        }
        return message
    }
}

extension ClaimedGuest {
    fileprivate init(_ message: MessageClaimedGuest) throws(ClusterStateError) {
        self.init(
            number: message.hasVmid ? message.vmid : nil,
            name: message.hasName ? message.name : nil,
            at: try SiteID(field: message.site, "claimed_guest.site"))
        matchedVMID = message.hasMatchedVmid ? VMID(message.matchedVmid, at: site) : nil
    }

    fileprivate var message: MessageClaimedGuest {
        var message = MessageClaimedGuest()
        message.site = site.name
        if let vmid { message.vmid = vmid.number }
        if let name { message.name = name }
        if let matchedVMID { message.matchedVmid = matchedVMID.number }
        return message
    }
}

extension ClaimStrategy {
    /// Decodes a strategy. A missing one comes from a later version, and throws `unknownCommand`.
    fileprivate init(
        _ message: MessageClaimAddress.OneOf_Strategy?
    ) throws(ClusterStateError) {
        switch message {
        case .onlyHeld: self = .onlyHeld
        case .sequential: self = .sequential
        case .random(let random): self = .random(seed: random.seed)
        case .interfaceIdentifier: self = .interfaceIdentifier
        case .exactly(let text):
            self = .exactly(try FieldReading.address(text, "claim_address.exactly"))
        case .outside(let outside):
            self = .outside(try FieldReading.addresses(outside.candidates, "claim_address.outside"))
        case nil: throw .unknownCommand
        }
    }

    fileprivate var message: MessageClaimAddress.OneOf_Strategy {
        switch self {
        case .onlyHeld: .onlyHeld(.init())
        case .sequential: .sequential(.init())
        case .random(let seed): .random(.with { $0.seed = seed })
        case .interfaceIdentifier: .interfaceIdentifier(.init())
        case .exactly(let address): .exactly(address.description)
        case .outside(let list): .outside(.with { $0.candidates = list.map(\.description) })
        }
    }
}

extension ClaimRequest {
    init(_ message: MessageClaimAddress) throws(ClusterStateError) {
        self.init(
            pool: try ClaimPool(message.pool), key: try ClaimKey(message.key),
            range: message.hasRange
                ? try AddressRange(message.range, "claim_address.range") : nil,
            excluded: try AddressRange.list(message.excluded, "claim_address.excluded"),
            strategy: try ClaimStrategy(message.strategy), lifeSeconds: message.lifeSeconds,
            isOffer: message.offer, followsGuest: message.followsGuest)
        guest = message.hasGuest ? try ClaimedGuest(message.guest) : nil
        site = try SiteID(field: message.site, "claim_address.site")
        takeoverVMID = message.hasTakesOver ? VMID(message.takesOver, at: site) : nil
        requestingUser = message.hasMaker ? message.maker : nil
        hasAlternatives = message.isPartial
        guard message.hasChosen else { return }
        chosen = ChosenAddresses(
            free: try AddressRange.list(message.chosen.free, "chosen.free"),
            lastResorts: try AddressRange.list(message.chosen.lastResorts, "chosen.last_resorts"))
    }

    var message: MessageClaimAddress {
        var message = MessageClaimAddress()
        message.pool = pool.message
        message.key = key.message
        if let range { message.range = range.message }
        message.excluded = excluded.map(\.message)
        message.strategy = strategy.message
        message.lifeSeconds = lifeSeconds
        if let guest { message.guest = guest.message }
        message.site = site.name
        if let takeoverVMID { message.takesOver = takeoverVMID.number }
        if let requestingUser { message.maker = requestingUser }
        message.isPartial = hasAlternatives
        if let chosen {
            message.chosen.free = chosen.free.map(\.message)
            message.chosen.lastResorts = chosen.lastResorts.map(\.message)
        }
        message.offer = isOffer
        message.followsGuest = followsGuest
        return message
    }
}

extension ClaimAction {
    init(_ message: MessageClaimAction) throws(ClusterStateError) {
        let action: Kind
        switch message.action {
        case .confirm: action = .confirm
        case .release: action = .release
        case .withdraw: action = .withdraw
        case .unspecified, .UNRECOGNIZED: throw .unknownCommand
        }
        self.init(
            action, pool: try ClaimPool(message.pool), key: try ClaimKey(message.key),
            grantedAtIndex: message.hasGrantedAtIndex ? message.grantedAtIndex : nil)
    }

    var message: MessageClaimAction {
        var message = MessageClaimAction()
        message.pool = pool.message
        message.key = key.message
        if let grantedAtIndex { message.grantedAtIndex = grantedAtIndex }
        switch action {
        case .confirm: message.action = .confirm
        case .release: message.action = .release
        case .withdraw: message.action = .withdraw
        }
        return message
    }
}

extension Claim {
    init(_ message: MessageClaim) throws(ClusterStateError) {
        self.init(
            pool: try ClaimPool(message.pool), key: try ClaimKey(message.key),
            address: try FieldReading.address(message.address, "claim.address"),
            grantedAtIndex: message.grantedAtIndex, grantedAtSeconds: message.grantedAtSeconds,
            expiresAtSeconds: message.hasExpiresAtSeconds ? message.expiresAtSeconds : nil,
            isOffer: message.offer, followsGuest: message.followsGuest,
            guest: message.hasGuest ? try ClaimedGuest(message.guest) : nil,
            requestingUser: message.hasMaker ? message.maker : nil, isReleased: message.released,
            site: try SiteID(field: message.site, "claim.site"))
        guard pool.subnet.contains(address) else {
            throw .invalidValue(field: "claim.address")
        }
    }

    var message: MessageClaim {
        var message = MessageClaim()
        message.pool = pool.message
        message.key = key.message
        message.address = address.description
        message.grantedAtIndex = grantedAtIndex
        message.grantedAtSeconds = grantedAtSeconds
        if let expiresAtSeconds { message.expiresAtSeconds = expiresAtSeconds }
        if let guest { message.guest = guest.message }
        if let requestingUser { message.maker = requestingUser }
        message.released = isReleased
        message.site = site.name
        message.offer = isOffer
        message.followsGuest = followsGuest
        return message
    }

    /// The hash of the encoded claim.
    var digest: Digest128 { Digest128(hashing: Wire.encode(message)) }
}

extension ClaimRequest {
    /// Reads what `octets` has written on another host.
    package init(octets: [UInt8]) throws(ClusterStateError) {
        let message: MessageClaimAddress = try Wire.decode(octets, "a claim")
        try self.init(message)
    }

    /// The request as it is sent to another host.
    package var octets: [UInt8] { Wire.encode(message) }
}
