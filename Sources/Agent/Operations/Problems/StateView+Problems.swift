import AgentStatus
import Problems
import TerminalText

extension StateView {
    /// The problems that follow from the replicated state, as every host sees them.
    func problems(_ parts: PartStatus.Values) -> [Problem] {
        var problems = abandonedProblems + [clockProblem].compactMap(\.self)
        // Guests that move to a new network lose their names, and forcing that would not help.
        let cause = parts.problems.all.first { $0.code == .networkUnmapped && !$0.isMuted }
        let advice = cause.map { "\($0.message); \($0.remedy); if the brake still holds, " } ?? ""
        problems += braked.map { zone in
            Problem(
                .zoneBrake, .zone(zone.zone),
                "\(Wording.count(zone.count, "record set")) held back: \(zone.reason); "
                    + "DNS still answers with the old data",
                remedy: advice + ProblemCode.zoneBrake.remedy)
        }
        // A Proxmox host has no access to the API and no domain until somebody sets it up.
        if parts.source.isOff, parts.host != nil, !hasDomain {
            problems.append(
                Problem(.noDomain, .agent, "no guest has a name, since no domain is set"))
        }
        if isPaused {
            problems.append(
                Problem(.publishingPaused, .agent, "paused: nothing is written to providers"))
        }
        return problems
    }

    /// The problems of the providers, which only the leader writes to.
    func providerProblems(_ parts: PartStatus.Values) -> [Problem] {
        parts.providers.values.sorted { $0.name < $1.name }.flatMap { provider in
            provider.problems
                + (former[provider.name] ?? []).sorted().map { zone in
                    Problem(
                        .providerZoneLeft, .provider(provider.name, zone: zone),
                        "no longer in dns.zones, but pipam's records are still there",
                        remedy: ProblemCode.providerZoneLeft.remedy.replacing(
                            "NAME", with: provider.name))
                }
        }
    }

    private var clockProblem: Problem? {
        guard clockOffset != 0 else { return nil }
        let seconds = clockOffset.magnitude
        let amount =
            switch seconds {
            case ..<120: "\(seconds) s"
            case ..<172_800: "about \((seconds + 30) / 60) min"
            default: "about \(seconds / 86_400) days"
            }
        let side = clockOffset > 0 ? "ahead of" : "behind"
        return Problem(.clockOff, .agent, "this host's clock is \(amount) \(side) the cluster's")
    }

    private var abandonedProblems: [Problem] {
        abandoned.sorted { $0.key < $1.key }.map { name, zones in
            Problem(
                .providerAbandoned, .provider(name),
                "no longer configured, but pipam's records are still there: "
                    + zones.joined(separator: ", "),
                remedy: name.hasPrefix("webhook.")
                    ? "run pipam clean --provider \(name) to remove them, or add --forget to leave "
                        + "them"
                    : "to remove them, put [dns.\(name)] back, run pipam clean --provider \(name), "
                        + "take it out again, and run pipamctl publish resume; then, or to leave "
                        + "them, run pipam clean --provider \(name) --forget")
        }
    }
}
