import Control
import ControlText
import TerminalText

/// `pipamctl provider add` after the files are written: waits for the agents, approves the plan
/// that was shown, and checks that every host can use the provider.
struct ProviderRollout {
    /// How long a host may go on with the former secret after it has the new settings.
    private static let secretPatience = Duration.seconds(12)

    let name: String
    let forecast: ProviderForecast
    let files: ProviderFiles
    let session: ProviderSession

    func run() async throws {
        var troubles: [String] = []
        try session.say("", "Waiting for the agents ...")
        if await session.wait(until: hasArrived) {
            files.deleteObsolete()
            troubles += try await approve()
        } else {
            troubles.append(
                "The settings are not in force yet; see pipamctl config diff, then run this again.")
        }
        troubles += await memberTroubles()
        guard !troubles.isEmpty else { return try session.say("Every host can use \(name).") }
        StandardStreams.complain(
            "pipamctl: the settings are in place, but:\n"
                + troubles.map { "  \($0)" }.joined(separator: "\n"))
        throw EarlyEnd.needsAttention
    }

    /// Whether the cluster has the settings. From a shared file, only the leader proposes them.
    private func hasArrived() async throws -> Bool {
        let own = try await session.providers().ownAccess(to: name)
        guard own?.settingsDigest == forecast.settingsDigest else { return false }
        return try await session.isInForce(name, isShared: files.isShared)
    }

    // MARK: The plan

    /// What came of approving the plan that was shown.
    private enum Attempt {
        case applied(ApplyAnswer)
        case changed(PlanAnswer)
        case failed(String)
    }

    private var later: String { "pipamctl plan show, and pipamctl plan apply --provider \(name)" }

    /// Approves the leader's plan if it is the one that was shown, else asks again. Returns what
    /// keeps it from being carried out.
    private func approve() async throws -> [String] {
        guard forecast.hasWork else { return [] }
        let list = try await session.providers()
        guard !list.isPaused else {
            return ["Publishing is paused. After pipamctl publish resume, run \(later)."]
        }
        var outcome = Attempt.failed("")
        let leader = list[name]?.members.first(where: \.isLeader)
        // The leader may get the settings and the secret later than this host.
        _ = await session.wait(Self.secretPatience) {
            outcome = await attempt()
            if case .failed = outcome { return false }
            return true
        }
        switch outcome {
        case .applied(let answer): return report(answer, foreseen: forecast.leftovers)
        case .changed(let plan): return try await approve(changed: plan)
        case .failed(let cause):
            let who = leader.map { "the leader, \($0.node)" } ?? "the leader"
            return ["The plan is not approved at \(who): \(cause). Then run this again."]
        }
    }

    /// Fetches the plan only if it is refused: a large one is too long to come from another host.
    private func attempt() async -> Attempt {
        let refusal: ControlError
        do {
            return .applied(try await apply(seen: forecast.fingerprint))
        } catch {
            refusal = error
        }
        do {
            let plan = try await session.client.answer(to: ProviderAPI.plan(.init(provider: name)))
            if let problem = plan.plans.first(where: { $0.zone == "-" })?.problem {
                return .failed(problem)
            }
            return plan.fingerprint == forecast.fingerprint ? .failed("\(refusal)") : .changed(plan)
        } catch {
            return .failed("\(error)")
        }
    }

    private func approve(changed plan: PlanAnswer) async throws -> [String] {
        // Zones that were approved before are written anyway.
        guard plan.plans.contains(where: \.awaitsApproval) else { return [] }
        try StandardStreams.emit("\nThe plan has changed meanwhile:\n\(plan.text)")
        guard session.isAsked, try session.questions.agrees(isSure: false) else {
            return ["The plan is not approved. To write it, run \(later)."]
        }
        do throws(ControlError) {
            return report(try await apply(seen: plan.fingerprint), foreseen: plan.leftovers)
        } catch {
            return ["Approving the plan: \(error.problem). Run \(later)."]
        }
    }

    private func apply(seen: Fingerprint?) async throws(ControlError) -> ApplyAnswer {
        var request = ApplyRequest(provider: name)
        request.seen = seen
        return try await session.client.answer(to: ProviderAPI.apply(request))
    }

    /// Says what was written, and returns the problems that the plan did not foresee.
    private func report(_ answer: ApplyAnswer, foreseen: [String: Int]) -> [String] {
        let done = answer.zones.reduce(0) { $0 + $1.done }
        // The approval stands, whether or not this can be printed.
        if done > 0 {
            try? session.say("\(Wording.count(done, "entry", "entries")) written to \(name).")
        }
        return answer.zones.compactMap { zone in
            let isUnforeseen = zone.left > (foreseen[zone.zone] ?? 0)
            guard isUnforeseen || zone.zone == "-" && zone.left == 0 else { return nil }
            let cause = [zone.problem, zone.remedy].compactMap(\.self).joined(separator: "; ")
            return "Not everything was written: \(cause.isEmpty ? "see pipamctl plan show" : cause)"
        }
    }

    // MARK: The hosts

    /// What keeps hosts from using the provider as it was set up here.
    private func memberTroubles() async -> [String] {
        var troubles = ["The hosts could not be asked; see pipamctl provider list."]
        _ = await session.wait(Self.secretPatience) {
            let list = try await session.providers(probes: true)
            guard let provider = list[name] else { return false }
            troubles = provider.memberTroubles + provider.members.compactMap(deviation)
            // Only a host that answers, and reads the files that were written, can get better.
            return !provider.members.contains { member in
                member.outcome != .unknown && (files.isShared || member.node == list.node)
                    && (member.outcome != .usable || deviation(of: member) != nil)
            }
        }
        return troubles
    }

    /// How a member that reaches the server differs from this host's files; `nil` if it does not.
    private func deviation(of member: ProviderAccess) -> String? {
        guard member.outcome == .usable else { return nil }
        guard member.settingsDigest == forecast.settingsDigest else {
            return "\(member.node) has other settings in its own file; run this there too."
        }
        guard let path = files.secretPath, let place = member.secretPlace, !place.hasPrefix(path)
        else { return nil }
        return "\(member.node) keeps its own secret, from \(place); run this there too."
    }
}

extension ZonePlan {
    fileprivate var awaitsApproval: Bool { !isApproved && problem == nil && zone != "-" }
}
