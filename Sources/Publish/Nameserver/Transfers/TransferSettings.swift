package import Inventory
package import TSIG

/// Who may transfer zones, and who is notified of their changes. By default nobody is: a zone lists
/// everything that a network has.
package struct TransferSettings: Sendable {
    /// Another name server that transfers our zones.
    package struct Secondary: Hashable, Sendable {
        /// The secondary's address and port for NOTIFY messages.
        package var endpoint: Endpoint
        /// The name, in wire form, of the TSIG key for messages to and from the secondary; its
        /// transfers then require that key. Without one, they are allowed by its address.
        package var key: [UInt8]?
        /// The transport security that this secondary must use for transfers.
        package var demand = Demand.none
        /// The zones that this secondary is notified of; empty: all.
        package var zones: Set<DomainName> = []

        package init(endpoint: Endpoint, key: [UInt8]? = nil, demand: Demand = .none) {
            self.endpoint = endpoint
            self.key = key
            self.demand = demand
        }
    }

    /// The transport security that a client must use for zone transfers.
    package enum Demand: Hashable, Sendable {
        /// Over TCP or TLS.
        case none
        /// Over TLS.
        case tls
        /// Over TLS with a certificate, the SHA-256 of whose public key is one of these.
        case publicKeys(Set<[UInt8]>)

        /// Merges the requirements of secondaries that share a TSIG key or an address. The stricter
        /// one wins; if both pin public keys, those of either are accepted.
        func joined(with other: Demand) -> Demand {
            switch (self, other) {
            case (.publicKeys(let left), .publicKeys(let right)): .publicKeys(left.union(right))
            case (.publicKeys, _): self
            case (_, .publicKeys): other
            case (.tls, _), (_, .tls): .tls
            case (.none, .none): .none
            }
        }
    }

    /// The TSIG keys that requests may be signed with.
    package var keys: [TSIGKey] = []
    /// Networks from which zones may be transferred without TSIG.
    package var networks: [CIDR] = []
    /// The names, in wire form, of TSIG keys that allow transfers from any address.
    package var allowedKeys: Set<[UInt8]> = []
    /// Name servers that transfer our zones and are notified of changes.
    package var secondaries: [Secondary] = []
    /// Whether every client must use TLS for zone transfers.
    package var isOverTLSOnly = false
    /// The maximum number of concurrent transfers; further ones are refused. NSD begins up to 128
    /// at once, and repeats a refused one only much later.
    package var transfers = 256
    /// How long a transfer may run before it is aborted.
    package var timeout = Duration.seconds(600)
    /// How long changes are gathered before secondaries are notified.
    package var notifyDelay = Duration.seconds(2)

    package init() {}

    /// Some clients may copy zones over TLS only.
    var needsTLS: Bool { isOverTLSOnly || secondaries.contains { $0.demand != .none } }

    /// Whether TLS clients are asked for a certificate, because some secondary must present one.
    package var asksForCertificates: Bool {
        secondaries.contains { secondary in
            if case .publicKeys = secondary.demand { true } else { false }
        }
    }

    /// The first contradiction in the settings; `nil` if there is none.
    var objection: String? {
        let names = Set(keys.map(\.name))
        let wanted = allowedKeys.union(secondaries.compactMap(\.key))
        if names.count != keys.count { return "a key is listed twice" }
        if !wanted.isSubset(of: names) { return "a key that is not among the keys" }
        if transfers < 1 || timeout <= .zero { return "no transfer could be made" }
        return secondaries.count <= 64 ? nil : "more than 64 secondaries"
    }
}
