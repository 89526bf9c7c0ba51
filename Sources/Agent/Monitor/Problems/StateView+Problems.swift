import AgentStatus
import ClusterState
import Problems

extension StateView {
    /// The problems that follow from the replicated state, as every host sees them.
    func problems(_ parts: PartStatus.Values) -> [Problem] {
        var problems = abandoned.sorted { $0.key < $1.key }.map {
            Problem.providerAbandoned($0, zones: $1)
        }
        if clockOffset != 0 { problems.append(.clockOff(bySeconds: clockOffset)) }
        // Guests that move to a new network lose their names, and forcing that would not help.
        let cause = parts.problems.all.first { $0.code == .networkUnmapped && !$0.isMuted }
        problems += braked.map {
            .zoneBrake($0.zone, sets: $0.count, reason: "\($0.reason)", cause: cause)
        }
        // A Proxmox host has no access to the API and no domain until somebody sets it up.
        if parts.source.isOff, parts.host != nil, !hasDomain {
            problems.append(.noDomain)
        }
        if isPaused {
            problems.append(.publishingPaused)
        }
        return problems
    }

    /// The problems of the providers, which only the leader writes to.
    func providerProblems(_ parts: PartStatus.Values) -> [Problem] {
        parts.providers.values.sorted { $0.name < $1.name }.flatMap { provider in
            provider.problems
                + provider.leftZones.sorted().map { .providerZoneLeft($0, at: provider.name) }
                + unlisted.filter { $0.provider == provider.name }.map {
                    .providerDomainUnlisted(
                        $0.domain, at: $0.provider,
                        isLoss: $0.isLikelyMistake || !provider.leftZones.isEmpty)
                }
        }
    }

}
