import ClusterMembership
import ClusterState
import Control
import ControlServing
import Inventory
import Monitor
import NodeEnrolment
import StateStorage
import Threads
import Zones

/// Reads the history: who changed what, and when.
struct HistoryOperations: Sendable {
    /// How long a request that waits for the next change may take.
    private static let timeout = Duration.seconds(20)
    /// How long another member may take to answer.
    private static let memberTimeout = Duration.seconds(5)

    let store: ControlStore
    let peers: Peers
    let cluster: ClusterRuntime?
    let files: SettingsProposer?

    var routes: [Route] { [Route(HistoryAPI.list, list)] }

    func list(_ query: HistoryQuery) async throws(ControlError) -> HistoryAnswer {
        guard let log = cluster?.history, log.segments != nil else {
            throw .unavailable(
                "this host has no history yet",
                remedy: "try again once it has joined a pipam cluster; pipamctl status says "
                    + "what it waits for")
        }
        var query = query
        // A bare VMID is of this host's site, also for the other members that are asked.
        if let vmid = query.about.flatMap({ VMID($0, usual: store.site) }), vmid.site != .lone {
            query.about = "\(vmid)"
        }
        let ends = ContinuousClock.now + Self.timeout
        while true {
            let answer = try await ownHistory(query, log)
            let mayWait = query.waits && !ControlForwarding.isUnderWay && !Task.isCancelled
            guard answer.items.isEmpty, mayWait, ContinuousClock.now < ends else {
                guard !query.isOwn, !ControlForwarding.isUnderWay else { return answer }
                var whole = await completed(answer, query)
                if let address = query.about.flatMap({ IPAddress($0) }) {
                    whole.holders = await holders(of: address)
                }
                let listed = Set(whole.items.map(\.index))
                let undoable = await store.read { state in
                    state.revisions.filter(\.isUndoableByCaller).compactMap(\.index).filter(
                        listed.contains)
                }
                whole.undoable = undoable.isEmpty ? nil : undoable
                return whole
            }
            await log.wait(until: ends, beyond: answer.index)
        }
    }

    /// Who has an address now. Not every use began with a change, such as that of a gateway.
    private func holders(of address: IPAddress) async -> [AddressRow] {
        await store.read { state in
            let used = state.usedAddresses { $0.address == address }
            let conflicts = AddressConflicts(in: state, files: files, atSeconds: store.clock())
            return (used.isEmpty ? [ScopedAddress(address)] : used).map {
                AddressRow($0, among: conflicts)
            }
        }
    }

    private func ownHistory(
        _ query: HistoryQuery, _ log: HistoryLog
    ) async throws(ControlError) -> HistoryAnswer {
        // First, so that the files have everything up to this index.
        let seen = log.seen
        // Whoever follows the history gets only what stays in it.
        let unwritten = query.waits ? [] : log.unwritten
        let segments = log.segments ?? []
        let subject = await store.read { state in query.about.map { HistorySubject($0, in: state) }
        }
        var reader = HistoryReader(segments: segments, query: query, subject: subject)
        reader.unwritten = unwritten
        do throws(OwnThreadError) {
            // Many files on a slow disk would block Swift's few threads.
            let found = try await OwnThread.run("pipam-read") { [reader] in reader.read() }
            var answer = HistoryAnswer(
                index: seen, items: found.items, isCut: found.isCut,
                begins: segments.first.flatMap { $0.after == 0 ? nil : $0.time }, gaps: found.gaps)
            answer.unlisted = found.unlisted.isEmpty ? nil : found.unlisted
            return answer
        } catch {
            throw .unavailable("the history cannot be read: \(error.reason)", remedy: "try again")
        }
    }

    /// Asks other members for the parts of the requested period that this one has no history of.
    private func completed(_ own: HistoryAnswer, _ query: HistoryQuery) async -> HistoryAnswer {
        guard let cluster, !own.isComplete(for: query), query.after == nil else { return own }
        var answer = own
        var request = query
        request.isOwn = true
        request.waits = false
        let call = HistoryAPI.list(request)
        for member in await others(cluster) where !answer.isComplete(for: query) {
            // Another member may have it. If none has, the answer lists the gap.
            guard let theirs = try? await peers.ask(member, call, within: Self.memberTimeout)
            else { continue }
            answer.add(theirs, from: member.name)
        }
        return answer
    }

    private func others(_ cluster: ClusterRuntime) async -> [Member] {
        let own = cluster.identity.node
        // The members that joined first have the longest history.
        return await store.read { state in
            state.memberList.filter { $0.node != own && $0.successor == nil }
        }.sorted { $0.joinedAtSeconds < $1.joinedAtSeconds }
    }
}

extension HistorySubject {
    /// A short name stands for its guest or entry. A whole one has a history of its own, whoever
    /// has it now.
    fileprivate init(_ text: String, in state: ReplicatedState) {
        let name = TypedName(text)
        let isZone = DomainName(text).map { state.zones.zones[$0] != nil } ?? false
        let isShort = VMID(text) == nil && !text.contains(".") && !isZone
        let guests = name.guests(in: state).filter {
            isShort || state.guests[$0]?.guest.name?.lowercased() == text.lowercased()
        }
        let entries = isShort && guests.isEmpty ? name.entries(in: state) : []
        let whole = entries.compactMap(\.name).filter(name.matches).min()
        self.init(
            text, guests: guests.map(\.vmid), whole: whole?.description, home: state.sites.first)
    }
}

extension HistoryAnswer {
    /// Whether the answer covers the query, so that other members could add nothing.
    fileprivate func isComplete(for query: HistoryQuery) -> Bool {
        let reachesBack = begins.map { (query.since ?? 0) >= $0 } ?? true
        return gaps.isEmpty && (reachesBack || isCut)
    }

    /// Merges in the history items that only another host has.
    fileprivate mutating func add(_ others: HistoryAnswer, from host: String) {
        hosts.append(host)
        let known = Set(items.map(\.index))
        items = (items + others.items.filter { !known.contains($0.index) })
            .sorted { $0.index < $1.index }
        gaps = gaps.filter { gap in
            others.gaps.contains { $0.after < gap.until && gap.after < $0.until }
                || others.begins.map { $0 > gap.time } ?? false
        }
        if let mine = begins, others.begins.map({ $0 < mine }) ?? true { begins = others.begins }
        isCut = isCut || others.isCut
    }
}
