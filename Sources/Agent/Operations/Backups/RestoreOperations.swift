import ClusterMembership
import ClusterState
import Control
import ControlServing
import Inventory
import Monitor
import StateStorage
import TerminalText
import ZonePublishing
import Zones

/// Restores the replicated state from a backup.
struct RestoreOperations: Sendable {
    /// The most claims that the refusal of a restore names.
    private static let shownClaims = 10

    let store: ControlStore
    let peers: Peers
    let files: SettingsProposer?
    let signing: SigningServices
    let awaitRestore: @Sendable () async -> Void

    var routes: [Route] { [Route(BackupAPI.restore, restore)] }

    func restore(_ request: RestoreRequest) async throws(ControlError) -> RestoreAnswer {
        try await store.requireHome(to: "restore a backup")
        try await store.catchUp()
        let content = try BackupFile.content(of: request.text)
        let backup = content.state
        try await store.awaitUpgrade()
        let (cluster, refusal, settings, members) = await store.read { state in
            (
                state.cluster, state.refusal(ofRestoring: backup), state.settings,
                state.members(at: state.sites.home).count
            )
        }
        guard let cluster else {
            throw .unavailable("there is no cluster yet", remedy: "try again")
        }
        if let refusal { throw Self.restoreError(refusal) }
        try await requireConfirmedClaimsStay(of: backup)
        let displaced = await store.read { $0.claimsDisplaced(in: backup) }
        let kept = await store.state.editsKept(whenRestoring: backup)
        let offer = try files.map { files throws(ControlError) in
            try SettingsOffer(content, to: files, among: members)
        }
        let index =
            request.dryRun ? await store.read(\.index) : try await submit(content, to: cluster)
        var answer = RestoreAnswer(
            backup, after: settings, index: index, isDryRun: request.dryRun,
            problems: (offer?.problems ?? [])
                + [ReportedProblem(displaced: displaced)].compactMap(\.self))
        if !kept.isEmpty {
            answer.kept = Array(kept.prefix(RestoreAnswer.keptLimit))
            answer.keptCount = kept.count
        }
        offer?.add(to: &answer)
        return answer
    }

    /// Makes the cluster continue from the backup, and returns the index of that change.
    private func submit(_ content: BackupContent, to cluster: ClusterID) async throws(ControlError)
        -> UInt64
    {
        if !content.secrets.isEmpty { try await peers.awaitSecret(in: signing.keys.secrets) }
        let handed = try handedOver(content, to: cluster, present: await store.state)
        var index: UInt64 = 0
        for command in handed.restoringCommands(as: .random(in: 1 ... .max)) {
            let receipt = try await store.submit(command)
            if let refusal = receipt.outcomes.first?.refusal { throw Self.restoreError(refusal) }
            index = receipt.index
        }
        await awaitRestore()
        return index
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
    private func handedOver(
        _ content: BackupContent, to cluster: ClusterID, present: ReplicatedState
    ) throws(ControlError) -> ReplicatedState {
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
        state.dropKeys(removedIn: present)
        state.prepareRestore(into: cluster, keys: keys, updateSecrets: sealed)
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
}

extension RestoreAnswer {
    /// Summarises a backup.
    /// - Parameter settings: those in force before.
    fileprivate init(
        _ backup: ReplicatedState, after settings: ClusterSettings, index: UInt64, isDryRun: Bool,
        problems: [ReportedProblem]
    ) {
        self.init(
            index: index, isDryRun: isDryRun,
            cluster: "\(backup.cluster.map(\.description) ?? "")", time: backup.clockSeconds,
            members: backup.memberList.map(\.name), zones: backup.zones.statics.zones.count,
            records: backup.zones.statics.count, claims: backup.claims.count,
            signedZones: backup.zones.signed.count,
            settings: backup.settings.differences(from: settings).count, problems: problems)
        guests = backup.guests.count
        provisionedRecords = backup.zones.provisioned.count
        reservations = backup.reservations.count
        holds = BackupOperations.description(of: backup)
    }
}

extension ReportedProblem {
    /// The warning about a backup's claims that yield to those of this cluster; `nil` for none.
    fileprivate init?(displaced: [Claim]) {
        guard let claim = displaced.first else { return nil }
        self.init(
            about: "claims",
            message: """
                \(displaced.count) of the backup's claims are left out, such as \(claim.address) \
                for \(claim.key): this cluster has given out the address or the key since
                """,
            remedy: "check that no two hosts use one address")
    }
}
