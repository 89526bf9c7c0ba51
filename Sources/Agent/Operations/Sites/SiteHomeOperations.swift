import ClusterMembership
import ClusterState
import ConfigurationFiles
import Control
import ControlServing
import Inventory
import NodeEnrolment
import ProviderDescriptors
import StateStorage
import TerminalText
import Threads

/// Makes another site home, once its hosts have all that home's have.
struct SiteHomeOperations: Sendable {
    /// How long a host may take to answer. It asks the providers, and waits ten seconds for each.
    private static let timeout = Duration.seconds(15)

    let store: ControlStore
    let peers: Peers
    let files: SettingsProposer?

    var routes: [Route] { [Route(SiteAPI.setHome, setHome), Route(SiteAPI.settings, settings)] }

    func setHome(_ request: SiteHomeRequest) async throws(ControlError) -> SiteHomeAnswer {
        try await store.catchUp()
        let site = try await store.site(named: request.site)
        let (home, members, file, isWaiting) = await store.read {
            ($0.sites.home, $0.members(at: site), $0.fileSettings, $0.pendingSettings != nil)
        }
        var answer = SiteHomeAnswer(site: site.name, formerHome: home.name)
        guard site != home else { return answer }
        guard !isWaiting else {
            throw .conflict(
                "a change of the settings waits for approval",
                remedy: "see pipamctl plan show, and approve or withdraw it")
        }
        let hosts = members.filter { $0.kind == .full && $0.successor == nil && !$0.isUninstalled }
        if hosts.isEmpty { answer.missing = ["\(site) has no host that is a member."] }
        // While home moves, the leader may be at the site itself, and has nothing to compare.
        let asked = hosts.filter { $0.node != peers.cluster?.identity.node }
        for (found, lacking) in await asked.concurrentMap({ await ask($0, beside: file) }) {
            answer.missing += lacking.filter { !answer.missing.contains($0) }
            answer.path = answer.path ?? found?.path
            if found?.hasOtherMappings == true { answer.mappings = file.naming.mappingLines }
            guard let found, store.site == home else { continue }
            answer.duties = duties.filter { !found.duties.contains($0) }
        }
        answer.services = await store.state.namesLost(withHomeAt: site)
            .prefix(SiteJoinAnswer.listLimit).map(\.undotted)
        guard !request.dryRun else { return answer }
        if let first = answer.missing.first {
            throw .conflict(
                "\(site) is not ready to be home: \(first)",
                remedy: "pipamctl site set-home \(site) --dry-run lists all that is missing")
        }
        try await store.propose([.changeSite(.makeHome(site))])
        return answer
    }

    /// A member's settings, and what it lacks to lead.
    private func ask(_ member: Member, beside file: ClusterSettings) async
        -> (SiteSettingsAnswer?, [String])
    {
        guard let found = try? await peers.ask(member, SiteAPI.settings(), within: Self.timeout)
        else { return (nil, ["\(member.name) does not answer."]) }
        guard !file.providerNames.isEmpty else { return (found, found.differences) }
        let list = try? await peers.ask(
            member, ProviderAPI.list(.init(probes: true)), within: Self.timeout)
        let lacking = file.providerNames.sorted().compactMap { name -> String? in
            guard let list else { return "\(member.name) did not say whether it can use \(name)." }
            return gap(in: list.providers.first { $0.name == name }?.members.first, name, member)
        }
        return (found, found.differences + lacking)
    }

    private func gap(in access: ProviderAccess?, _ provider: String, _ member: Member) -> String? {
        let loaded = files?.loaded
        guard let access else {
            let place = loaded?.configuration.providers[provider]?.secretOrigin?.place
            return "\(member.name) lacks the provider \(provider): copy its section of the settings"
                + (place.map { ", and its secret from \($0)," } ?? "") + " from \(peers.nodeName)."
        }
        if access.outcome != .usable {
            return "\(member.name) cannot use \(provider): \(access.problem ?? "no reason given")."
        }
        guard access.settingsDigest != loaded?.providers.digest(ofProvider: provider) else {
            return nil
        }
        return "\(member.name) has other settings for \(provider) than \(peers.nodeName)."
    }

    func settings() async throws(ControlError) -> SiteSettingsAnswer {
        guard let files else {
            throw .unavailable("no agent runs on this host", remedy: "start it")
        }
        let (home, configured) = await store.read { ($0.sites.home, $0.configuredSettings) }
        var answer = SiteSettingsAnswer(
            index: await store.read(\.index), path: files.loaded.sharedPath ?? files.path)
        let differences = configured.shared(under: files.settings).differences(
            from: configured.shared(under: configured))
        answer.hasOtherMappings = differences.contains { $0.key.hasPrefix("mapping.") }
        // The zones follow from the mappings, unless the file lists them.
        let following = answer.hasOtherMappings ? ["dns.zones", "dns.reverse_zones"] : []
        answer.differences = differences.filter { !following.contains($0.key) }
            .prefix(SiteJoinAnswer.collisionLimit).map { [site = store.site] in
                "\($0.key) is \($0.theirs ?? "not set") now, and would be \($0.ours ?? "not set") "
                    + "with the file of \(site == home ? "this host" : site.name)."
            }
        if let problem = files.problem { answer.differences.append("\(problem).") }
        answer.duties = duties
        return answer
    }

    /// What this host does by settings that do not move with home.
    private var duties: [String] {
        guard let own = files?.loaded.configuration else { return [] }
        let transfer = own.nameserver.transfer
        let hasTransfers =
            !transfer.networks.isEmpty || !transfer.allowedKeys.isEmpty
            || !transfer.secondaries.isEmpty
        return [
            ("mail", own.sendsMail), ("Foreman's smart proxy", own.smartProxy != nil),
            ("zone transfers", hasTransfers),
        ].filter(\.1).map(\.0)
    }
}

extension NamingPolicy {
    /// The domains and their networks as a settings file has them.
    fileprivate var mappingLines: [String] {
        mappings.flatMap { mapping in
            let networks = mapping.networks.map { "\"\($0)\"" }.joined(separator: ", ")
            let domain = mapping.routingDomain == .global ? [] : [mapping.routingDomain]
            return ["[mapping.\"\(mapping.domain.undotted)\"]", "networks = [\(networks)]"]
                + domain.map { "routing_domain = \"\($0)\"" }
        }
    }
}
