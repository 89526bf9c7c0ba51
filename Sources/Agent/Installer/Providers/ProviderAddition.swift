import Control
import Inventory
import ProviderDescriptors
import SettingsSchema
import TerminalText

/// `pipamctl provider add` up to the written files: tries the server, shows the changes, and asks.
struct ProviderAddition {
    let request: ProviderRequest
    let session: ProviderSession

    private var kind: ProviderKind { request.kind }

    func run() async throws {
        let before = try await session.providers()
        if let own = before.ownAccess(to: kind.name), own.isSecretInUnit == true {
            throw ControlError.conflict(
                "the secret comes from \(own.secretPlace ?? ""), which this command can neither "
                    + "read nor change",
                remedy: "change it and the settings by hand, or move the secret to a file")
        }
        let site = try? await session.client.answer(to: SiteAPI.list()).firstSite
        var files = try request.files(
            session, isKeyFree: before.isKeyFree(of: kind.name), site: site)
        let forecast = try settleZones(in: &files)
        if let obstacle = forecast.obstacle {
            let isSetUp =
                try !session.host.isProxmox || !SetupSettings(session.host).domains.isEmpty
            let advice = isSetUp ? "" : "to choose the guests' domain, run pipamctl setup first; "
            throw ControlError.conflict(obstacle, remedy: advice + "nothing was changed")
        }
        try show(forecast, files, before)
        var draft = files.draft(socket: session.socket)
        if files.isChanged || forecast.hasWork || !forecast.missingFields.isEmpty {
            draft.administratorToken = try administratorToken(for: forecast)
            try session.confirm(isSure: files.onlyAdds && forecast.onlyAdds)
        } else {
            try session.say("No file has to be changed.")
            guard !session.options.dryRun else { return }
        }
        if !forecast.missingFields.isEmpty { try trial(.fields, draft) }
        try files.write()
        if files.secretPath != nil { session.renewSpareSecrets() }
        // Also without a change: an earlier run may have ended before this.
        try session.reloadAgent()
        try await ProviderRollout(
            name: kind.name, forecast: forecast, files: files, session: session
        ).run()
    }

    /// Tries the server, and fits the provider's list of zones to it. Returns the last trial.
    private func settleZones(in files: inout ProviderFiles) throws -> ProviderForecast {
        var forecast = try tried(files)
        let added = try forecast.unlistedDomains.filter(isWanted)
        if !added.isEmpty {
            try files.list(added)
            forecast = try tried(files)
        }
        if let zones = forecast.proposedZones {
            let listed = files.texts("zones")
            let wider = zones.filter { zone in
                !listed.contains(zone) && listed.contains { $0.hasSuffix(".\(zone)") }
            }
            try session.say(
                wider.map { "The list gets \($0), so later domains below that are written too." })
            try files.set("zones", to: SettingsText.list(zones))
            forecast = try tried(files)
        }
        if let refused = forecast.readOnlyZones, forecast.obstacle == nil, try doesWithout(refused)
        {
            try files.set("zones", to: SettingsText.list(refused.others))
            forecast = try tried(files)
        }
        guard let refused = forecast.readOnlyZones, forecast.obstacle == nil else {
            return forecast
        }
        throw ControlError.conflict(
            refused.reason, remedy: namingOptions(in: refused.remedy))
    }

    /// Whether a domain is to be added to the list. The server may be public, so `--yes` is no
    /// answer.
    private func isWanted(_ domain: String) throws -> Bool {
        guard session.isAsked, request.addedZones.isEmpty else { return false }
        return try session.questions.ask(
            "\(kind.name) does not get the names in \(domain). Write them there too", "no",
            SetupQuestions.isYes)
    }

    /// Offers to leave out reverse zones that pipam may not change.
    private func doesWithout(_ refused: ReadOnlyZones) throws -> Bool {
        guard refused.others.contains(where: { !$0.hasSuffix(".arpa") }) else { return false }
        try session.say(
            "pipam may read \(Wording.first(refused.names)), and not update it: \(refused.reason).",
            "It can write the forward names alone. For reverse names too, "
                + namingOptions(in: refused.remedy) + ".",
            "Reverse zones are then listed one by one. To get all again, or a later one, run this "
                + "with --add-zone in-addr.arpa, or with that zone.")
        guard session.isAsked else { return true }
        return try session.questions.ask(
            "Do without these reverse names", "yes", SetupQuestions.isYes)
    }

    private func tried(_ files: ProviderFiles) throws(ControlError) -> ProviderForecast {
        try JSONText.decode(
            ProviderForecast.self, from: try trial(.plan, files.draft(socket: session.socket)))
    }

    @discardableResult
    private func trial(_ step: TrialStep, _ draft: ProviderDraft) throws(ControlError) -> [UInt8] {
        do {
            return try session.service.trial(step, draft)
        } catch {
            let subject = step == .fields ? "creating the custom fields: " : ""
            throw .conflict(
                subject + namingOptions(in: error.problem),
                remedy: namingOptions(in: error.remedy))
        }
    }

    private func show(
        _ forecast: ProviderForecast, _ files: ProviderFiles, _ before: ProviderListAnswer
    )
        throws
    {
        let what =
            ProviderSecret(of: kind, in: files).map { "the \($0.title)" } ?? "unsigned updates"
        var lines = ["\(forecast.server) accepts \(what)."]
        if !forecast.missingFields.isEmpty {
            lines.append("Custom fields to create: \(Wording.first(forecast.missingFields))")
        }
        lines += forecast.lines
        if let former = before[kind.name]?.address, former != forecast.address {
            lines.append(
                "If \(former) is another server, what pipam wrote there stays. To delete it, run "
                    + "pipamctl provider remove \(kind.name) first.")
        }
        if files.isSecretNew, before.ownAccess(to: kind.name)?.sharesKey == true {
            lines.append(
                "Zone transfers are signed with the present key too; see to the secondaries.")
        }
        if before.isPaused {
            lines.append("Publishing is paused, so nothing is written there yet.")
        }
        try session.say(lines)
        try StandardStreams.emit(files.preview)
    }

    /// A remedy of the agent, with this command's options in place of the settings that it names.
    private func namingOptions(in text: String) -> String {
        let options = ["url", "server", "key", "user", "app", "cluster", "ca_file", "fingerprint"]
        let kept = text.replacing("\(kind.section).server_id", with: "server_id")
            .replacing(
                "run pipamctl provider add \(kind.name), or put",
                with: "run this again and give the new secret, or put")
        return options.reduce(kept) { text, key in
            text.replacing("\(kind.section).\(key)", with: "--" + key.replacing("_", with: "-"))
        }
    }

    /// A token that may create the missing custom fields; `nil` if none is needed.
    private func administratorToken(for forecast: ProviderForecast) throws -> String? {
        guard !forecast.missingFields.isEmpty, !session.options.dryRun else { return nil }
        let name = kind.secrets.first?.credential ?? ""
        let read = { (octets: [UInt8]) throws(ControlError) in
            try session.secret(in: octets, name: name).text
        }
        if let path = request.administratorTokenFile {
            return try read(try SecretInput.whole(path))
        }
        guard !forecast.mayMakeFields else { return nil }
        guard session.hasTerminal else {
            throw ControlError.conflict(
                "nothing was changed, since the token may not create custom fields",
                remedy: "give an administrator's token once, with --admin-token-file")
        }
        return try session.questions.askSecret(
            "\nAn administrator's token for the custom fields; it is not stored"
        ) { answer throws(ControlError) in try read(Array(answer.utf8)) }
    }
}
