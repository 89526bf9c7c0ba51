import Control
package import Inventory
import Signing
package import Zones

extension SigningKeyItem {
    /// The key as the API shows it.
    package init(_ key: ZoneKey, of apex: DomainName) {
        let role: Role =
            switch key.role {
            case .combined: .combined
            case .keySigning: .keySigning
            case .zoneSigning: .zoneSigning
            }
        let stage: Stage =
            switch key.stage {
            case .presigning: .presigning
            case .published: .published
            case .active: .active
            case .retired: .retired
            case .fading: .fading
            }
        self.init(
            tag: key.tag, role: role, algorithm: SigningAlgorithm(key.algorithm), stage: stage,
            since: key.stageSinceSeconds,
            parentSince: key.parentSinceSeconds == 0 ? nil : key.parentSinceSeconds,
            ds: key.role.signsKeys ? KeyRecord.delegationText(of: key, apex: apex) : nil,
            dnskey: KeyRecord.text(of: key, apex: apex))
    }
}

extension SigningAlgorithm {
    /// The API's name for an algorithm.
    package init(_ algorithm: SigningPolicy.Algorithm) {
        switch algorithm {
        case .ecdsaP256: self = .ecdsap256sha256
        case .ed25519: self = .ed25519
        }
    }
}
