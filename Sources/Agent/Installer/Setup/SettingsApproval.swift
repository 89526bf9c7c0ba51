import Control
import ControlText
import TerminalText

/// Sees the settings that setup writes into force. If they remove published names, it asks for
/// approval, unless some of these names go for a reason that setup was not asked for.
struct SettingsApproval {
    private let client: ControlClient
    private let settings: SetupSettings
    private let draft: SetupDraft
    /// This host's DNS name in the provisional domain; `nil` if a domain is already configured.
    private let initialName: String?
    /// What the agent said before anything was written; `nil` if it did not answer.
    private let forecast: SetupPreview?

    private static let interval = Duration.milliseconds(500)
    /// How long to allow for the agent to notice changed files. It reads them every five seconds,
    /// possibly from copies that are up to two seconds old.
    private static let checkInterval = Duration.seconds(10)
    private static let timeout = Duration.seconds(30)

    /// Asks the agent what the settings would do. This has to happen before any file is written.
    init(
        of draft: SetupDraft, _ settings: SetupSettings, on host: SetupHost, _ client: ControlClient
    ) async {
        self.client = client
        self.settings = settings
        self.draft = draft
        let isFirst = (try? SetupSettings(host))?.domains.isEmpty ?? false
        initialName = isFirst ? "\(host.name.lowercased()).\(host.initialDomain)." : nil
        forecast = try? await client.answer(to: SettingsAPI.previewSetup(draft))
    }

    /// What happens to published names, to be shown before anything changes.
    ///
    /// - Parameter isDryRun: also list the removals about which a real run asks later.
    func text(isDryRun: Bool) -> String {
        guard let forecast else { return settings.domainChange?.text ?? "" }
        if let others = forecast.otherRemovals { return others.textOfOthers }
        let removals = forecast.removals.flatMap { isAnnounced($0, forecast) ? nil : $0.textOfOwn }
        return (domainChange(in: forecast)?.text ?? "") + (isDryRun ? removals ?? "" : "")
    }

    /// The providers whose lists of zones leave out setup's domain.
    var providersWithoutDomain: [String] { forecast?.providersWithoutDomain ?? [] }

    /// Whether the settings would remove or rename names, even if no file changes.
    var removesNames: Bool { (forecast?.removals ?? forecast?.otherRemovals) != nil }

    /// Returns once the settings are in force, or if they do not reach the cluster in time; `false`
    /// if settings still wait for approval.
    ///
    /// - Parameter agrees: shows a text, and asks whether to continue.
    func run(agrees: (String) throws -> Bool) async throws -> Bool {
        guard let preview = await arrival() else {
            StandardStreams.complain(
                "pipamctl: the cluster does not have these settings yet; "
                    + "see pipamctl config diff, then run this again")
            guard forecast?.formerDomain == nil else { return false }
            return (try? await client.answer(to: SettingsAPI.difference()))?.held == nil
        }
        let foreseen = forecast.flatMap(domainChange)
        let change = preview.held == nil ? foreseen : domainChange(in: preview)
        if let others = preview.otherRemovals {
            if others.first != forecast?.otherRemovals?.first {
                try StandardStreams.emit(prose: others.textOfOthers)
            }
            // If somebody has withdrawn these settings, nothing waits.
            return preview.held == nil || keepWaiting(change)
        }
        if let held = preview.held, !isAnnounced(held, preview) {
            let isTold = change == foreseen && forecast?.otherRemovals == nil
            guard try agrees((isTold ? "" : change?.text ?? "") + held.textOfOwn) else {
                return keepWaiting(change)
            }
        }
        guard try await approve(preview.held, with: change) else { return keepWaiting(change) }
        try await change?.keepFormerNames(client)
        return true
    }

    private func domainChange(in preview: SetupPreview) -> DomainChange? {
        preview.formerDomain.map {
            DomainChange(
                former: $0.name, domain: draft.domain,
                isFormerInUse: settings.ownDomains.use($0.name), remains: $0)
        }
    }

    /// Whether the user has agreed to these removals along with the changes of the files.
    private func isAnnounced(_ held: HeldSettings, _ preview: SetupPreview) -> Bool {
        let isShown =
            settings.domainChange != nil && preview.formerDomain == forecast?.formerDomain
            && forecast?.otherRemovals == nil
        let former = isShown ? preview.formerDomain?.name : nil
        return held.first.map(\.name).allSatisfy { name in
            name == initialName || former.map { ".\(name)".hasSuffix(".\($0).") } == true
        }
    }

    /// Whether the file that hosts share has what setup was asked for, and no other removal.
    private var repeatsOwnChange: Bool {
        guard let shared = settings.shared, let forecast else { return false }
        return shared.file.path == draft.path && (draft.choosesDomain || draft.choosesNetworks)
            && settings.changed.isEmpty && forecast.otherRemovals == nil
    }

    /// Polls until the cluster has the settings of the file, in force or waiting; `nil` on timeout.
    private func arrival() async -> SetupPreview? {
        let start = ContinuousClock.now
        var preview: SetupPreview?
        var previewed: [UInt64?] = []
        var mayPropose = repeatsOwnChange
        while .now - start < Self.timeout {
            // A preview derives all names, so it is repeated only for other settings.
            if let now = try? await client.answer(to: SettingsAPI.difference()),
                preview == nil || previewed != [now.version, now.held?.version]
            {
                preview = try? await client.answer(to: SettingsAPI.previewSetup(draft))
                previewed = [now.version, now.held?.version]
            }
            // If the leader's own file differs from this host's, the rest never becomes the same.
            let isLate = .now - start > Self.checkInterval
            if preview?.arrival == .whole || preview?.arrival == .mapping && isLate {
                return preview
            }
            // The leader does not propose a file again whose settings were withdrawn.
            if isLate, mayPropose {
                mayPropose = false
                _ = try? await client.answer(to: SettingsAPI.apply())
            }
            // Cancelled only when the program ends.
            try? await Task.sleep(for: Self.interval)
        }
        return nil
    }

    /// Approves these very settings, if any. Returns `false` if others wait by now.
    private func approve(_ held: HeldSettings?, with change: DomainChange?) async throws -> Bool {
        let provider = PlanQuery.settingsProvider
        let query = ProviderAPI.plan(.init(provider: provider))
        if let held, try await client.answer(to: query).settings?.version != held.version {
            return false
        }
        try await change?.endEarlierRedirection(client)
        guard let held else { return true }
        // Without the redirection, entries can move too, so the plan has another fingerprint.
        let plan = try await client.answer(to: query)
        guard plan.settings?.version == held.version else { return false }
        var request = ApplyRequest(provider: provider)
        request.seen = plan.fingerprint
        _ = try await client.answer(to: ProviderAPI.apply(request))
        return true
    }

    /// Says how to go on with settings that setup does not approve. Returns `false`.
    private func keepWaiting(_ change: DomainChange?) -> Bool {
        StandardStreams.complain(
            "pipamctl: the settings are written, but wait for approval, since they would "
                + "remove published names; see pipamctl plan show, then run pipamctl plan "
                + "apply --provider settings")
        guard let change else { return false }
        StandardStreams.complain(
            "pipamctl: plan apply ends all names under \(change.former) at once; only pipamctl "
                + "setup --domain \(change.domain) can redirect them")
        return false
    }
}

extension HeldSettings {
    fileprivate var textOfOwn: String { "\nThese settings remove published names:\n" + list }

    fileprivate var textOfOthers: String {
        """

        Another change of the settings would remove published names:
        \(list)Setup does not approve that. If it is a mistake, correct it and run setup again.
        To find it, see pipamctl config diff and pipamctl history.

        """
    }

    private var list: String {
        let lines = first.map { "  \($0.name)" + ($0.becomes.map { ", then \($0)" } ?? "") }
        let rest = names > first.count ? ["  and others, \(names) in all"] : []
        return (lines + rest).map { $0.printable + "\n" }.joined() + addressText
    }
}
