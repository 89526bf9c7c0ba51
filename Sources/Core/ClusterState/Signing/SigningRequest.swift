package import Inventory
package import Zones

/// Signs a zone, or changes its policy or keys.
package struct SigningRequest: Hashable, Sendable {
    /// The most keys that a zone has at a time.
    package static let keyLimit = 16
    /// The longest public or private key, in octets.
    package static let keyLimitOctets = 4_096

    package let apex: DomainName
    package let policy: SigningPolicy
    package let keys: [ZoneKey]
    /// The version of policy and keys that the change is for; 0 if the zone must not be signed yet.
    package let base: UInt64

    package init(_ apex: DomainName, policy: SigningPolicy, keys: [ZoneKey], base: UInt64) {
        self.apex = apex
        self.policy = policy
        self.keys = keys
        self.base = base
    }

    /// Why a zone cannot be signed this way; `nil` if it can.
    var flaw: Refusal.Flaw? {
        if keys.isEmpty || keys.count > Self.keyLimit { return .keyCount }
        if Set(keys.map(\.tag)).count != keys.count { return .duplicateKeyTag }
        let isWithinSizeLimit = keys.allSatisfy {
            $0.publicKey.count <= Self.keyLimitOctets
                && $0.sealedPrivateKey.count <= Self.keyLimitOctets
        }
        if !isWithinSizeLimit { return .keyTooLong }
        guard keys.contains(where: { $0.role.signsKeys && $0.stage.isListed }),
            keys.contains(where: { $0.role.signsZone && $0.stage == .active })
        else { return .missingKeyRole }
        guard policy.refreshSeconds < policy.signatureSeconds else { return .refreshTooLong }
        return nil
    }
}
