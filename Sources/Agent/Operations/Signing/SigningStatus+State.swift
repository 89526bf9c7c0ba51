package import Control
package import Inventory
import Monitor
import Problems
import Records
import Signing
package import ZonePublishing
package import Zones

extension SigningPolicy {
    /// The policy that a request asks for.
    package init(_ request: SigningEnableRequest) {
        self.init(
            algorithm: SigningPolicy.Algorithm(request.algorithm),
            denial: request.denial == .nsec3 ? .nsec3 : .nsec,
            usesSeparateKeys: request.separateKeys)
        keyTTLSeconds = request.keyTTL
        signatureSeconds = request.signatureLife
        refreshSeconds = request.signatureLife / 2
        propagationSeconds = request.propagation
        parentTTLSeconds = request.parentTTL
        zoneKeySeconds = request.zoneKeyDays * 86_400
    }

    /// Whether a request names no option that differs from this policy. It cannot tell an option
    /// that was left out from one that has its default.
    func fits(_ request: SigningEnableRequest) -> Bool {
        let asked = SigningPolicy(request)
        let usual = SigningPolicy(SigningEnableRequest(zone: request.zone))
        func fits(_ option: (SigningPolicy) -> some Equatable) -> Bool {
            option(asked) == option(usual) || option(asked) == option(self)
        }
        let times: [(SigningPolicy) -> UInt32] = [
            \.keyTTLSeconds, \.signatureSeconds, \.propagationSeconds, \.parentTTLSeconds,
            \.zoneKeySeconds,
        ]
        return fits(\.algorithm) && fits(\.usesSeparateKeys) && times.allSatisfy { fits($0) }
            && (request.denial == nil || asked.denial == denial)
    }

    /// Why this policy cannot be used for a zone; `nil` if it can.
    package func objection(in apex: DomainName) -> String? {
        denial == .nsec3 && denial(of: apex) == .nsec
            ? "zones under ip6.arpa use NSEC: NSEC3 would need a record for each of up "
                + "to 32 names above an address" : nil
    }
}

extension SigningStatus {
    /// The status of a zone that has signing enabled.
    package init(
        _ apex: DomainName, in zones: ZoneSet, result: SigningResults.ZoneResult?,
        atSeconds now: UInt64
    ) {
        guard let signed = zones.signed[apex] else {
            preconditionFailure("\(apex) is not signed")
        }
        let isThere = zones.zones[apex] != nil
        let schedule = ParentSchedule(apex, signed, atSeconds: now)
        let state: State =
            signed.isServed ? (signed.policy.isLeaving ? .leaving : .signed) : .preparing
        self.init(
            zone: "\(apex)", state: state,
            algorithm: SigningAlgorithm(signed.policy.algorithm),
            denial: signed.policy.denial(of: apex) == .nsec ? .nsec : .nsec3,
            serial: zones.zones[apex]?.serial.number ?? 0, waiting: signed.open.count,
            expires: result?.expiresSeconds, nextStep: result?.nextSeconds,
            task: Self.task(apex, signed, schedule, isThere: isThere)?.description,
            problem: isThere ? result?.problem : "there is no such zone any more",
            keys: signed.keys.map { key in
                var item = SigningKeyItem(key, of: apex)
                guard key.role.signsKeys else { return item }
                let ready = schedule.readySeconds(of: key)
                item.dsReady = ready.map { $0 <= now } ?? false
                if item.dsReady == false { item.dsReadyAt = ready }
                return item
            })
        if !isThere { isRemoved = true }
    }

    /// What the owner has to do next.
    private static func task(
        _ apex: DomainName, _ signed: SignedZone, _ schedule: ParentSchedule, isThere: Bool
    ) -> Phrase? {
        guard isThere else {
            return "to delete its keys, run `pipamctl zone dnssec disable --parent-removed \(apex)`"
        }
        guard signed.policy.isLeaving else {
            return schedule.dueKey.map { .parentTask(of: $0.tag, in: apex) }
        }
        return """
            when the parent zone has no DS record and its TTL has passed, run `pipamctl zone \
            dnssec disable --parent-removed \(apex)`; to stay signed, run `pipamctl zone dnssec \
            enable \(apex)`
            """
    }
}

extension SigningPolicy.Algorithm {
    /// The algorithm that the API's name stands for.
    package init(_ algorithm: SigningAlgorithm) {
        switch algorithm {
        case .ecdsap256sha256: self = .ecdsaP256
        case .ed25519: self = .ed25519
        }
    }
}
