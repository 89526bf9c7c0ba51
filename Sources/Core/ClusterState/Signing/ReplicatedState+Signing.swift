import Inventory
import Zones

extension ReplicatedState {
    /// Signs a zone from now on, or changes its policy or keys.
    mutating func apply(_ request: SigningRequest) -> Outcome {
        if let refusal = versionRefusal(for: request.apex, base: request.base) {
            return .refused(refusal)
        }
        if let flaw = request.flaw { return .refused(.unusableSigning(flaw)) }
        zones.sign(request.apex, request.policy, by: request.keys)
        transferVerdicts.clearInlineSigners(of: request.apex)
        return .done
    }

    /// Ends the signing of a zone.
    mutating func unsign(_ apex: DomainName, base: UInt64) -> CommandResult {
        if let refusal = versionRefusal(for: apex, base: base) { return (.refused(refusal), []) }
        guard zones.signed[apex] != nil else {
            return (.refused(.notSigned(apex)), [])
        }
        if !rules.knowsOwnCopies, zones.isServedSigned(apex) {
            transferVerdicts.byZone[apex] = .allowed
        }
        return (.done, zones.unsign(apex, atSeconds: clockSeconds))
    }

    /// A refusal if the zone does not exist, or its signing version is no longer `base`.
    private func versionRefusal(for apex: DomainName, base: UInt64) -> Refusal? {
        guard zones.zones[apex] != nil || zones.signed[apex] != nil else {
            return .noSuchZone(apex)
        }
        let version = zones.signed[apex]?.version ?? 0
        return version == base ? nil : .signingChanged(version: version)
    }

    /// Publishes record sets of a zone with the signatures that the leader made.
    mutating func apply(_ publication: ZonePublication) -> CommandResult {
        do {
            return (.done, try zones.publish(publication))
        } catch {
            let refusal: Refusal =
                switch error {
                case .notSigned: .notSigned(publication.apex)
                case .stale(let round): .signingChanged(version: round)
                case .missingSOA: .unusableSigning(.missingSOA(publication.serial))
                case .duplicateSet: .unusableSigning(.duplicateSignedSet)
                case .outsideZone(let name):
                    .unusableSigning(.foreignSignedSet(name, zone: publication.apex))
                }
            return (.refused(refusal), [])
        }
    }
}
