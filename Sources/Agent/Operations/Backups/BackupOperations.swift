import ClusterMembership
import ClusterState
import ConfigurationFiles
import Control
import ControlServing
import Inventory
import Monitor
import NodeEnrolment
import StateStorage
import TerminalText
import ZonePublishing
import Zones

/// Makes backups of the replicated state, with this host's settings.
struct BackupOperations: Sendable {
    let store: ControlStore
    let peers: Peers
    let files: SettingsProposer?
    let signing: SigningServices
    let watch: BackupWatch?

    var routes: [Route] {
        [Route(BackupAPI.backup, backup, type: "text/plain"), Route(BackupAPI.report, report)]
    }

    func backup(_ request: BackupRequest) async throws(ControlError) -> String {
        let isCurrent = (try? await store.catchUp()) != nil
        let reader = try request.recipient.map(Self.publicKey)
        var state = await store.state
        if files?.loaded.configuration.sendsNotes != true { state.removeGuestNotes() }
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
        let settings = try settings(for: state)
        do {
            return try BackupFile.text(
                try BackupContent.encode(state, secrets: secrets, settings: settings),
                lines: headLines(state, isCurrent: isCurrent),
                reader: reader, holdsKeys: !needed.isEmpty, hasSettings: settings != nil)
        } catch {
            throw .unavailable(
                "the backup cannot be made: \(error)",
                remedy: "see the agent's log: journalctl -u pipam")
        }
    }

    func report() async -> BackupStatus {
        await watch?.backupSaved()
        return await watch?.status ?? BackupStatus(newestAt: nil, isDaily: nil)
    }

    private static func publicKey(_ text: String) throws(ControlError) -> [UInt8] {
        guard let key = BackupKey.publicKey(text) else {
            throw .invalid(
                "the recipient is not a public key for backups",
                remedy: "create one with openssl pkey -in KEY -pubout, where KEY is an X25519 "
                    + "private key")
        }
        return key
    }

    /// This host's settings, encoded; `nil` while a member could not read such a backup.
    private func settings(for state: ReplicatedState) throws(ControlError) -> [UInt8]? {
        guard state.rules.tracksRestores, let files else { return nil }
        var saved = SavedSettings(files.loaded)
        if saved.isTOML, !state.fileSettings.differences(from: files.settings).isEmpty {
            let lines = state.fileSettings.fileText.split(separator: "\n")
            saved.text +=
                "\n# When the backup was made, the cluster had these settings in force instead:\n"
                + lines.map { "# \($0)\n" }.joined()
        }
        return try JSONText.encode(saved)
    }

    /// What a backup of this state holds, in words.
    static func description(of state: ReplicatedState) -> String {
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
        return (contents + ["the settings"]).joined(separator: ", ") + keys + notes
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
        return [
            "Cluster": "\(state.cluster.map(\.description) ?? "")",
            "Member": peers.cluster.map { "\($0.identity.node)" } ?? "",
            "Members": state.memberList.map(\.name).joined(separator: ", "),
            "Made": "\(Wording.time(now)) on \(peers.nodeName)"
                + " by pipam \(PipamVersion.text), up to change \(state.index)\(age)",
            "Holds": Self.description(of: state),
        ]
    }
}
