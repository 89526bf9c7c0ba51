package import Control
import ControlText
import ResolverSetup
import TerminalText

/// The dialogs of `pipamctl site`: each shows what will happen, asks, and then does it.
package struct SiteProcedure {
    /// How long a restarted agent may take to be a member of its new cluster.
    private static let timeout = Duration.seconds(60)
    /// How long this host may take to learn of a change whose answer was lost.
    private static let changeTimeout = Duration.seconds(5)

    private let session: SessionOptions
    private var client: ControlClient { ControlClient(socketPath: session.socket) }

    package init(_ session: SessionOptions) { self.session = session }

    /// The name for this installation, if it has none yet and a person can be asked for one.
    package func askForName(beside site: String) async throws -> String? {
        guard session.isAsked,
            let proposed = try await client.answer(to: SiteAPI.list()).proposedName
        else { return nil }
        let standard = proposed == site.lowercased() ? "home" : proposed
        return try questions.ask("This installation becomes a site too. Its name", standard) { $0 }
    }

    /// `pipamctl site join`
    ///
    /// - Parameter token: returns the token.
    /// - Parameter resolver: the recipe to print at the end.
    package func join(
        _ options: SiteJoinRequest, token: () throws -> String, resolver: String?
    ) async throws(EarlyEnd) {
        try await session.run {
            let recipe = try resolver.map(ResolverRecipes().name).flatMap(ResolverKind.init)
            var request = options
            request.token = try token()
            request.dryRun = true
            var preview = try await client.answer(to: SiteAPI.join(request))
            guard !preview.isMember else {
                return try session.say([
                    "This is the site \(preview.site) of \(preview.home) already."
                ])
            }
            let service = try AgentService()
            try service.switchCluster(nil)
            if session.isAsked, !session.dryRun { try await settleNetworks(&preview, &request) }
            try session.say(preview.previewLines)
            guard preview.collisions.isEmpty else {
                try session.say(preview.collisionLines)
                throw ControlError.conflict(
                    "nothing was changed",
                    remedy: "end each collision here or at \(preview.home), and run this again")
            }
            try session.confirm(isSure: preview.lostNames.isEmpty && preview.leftBehind.isEmpty)
            request.dryRun = false
            let answer = try await client.answer(to: SiteAPI.join(request))
            guard try await switchCluster(answer.switch, service) else { return }
            try session.say([
                "\(answer.site) has joined \(answer.home). pipamctl site list shows all sites."
            ])
            try await conclude(forwarding: preview.newZones, recipe)
        }
    }

    /// Asks about each prefix that may stand for two networks.
    private func settleNetworks(_ preview: inout SiteJoinAnswer, _ request: inout SiteJoinRequest)
        async throws
    {
        let given = request.separate
        for network in preview.networks where !network.isSeparate {
            guard let doubt = network.doubt else { continue }
            try session.say(["Both sites have \(network.prefix), but \(doubt)."])
            if try questions.ask("Are these two different networks", "no", SetupQuestions.isYes) {
                request.separate.append(network.prefix)
            }
        }
        if request.separate != given {
            preview = try await client.answer(to: SiteAPI.join(request))
        }
        preview.networks = preview.networks.map {
            .init(prefix: $0.prefix, doubt: nil, isSeparate: $0.isSeparate)
        }
    }

    /// `pipamctl site leave`
    package func leave(force: Bool) async throws(EarlyEnd) {
        try await session.run {
            let preview = try await client.answer(
                to: SiteAPI.leave(.init(force: force, dryRun: true)))
            let service = try AgentService()
            try service.switchCluster(nil)
            try session.say(preview.previewLines)
            try session.confirm(isSure: false)
            let answer = try await client.answer(to: SiteAPI.leave(.init(force: force)))
            let isRunning = try await switchCluster(answer.switch, service)
            if isRunning { try session.say(["\(answer.site) is a pipam of its own."]) }
            try session.say(answer.adviceLines)
            if isRunning { try await conclude(forwarding: answer.domains, nil) }
        }
    }

    /// `pipamctl site set-home`
    package func setHome(_ site: String) async throws(EarlyEnd) {
        try await session.run {
            let preview = try await client.answer(
                to: SiteAPI.setHome(.init(site: site, dryRun: true)))
            guard preview.missing.isEmpty else {
                try session.say(preview.missingLines)
                throw ControlError.conflict(
                    "nothing was changed",
                    remedy: "put that right at \(preview.site), and run this again")
            }
            if preview.site != preview.formerHome {
                try session.say(preview.previewLines)
                try session.confirm(isSure: true)
                do {
                    _ = try await client.answer(to: SiteAPI.setHome(.init(site: site)))
                } catch {
                    guard await awaitSites({ $0.home?.name == preview.site }) else { throw error }
                }
            }
            guard await awaitSites(within: Self.timeout, { $0.hasSettledHome(preview.site) }) else {
                StandardStreams.complain(
                    "pipamctl: \(preview.site) is home, but does not have all votes yet",
                    remedy: "keep all hosts on until pipamctl cluster status shows that it has")
                throw EarlyEnd.needsAttention
            }
            try session.say([
                "\(preview.site) is home.",
                "Resolvers and secondaries should now ask its hosts: pipamctl resolver",
            ])
        }
    }

    /// `pipamctl site remove`
    package func remove(_ site: String) async throws(EarlyEnd) {
        try await session.run {
            let own = try await client.answer(to: SiteAPI.list()).own
            guard own?.name != site.lowercased() || own?.isHome == true else {
                throw ControlError.conflict(
                    "this host is at the site \(site)", remedy: "run pipamctl site leave")
            }
            var answer = try await client.answer(
                to: SiteAPI.remove(.init(site: site, dryRun: true)))
            try session.say(answer.previewLines)
            try session.confirm(isSure: false)
            do {
                answer = try await client.answer(to: SiteAPI.remove(.init(site: site)))
            } catch {
                // Members connect anew when the sites change, which may cut off the answer.
                let isGone = await awaitSites { [answer] list in
                    !list.sites.contains { $0.name == answer.site }
                }
                guard isGone else { throw error }
            }
            let done =
                "\(answer.site) is removed. If its hosts still run, run there: pipamctl site leave"
            try session.say([done] + answer.adviceLines)
        }
    }

    /// Whether the list of sites comes to meet a condition.
    private func awaitSites(
        within timeout: Duration = changeTimeout, _ condition: (SiteListAnswer) -> Bool
    ) async -> Bool {
        let deadline = ContinuousClock.now + timeout
        while ContinuousClock.now < deadline {
            let list = try? await client.answer(to: SiteAPI.list())
            if list.map(condition) == true { return true }
            try? await Task.sleep(for: .milliseconds(200))
        }
        return false
    }

    private var questions: SetupQuestions { SetupQuestions(given: .init(), isAsked: true) }

    /// Writes the switch, and restarts the agent. Returns whether that runs in its new cluster.
    private func switchCluster(_ change: String?, _ service: AgentService) async throws -> Bool {
        let former = try await client.answer(to: ClusterAPI.status()).id
        try service.switchCluster(change ?? "")
        guard service.isManaged else {
            try session.say([
                """
                systemd does not run here. When the agent has ended, run pipam enroll, and start \
                it again.
                """
            ])
            return false
        }
        try service.applySettings(isOwnFileChanged: false, restarts: true)
        let deadline = ContinuousClock.now + Self.timeout
        while ContinuousClock.now < deadline {
            let status = try? await client.answer(to: ClusterAPI.status())
            if status?.standing == .member, status?.id != former, status?.leader != nil {
                return true
            }
            try await Task.sleep(for: .milliseconds(200))
        }
        StandardStreams.complain(
            "pipamctl: the agent is no member yet, and goes on trying",
            remedy: "pipamctl status says what it waits for")
        throw EarlyEnd.needsAttention
    }

    /// Prints what firewalls and resolvers need from now on.
    private func conclude(forwarding zones: [String], _ recipe: ResolverKind?) async throws {
        try StandardStreams.emit(prose: await FirewallAdvice.text(from: client))
        if let recipe { return try await ResolverRecipes.show(recipe, client) }
        guard !zones.isEmpty else { return }
        try session.say(
            ["Your resolvers have to forward these zones to pipam, if they do not yet:"]
                + zones.map { "  \($0)" })
        let named = session.isAsked ? try questions.resolver(found: nil) : nil
        guard let asked = named.flatMap(ResolverKind.init) else {
            return try session.say(["For the lines that do so: pipamctl resolver"])
        }
        try await ResolverRecipes.show(asked, client)
    }
}

extension ControlClient {
    /// The name of home if this host is at another site; `nil` if not, or if no agent answers.
    func otherHome() async -> String? {
        let list = try? await answer(to: SiteAPI.list())
        return list?.own?.isHome == false ? list?.home?.name : nil
    }
}

extension SiteListAnswer {
    /// Whether a site is home, and the only one with votes.
    fileprivate func hasSettledHome(_ site: String) -> Bool {
        home?.name == site && sites.allSatisfy { ($0.voters > 0) == $0.isHome }
    }
}
