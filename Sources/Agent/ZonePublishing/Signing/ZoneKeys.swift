package import Inventory
import OpenSSL
import Signing
package import StateStorage
package import Zones

/// Generates and decrypts the private DNSSEC keys of zones, which the state stores encrypted.
package struct ZoneKeys: Sendable {
    /// The cluster secrets that encrypt the private keys.
    package let secrets: SecretStore

    /// The encryption context, which binds an encrypted private key to its zone.
    private static func purpose(_ apex: DomainName) -> String { "a key of the zone \(apex)" }

    /// Makes a key whose tag no other key of the zone has.
    package func make(
        _ role: ZoneKey.Role, _ policy: SigningPolicy, of apex: DomainName, beside keys: [ZoneKey],
        stage: ZoneKey.Stage, atSeconds seconds: UInt64
    ) throws -> ZoneKey {
        let key = try NewKey.generate(
            role, policy.algorithm, avoiding: Set(keys.map(\.tag)))
        let sealed = try key.pair.withPrivateKey { octets in
            Result { try secrets.seal(octets, for: Self.purpose(apex)) }
        }
        return key.zoneKey(sealed: try sealed.get(), atSeconds: seconds, stage: stage)
    }

    /// Decrypts the private keys of a zone.
    func open(_ keys: [ZoneKey], of apex: DomainName) throws -> [OpenedKey] {
        try keys.map { key in
            try OpenedKey(
                key, privateKey: secrets.open(key.sealedPrivateKey, for: Self.purpose(apex)))
        }
    }

    /// Re-encrypts keys with the cluster's latest secret; `nil` if they already use it.
    func sealedAnew(_ keys: [ZoneKey], of apex: DomainName) throws -> [ZoneKey]? {
        let latest = secrets.current?.id
        guard keys.contains(where: { ClusterSecret.id(of: $0.sealedPrivateKey) != latest }) else {
            return nil
        }
        return try takenOver(keys, of: apex, from: secrets)
    }

    /// Re-encrypts another cluster's keys, whose secrets are `others`, with our latest secret.
    package func takenOver(
        _ keys: [ZoneKey], of apex: DomainName, from others: SecretStore
    ) throws(SecretError) -> [ZoneKey] {
        try keys.map { key throws(SecretError) in
            let octets = try others.open(key.sealedPrivateKey, for: Self.purpose(apex))
            return key.sealed(as: try secrets.seal(octets, for: Self.purpose(apex)))
        }
    }

    /// The keys of a zone after these steps.
    func changed(
        _ keys: [ZoneKey], by steps: [KeyPlan.Step], _ policy: SigningPolicy, of apex: DomainName,
        atSeconds seconds: UInt64
    ) throws -> [ZoneKey] {
        var keys = keys
        for step in steps {
            switch step {
            case .create(let role, let stage):
                keys.append(
                    try make(
                        role, policy, of: apex, beside: keys, stage: stage, atSeconds: seconds))
            case .advance(let tag, let stage):
                for index in keys.indices where keys[index].tag == tag {
                    keys[index].stage = stage
                    keys[index].stageSinceSeconds = seconds
                }
            case .remove(let tag): keys.removeAll { $0.tag == tag }
            }
        }
        return keys
    }
}
