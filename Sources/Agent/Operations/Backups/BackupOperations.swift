import ClusterMembership
import ClusterState
import ConfigurationFiles
import Control
import ControlServing
import Glibc
import Inventory
import Problems
import StateStorage
import TerminalText
import ZonePublishing
import Zones

/// Backs up and restores the replicated state.
struct BackupOperations: Sendable {
    /// The most claims that the refusal of a restore names.
    private static let shownClaims = 10

    let store: ControlStore
    let peers: Peers
    let files: SettingsProposer?
    let signing: SigningServices
    let awaitRestore: @Sendable () async -> Void

    var routes: [Route] {
        [Route(BackupAPI.backup, backup, type: "text/plain"), Route(BackupAPI.restore, restore)]
    }

    func backup(_ request: BackupRequest) async throws(ControlError) -> String {
        let isCurrent = (try? await store.catchUp()) != nil
        let reader = try request.recipient.map { text throws(ControlError) in
            guard let key = BackupKey.publicKey(text) else {
                throw .invalid(
                    "the recipient is not a public key for backups",
                    remedy: """
                        create one with openssl pkey -in KEY -pubout, where KEY is an X25519 \
                        private key
                        """)
            }
            return key
        }
        let state = await store.state
        guard state.cluster != nil else {
            throw .unavailable(
                "this host has no cluster state to back up yet",
                remedy: "try again once it has joined a pipam cluster; pipamctl status says "
                    + "what it waits for")
        }
        let needed = state.usedSecrets
        let secrets = signing.keys.secrets.all.filter { needed.contains($0.id) }
        guard secrets.count == needed.count else {
            throw .unavailable(
                """
                this host does not have all the secrets that the cluster's keys are encrypted with
                """,
                remedy: "run pipamctl backup on another host, or try again in a minute")
        }
        do {
            return try BackupFile.text(
                try BackupContent.encode(state, secrets: secrets),
                lines: headLines(state, isCurrent: isCurrent),
                reader: reader, holdsKeys: !needed.isEmpty)
        } catch {
            throw .unavailable(
                "the backup cannot be made: \(error)",
                remedy: "see the agent's log: journalctl -u pipam")
        }
    }

    func restore(_ request: RestoreRequest) async throws(ControlError) -> RestoreAnswer {
        try await store.catchUp()
        let content = try Self.content(of: request.text)
        let backup = content.state
        try await store.require(.restoring)
        let (cluster, refusal, settings, members) = await store.read { state in
            (
                state.cluster, state.objection(toRestoring: backup), state.settings,
                state.members.count
            )
        }
        guard let cluster else {
            throw .unavailable("there is no cluster yet", remedy: "try again")
        }
        if let refusal { throw Self.restoreError(refusal) }
        try await requireConfirmedClaimsStay(of: backup)
        var index = await store.read(\.index)
        let displaced = await store.read { $0.claimsDisplaced(in: backup) }
        let kept = await store.state.editsKept(whenRestoring: backup)
        if !request.dryRun {
            let handed = try handedOver(content, to: cluster)
            for command in handed.restoringCommands(as: .random(in: 1 ... .max)) {
                let receipt = try await store.submit(command)
                if let refusal = receipt.outcomes.first?.refusal {
                    throw Self.restoreError(refusal)
                }
                index = receipt.index
            }
            await awaitRestore()
        }
        // Such a file is proposed again by itself, and takes the place of the backup's settings.
        let file = files.flatMap { files in
            files.countsByItself(among: members)
                && !backup.fileSettings.differences(from: files.settings).isEmpty
                ? files.loaded.shared?.file.path ?? files.path : nil
        }
        return RestoreAnswer(
            backup, after: settings, otherFile: file, displaced: displaced, kept: kept,
            index: index,
            isDryRun: request.dryRun)
    }

    /// Throws if a claim that nobody has used yet would displace a confirmed one of the backup.
    /// Its client may be about to use the address, so only the operator can end it.
    private func requireConfirmedClaimsStay(of backup: ReplicatedState) async throws(ControlError) {
        let pairs = await store.read { $0.unusedClaims(displacingIn: backup) }
        guard let end = pairs.compactMap(\.unused.expiresAtSeconds).max() else { return }
        let shown = pairs.prefix(Self.shownClaims)
        let lines = shown.map { unused, confirmed in
            "\(confirmed.address) for \(confirmed.holder) to \(unused.address) for \(unused.holder)"
        }
        let rest = pairs.count > shown.count ? ", and \(pairs.count - shown.count) more" : ""
        let releases = shown.map { "\($0.unused.releaseCommand(showingKey: true))" }
        throw .conflict(
            "the backup would lose confirmed claims to new ones that no guest uses: "
                + lines.joined(separator: ", ") + rest,
            remedy: "restore again once those have expired (\(Wording.time(end))), or after: "
                + releases.joined(separator: " && "))
    }

    /// The backup's state, moved to this cluster: its DNSSEC and TSIG keys are re-encrypted with
    /// this cluster's secret.
    private func handedOver(_ content: BackupContent, to cluster: ClusterID) throws(ControlError)
        -> ReplicatedState
    {
        let others = SecretStore()
        for secret in content.secrets { others.add(secret) }
        var keys: [DomainName: [ZoneKey]] = [:]
        for (apex, zone) in content.state.zones.signed {
            do throws(SecretError) {
                keys[apex] = try signing.keys.takenOver(zone.keys, of: apex, from: others)
            } catch {
                throw .unavailable("the keys of \(apex): \(error)", remedy: "try again in a minute")
            }
        }
        var sealed: [String: [UInt8]] = [:]
        for (name, key) in content.state.updateKeys {
            do throws(SecretError) {
                sealed[name] = try key.secret(from: others, sealedWith: signing.keys.secrets)
            } catch {
                throw .unavailable("the key \(name): \(error)", remedy: "try again in a minute")
            }
        }
        var state = content.state
        state.handOver(to: cluster, keys: keys, updateSecrets: sealed)
        return state
    }

    private static func restoreError(_ refusal: Refusal) -> ControlError {
        let remedy =
            switch refusal {
            case .ownRecords:
                "restore into an empty cluster; pipamctl record remove removes records"
            case .ownZone: "restore into an empty cluster; pipamctl zone remove removes zones"
            case .otherKeys(let apex):
                "run pipamctl zone dnssec disable \(apex), then the same with "
                    + "--parent-removed, then restore"
            default: "nothing was changed; restore again"
            }
        return .conflict("\(refusal)", remedy: remedy)
    }

    private static func content(of text: [UInt8]) throws(ControlError) -> BackupContent {
        let octets = try BackupFile.content(of: text)
        do {
            return try BackupContent(decoding: octets)
        } catch let error as ClusterStateError where error.isOfLaterVersion {
            throw BackupFile.later(than: text)
        } catch {
            throw .invalid("the backup cannot be read: \(error)", remedy: "use another backup")
        }
    }

    /// The header of a backup file: where and when it was made, and what it holds.
    /// - Parameter isCurrent: a majority has confirmed the state.
    private func headLines(
        _ state: ReplicatedState, isCurrent: Bool
    ) -> KeyValuePairs<String, String> {
        let now = store.clock()
        let minutes = Int(clamping: (now - min(now, state.clockSeconds)) / 60)
        let age =
            isCurrent
            ? ""
            : "; no majority answered, so it is this host's state of "
                + "\(Wording.time(state.clockSeconds)), "
                + "\(Wording.count(minutes, "minute")) old"
        let noted = state.guests.values.count { !$0.guest.comment.isEmpty }
        let count = state.updateKeys.count
        let keys = count == 0 ? "" : ", \(Wording.count(count, "key")) for dynamic updates"
        let notes =
            noted == 0
            ? "" : ", the notes of \(Wording.count(noted, "guest")) with any passwords in them"
        let counts = [
            (state.zones.zones.count, "zone", ""),
            (state.zones.statics.count, "own record set", ""),
            (state.claims.count, "claim", ""), (state.zones.signed.count, "signed zone", ""),
            (state.zones.provisioned.count, "record set", " of Foreman's"),
            (state.guests.count, "guest", ""),
        ]
        let contents = counts.compactMap { count, noun, owner in
            count > 0 ? Wording.count(count, noun) + owner : nil
        }
        return [
            "Cluster": "\(state.cluster.map(\.description) ?? "")",
            "Members": state.memberList.map(\.name).joined(separator: ", "),
            "Made": "\(Wording.time(now)) on \(peers.nodeName)"
                + " by pipam \(PipamVersion.text), up to change \(state.index)\(age)",
            "Holds": (contents + ["the settings"]).joined(separator: ", ") + keys + notes,
        ]
    }
}

extension RestoreAnswer {
    /// Summarises a restored backup, with warnings about the parts that do not take effect.
    /// - Parameter settings: those in force before.
    /// - Parameter otherFile: the file whose other settings take the place of the backup's.
    /// - Parameter displaced: the backup's claims that yield to those of this cluster.
    /// - Parameter kept: this cluster's edits that stay.
    fileprivate init(
        _ backup: ReplicatedState, after settings: ClusterSettings, otherFile: String?,
        displaced: [Claim], kept: [String],
        index: UInt64, isDryRun: Bool
    ) {
        let problem = otherFile.map { path in
            ReportedProblem(
                about: "settings",
                message: """
                    \(path) has other settings than the backup; the file's settings apply again at \
                    once, or wait for pipamctl plan apply if they would remove names
                    """,
                remedy: "if the backup is right, put its settings into that file")
        }
        let lost = displaced.first.map { claim in
            ReportedProblem(
                about: "claims",
                message:
                    """
                    \(displaced.count) of the backup's claims are left out, such as \
                    \(claim.address) for \(claim.key): this cluster has given out the address or \
                    the key since
                    """,
                remedy: "check that no two hosts use one address")
        }
        self.init(
            index: index, isDryRun: isDryRun,
            cluster: "\(backup.cluster.map(\.description) ?? "")", time: backup.clockSeconds,
            members: backup.memberList.map(\.name), zones: backup.zones.statics.zones.count,
            records: backup.zones.statics.count, claims: backup.claims.count,
            signedZones: backup.zones.signed.count,
            settings: backup.settings.differences(from: settings).count,
            problems: [problem, lost].compactMap(\.self))
        guests = backup.guests.count
        if !kept.isEmpty {
            (self.kept, keptCount) = (Array(kept.prefix(Self.keptLimit)), kept.count)
        }
        provisionedRecords = backup.zones.provisioned.count
        reservations = backup.reservations.count
        settingsFile = otherFile.map { _ in backup.fileSettings.fileText }
    }
}
