import AgentStatus
import ClusterMembership
import ClusterState
import ConfigurationFiles
import Control
import GuardedFiles
import Inventory
import Logging
import Monitor
import NodeEnrolment
import Problems
import Records
import StateStorage
import TerminalText
import Threads
import Zones

/// Makes a backup of each state that was put aside. After a merge into a Proxmox cluster it also
/// lists the records that people had added there. A notice names the list until it is removed. The
/// copies that such a state gave to secondaries count as the present cluster's.
struct FormerRecords {
    private static let listName = "records.txt"
    /// The time between two checks whether the lists are still there.
    private static let interval = Duration.seconds(5)

    let dataDirectory: String
    let stateStore: StateStore
    let parts: PartStatus
    let logger: Logger

    func run() async {
        let root = "\(dataDirectory)/\(FormerCluster.folder)"
        let folders = (FolderListing.names(in: root) ?? []).map { "\(root)/\($0)" }
        var notices: [(path: String, problem: Problem)] = []
        var continuations: [[Command.Body]] = []
        for folder in folders where !FileContent.exists("\(folder)/\(FormerCluster.backupName)") {
            do {
                guard let state = try await save(folder) else { continue }
                continuations.append(Self.continuation(of: state))
            } catch {
                logger.warning("cannot make a backup of the former cluster: \(error)")
                // `pipam reset` is also the remedy for a log that cannot be read.
                guard !FileContent.exists("\(folder)/\(FormerCluster.resetMarkerName)") else {
                    continue
                }
                notices.append((folder, .formerStateNotSaved(in: folder, reason: "\(error)")))
            }
        }
        notices += folders.compactMap(Self.notice)
        parts.set(notices.map(\.problem), of: .formerCluster)
        let proposals = continuations
        async let continued: Void = continueCopies(by: proposals)
        while !Task.isCancelled, !notices.isEmpty {
            await Task.pause(untilBeat: Self.interval)
            notices.removeAll { !FileContent.exists($0.path) }
            parts.set(notices.map(\.problem), of: .formerCluster)
        }
        await continued
    }

    /// The commands with which the zones replace the copies that a former state has made.
    private static func continuation(of former: ReplicatedState) -> [Command.Body] {
        let lineages = former.transferVerdicts.continuation(of: former.zones, at: former.level)
        return [
            .restoreState(Restoration(serials: former.zones.zones.mapValues(\.serial))),
            .settleTransfers(lineages, isApproval: false),
        ]
    }

    /// Proposes these once the cluster can follow them. If the agent ends before, those copies
    /// wait for an approval.
    private func continueCopies(by proposals: [[Command.Body]]) async {
        var rest = proposals
        while !Task.isCancelled, let commands = rest.last {
            if await stateStore.wait(within: Self.interval, until: { $0.rules.knowsOwnCopies }),
                (try? await stateStore.propose(commands, atSeconds: WallClock.nowSeconds())) != nil
            {
                rest.removeLast()
            } else {
                await Task.pause(for: .seconds(1))
            }
        }
    }

    /// Writes the record list and a backup of the former cluster in `folder`. The backup comes
    /// last, since its presence marks the folder as done.
    private func save(_ folder: String) async throws -> ReplicatedState? {
        guard let former = try await FormerState.read(in: folder, logger: .silent) else {
            return nil
        }
        let directory = try DataDirectory.open(folder)
        let lines = former.state.zones.statics.sets.sorted { $0.key < $1.key }.flatMap { set in
            let start = "\(set.key.owner) \(set.ttlSeconds) IN \(set.key.type)"
            return set.presentations.map { "\(start) \($0)\n" }
        }
        // `pipam reset` or `pipamctl site` has said what becomes of the state.
        let marker = try? FileContent(
            path: "\(folder)/\(FormerCluster.resetMarkerName)", maximumOctets: 64)
        let isReset = marker != nil
        let cause =
            marker?.octets == Array(ResetJournal.Cause.site.rawValue.utf8)
            ? "this site joined or left"
            : isReset ? "pipam reset" : "this host joined a Proxmox cluster"
        if !lines.isEmpty, !isReset {
            try directory.replace(Self.listName, with: Array(lines.joined().utf8))
        }
        let text = try BackupFile.text(
            try BackupContent.encode(former.state, secrets: former.secrets),
            lines: [
                "Cluster": former.state.cluster?.description ?? "",
                "Made": "\(Wording.time(WallClock.nowSeconds())) by pipam \(PipamVersion.text), "
                    + "of the state before \(cause)",
            ], reader: nil, holdsKeys: !former.state.zones.signed.isEmpty)
        try directory.replace(FormerCluster.backupName, with: Array(text.utf8))
        logger.notice("made a backup of the former cluster", metadata: ["folder": "\(folder)"])
        return former.state
    }

    private static func notice(_ folder: String) -> (path: String, problem: Problem)? {
        let path = "\(folder)/\(listName)"
        guard let file = try? FileContent(path: path, maximumOctets: 1 << 28) else { return nil }
        let lines = file.octets.split(separator: UInt8(ascii: "\n"))
        let names = lines.prefix(3).map {
            String(decoding: $0.prefix { $0 != UInt8(ascii: " ") }, as: UTF8.self)
        }
        return (path, .recordsLeftBehind(count: lines.count, examples: names, path: path))
    }
}
