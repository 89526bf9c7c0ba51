import Control
import ControlText
import Glibc
import Problems
import ProviderCatalog
import ProviderDescriptors
import TerminalText

/// `pipamctl provider remove`: deletes pipam's records if asked to, takes the provider out of the
/// settings, and makes the cluster forget it.
package struct ProviderRemoval {
    let name: String
    let session: ProviderSession

    private var client: ControlClient { session.client }

    /// Removes the provider of this name. Prints any error, and then throws `EarlyEnd`.
    ///
    /// - Parameter deletes: whether the records go; `nil` to ask.
    package static func run(_ name: String, deletes: Bool?, _ options: SessionOptions)
        async throws(EarlyEnd)
    {
        try await ProviderSession.run(options) {
            try await Self(name: name, session: $0).run(deletes: deletes)
        }
    }

    private func run(deletes: Bool?) async throws {
        let before = try await session.providers()
        let files = try await filesWithout(before)
        let isForgotten = try await isForgotten(before)
        let deletes = try !isForgotten && (deletes ?? askWhetherToDelete())
        let forecast = deletes ? try await forecastDeletion() : nil
        let staying =
            isForgotten
            ? "The cluster has removed \(name) already, so only this host's files change."
            : "What pipam wrote to \(name) stays there, and no longer follows the guests."
        try session.say(forecast?.forecastLines ?? [staying])
        try StandardStreams.emit(files.preview)
        try session.confirm(isSure: false)
        // Ending halfway would leave all providers paused.
        for number in [SIGINT, SIGTERM, SIGHUP, SIGPIPE] { signal(number, SIG_IGN) }
        // Somebody may have paused while the question was open.
        let wasPaused = try await session.providers().isPaused
        var left: [String] = []
        var failure: (any Error)?
        do {
            if let forecast { try await delete(foreseen: forecast) }
            left = try await unconfigure(files)
        } catch {
            failure = error
        }
        if deletes, !wasPaused, await !resume() {
            left.append("Publishing is still paused; run pipamctl publish resume.")
        }
        if !left.isEmpty { StandardStreams.complain(left.joined(separator: "\n")) }
        if let failure { throw failure }
        guard left.isEmpty else { throw EarlyEnd.needsAttention }
        try session.say("", "\(name) is removed.")
        if wasPaused { try session.say("Publishing was paused before, and stays paused.") }
    }

    // MARK: Before the changes

    /// The files without the provider, once `pipam` has found them valid.
    private func filesWithout(_ before: ProviderListAnswer) async throws -> ProviderFiles {
        var files = try ProviderFiles(of: name, on: session.host)
        if before[name] == nil, !files.hasProvider {
            // This throws unless records were left there by a provider that is gone.
            _ = try await client.answer(
                to: ProviderAPI.clean(.init(dryRun: true, provider: name, forget: true)))
        }
        let kind = ProviderCatalog.kind(of: name)
        let isSecretFree = kind?.usesTSIG != true || before.isKeyFree(of: name)
        let secret = isSecretFree ? kind.flatMap { ProviderSecret(of: $0, in: files) } : nil
        try files.removeProvider(secret: secret)
        try session.service.trial(.removal, files.draft(socket: session.socket))
        return files
    }

    /// Whether another host has removed the provider from the cluster, and dealt with its records.
    private func isForgotten(_ before: ProviderListAnswer) async throws -> Bool {
        guard let provider = before[name], provider.address == nil else { return false }
        do throws(ControlError) {
            _ = try await client.answer(
                to: ProviderAPI.clean(.init(dryRun: true, provider: name, forget: true)))
            return false
        } catch {
            // Any other answer comes from a leader that still has the provider or its records.
            if case .notFound = error { return true }
            return false
        }
    }

    private func askWhetherToDelete() throws -> Bool {
        guard session.isAsked else {
            throw ControlError.invalid(
                "it is not said whether pipam's records at \(name) go or stay",
                remedy: "add --delete-records or --keep-records")
        }
        return try session.questions.ask(
            "Should pipam's records at \(name) go or stay? [go/stay]", ""
        ) {
            answer throws(ControlError) in
            switch answer.lowercased() {
            case "go", "delete": return true
            case "stay", "keep": return false
            default: throw .invalid("\"\(answer)\" is not an answer", remedy: "say go or stay")
            }
        }
    }

    /// What would be deleted. Throws if the provider cannot be read.
    private func forecastDeletion() async throws -> CleanAnswer {
        let answer = try await client.answer(
            to: ProviderAPI.clean(.init(dryRun: true, provider: name)))
        if let failure = answer.problems.first(where: {
            $0.code != ProblemCode.providerConflict.name
        }) {
            throw ControlError.conflict(
                "nothing was changed, since the records cannot be deleted: \(failure.message)",
                remedy: [failure.remedy, "or leave them there with --keep-records"]
                    .filter { !$0.isEmpty }.joined(separator: "; "))
        }
        return answer
    }

    // MARK: The changes

    /// Deletes the records, which pauses publishing. Throws if any stays that was to go.
    private func delete(foreseen: CleanAnswer) async throws {
        let answer = try await client.answer(to: ProviderAPI.clean(.init(provider: name)))
        let staying = Set(foreseen.problems.map(\.about))
        if let failure = answer.problems.first(where: { !staying.contains($0.about) }) {
            throw ControlError.conflict(
                "not everything could be deleted, so \(name) stays and gets its records again: "
                    + failure.message,
                remedy: [failure.remedy, "then run this again"].filter { !$0.isEmpty }
                    .joined(separator: "; "))
        }
        // The removal goes on, whether or not this can be printed.
        try? session.say("", "\(Wording.count(answer.deleted.count, "entry", "entries")) deleted.")
    }

    /// Takes the provider out of the settings. Returns what is left to do.
    private func unconfigure(_ files: ProviderFiles) async throws -> [String] {
        try files.write()
        try session.reloadAgent()
        var holders: [String] = []
        var areAllKnown = false
        let isGone = await session.wait {
            let list = try await session.providers()
            holders = list[name]?.members.filter { $0.settingsDigest != nil }.map(\.node) ?? []
            areAllKnown = list[name]?.members.contains { $0.outcome == .unknown } != true
            guard !holders.contains(list.node),
                try await session.isInForce(name, isShared: files.isShared)
            else { return false }
            return holders.isEmpty || !files.isShared
        }
        // On Proxmox, the hosts that still have the provider read the same secret.
        let isUnused = isGone && holders.isEmpty && (files.isShared || areAllKnown)
        if isUnused || !session.host.isProxmox { files.deleteObsolete() }
        session.renewSpareSecrets()
        guard holders.isEmpty else {
            // This fails as long as the leader is among them, whose own run then does it.
            _ = try? await forget()
            return [
                "\(name) is still in the own files of \(holders.joined(separator: ", ")); run "
                    + "pipamctl provider remove \(name) there too."
            ]
        }
        guard isGone, await session.wait(until: forget) else {
            return ["The cluster still has \(name); see pipamctl config diff, then run this again."]
        }
        return []
    }

    /// Stops the report that records were left at the provider.
    private func forget() async throws -> Bool {
        do throws(ControlError) {
            _ = try await client.answer(to: ProviderAPI.clean(.init(provider: name, forget: true)))
        } catch {
            // There is nothing to forget of an IPAM server, or of one that got no records.
            guard case .notFound = error else { throw error }
        }
        return true
    }

    private func resume() async -> Bool {
        await session.wait { try await !client.answer(to: ProviderAPI.resume()).isPaused }
    }
}
