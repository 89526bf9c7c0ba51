package import Inventory

/// The parts of a DHCPv6 message that concern a guest's own addresses (IA_NA, RFC 8415). Messages
/// are untrusted input that is parsed as root, so every read is bounds-checked and only addresses
/// and numbers are kept.
package struct DHCPv6Message: Hashable, Sendable {
    /// The kinds of message that say something about a lease (RFC 8415 section 7.3).
    package enum Kind: Hashable, Sendable {
        /// Solicit, which a server answers with Reply only for rapid commit.
        case solicit
        /// Request or Confirm.
        case request
        /// The first Renew of an exchange.
        case renewal
        /// A further Renew, or Rebind: the first one was not answered.
        case repeatedRenewal
        case release
        /// The guest has found another machine at the address.
        case decline
        case reply
    }

    /// An IA Address option (RFC 8415 section 21.6). Only a reply's lifetimes mean anything.
    package struct Address: Hashable, Sendable {
        package let address: IPAddress
        package let validSeconds: UInt32
        package let isPreferred: Bool

        package init(_ address: IPAddress, validSeconds: UInt32 = 0, isPreferred: Bool = true) {
            self.address = address
            self.validSeconds = validSeconds
            self.isPreferred = isPreferred
        }
    }

    private enum Option {
        static let iaNA: UInt64 = 3
        static let address: UInt64 = 5
        static let elapsedTime: UInt64 = 8
    }

    package let kind: Kind
    package let transaction: UInt32
    /// At most `HeardAddress.ipv6Limit`.
    package let addresses: [Address]

    package init(_ kind: Kind, transaction: UInt32, addresses: [Address]) {
        self.kind = kind
        self.transaction = transaction
        self.addresses = addresses
    }

    /// Parses a UDP datagram; `nil` if it is truncated, has no IA_NA, or is not what a client sends
    /// or, with `isOutgoing`, a server's reply.
    init?(_ datagram: Octets, isOutgoing: Bool) {
        guard datagram.number(2, 2) == (isOutgoing ? 546 : 547),
            let length = datagram.number(4, 2).map(Int.init),
            let message = datagram.part(0, length).map({ Octets($0).from(8) }),
            let transaction = message.number(1, 3), let options = Self.options(in: message.from(4))
        else { return nil }
        let isRepeated = options.contains {
            $0.code == Option.elapsedTime && $0.value.number(0, 2) != 0
        }
        let associations = options.filter { $0.code == Option.iaNA }
        guard let kind = Self.kind(message.number(0, 1), isRepeated: isRepeated),
            isOutgoing == (kind == .reply), !associations.isEmpty
        else { return nil }
        let addresses = associations.flatMap { Self.options(in: $0.value.from(12)) ?? [] }
            .filter { $0.code == Option.address }.compactMap { Self.address(in: $0.value) }
        self.init(
            kind, transaction: UInt32(transaction),
            addresses: Array(addresses.prefix(HeardAddress.ipv6Limit)))
    }

    private static func kind(_ type: UInt64?, isRepeated: Bool) -> Kind? {
        switch type {
        case 1: .solicit
        case 3, 4: .request
        case 5: isRepeated ? .repeatedRenewal : .renewal
        case 6: .repeatedRenewal
        case 7: .reply
        case 8: .release
        case 9: .decline
        default: nil
        }
    }

    /// Parses a sequence of DHCPv6 options; `nil` if any is truncated.
    private static func options(in octets: Octets) -> [(code: UInt64, value: Octets)]? {
        var rest = octets
        var options = [(code: UInt64, value: Octets)]()
        while !rest.octets.isEmpty {
            guard let code = rest.number(0, 2), let length = rest.number(2, 2).map(Int.init),
                let value = rest.part(4, length)
            else { return nil }
            options.append((code, Octets(value)))
            rest = rest.from(4 + length)
        }
        return options
    }

    /// Parses an IA Address option; `nil` if it is truncated or unusable, or if its preferred
    /// lifetime exceeds its valid lifetime, which makes clients discard it.
    private static func address(in option: Octets) -> Address? {
        guard let address = option.address(0, 16), let preferred = option.number(16, 4),
            let valid = option.number(20, 4), preferred <= valid
        else { return nil }
        return Address(address, validSeconds: UInt32(valid), isPreferred: preferred > 0)
    }
}
