import ClusterState
package import Inventory
package import Nameserver
import Records
package import StateStorage
import Synchronization
import Threads
import Zones

/// Keeps transfers from replacing a copy that this cluster did not make, as they would after the
/// only host was installed anew. It asks the secondaries of the settings for their copies, and
/// `SecondaryCopyPolicy` judges what they show.
///
/// They are asked in advance, so that the owner hears of a foreign copy early. Silence decides
/// nothing: a secondary without a finding is asked again when it comes for a transfer.
package final class CopyGuard: CopyJudge {
    typealias Answers = [DomainName: [Endpoint: SecondaryCopies.Answer]]
    /// Asks secondaries about zones, from the endpoints of our name server.
    typealias Poll = @Sendable ([DomainName: [Endpoint]], [Endpoint]) async -> Answers

    /// How long a secondary may take to answer.
    private static let timeout = Duration.seconds(2)
    /// The pauses before silent secondaries are asked again, and findings are proposed again.
    private static let pauses = Duration.seconds(5)...Duration.seconds(300)

    private let stateStore: StateStore
    private let store: ZoneStore
    private let poll: Poll
    private let settings = Mutex(NameserverSettings(endpoints: []))
    /// The findings and first transfers that the state does not have yet. They count here, also
    /// without a majority.
    private let unrecorded = Mutex<[DomainName: ZoneLineage]>([:])
    private let recording = Signal()
    private let asking = Signal()

    package convenience init(stateStore: StateStore, store: ZoneStore) {
        self.init(stateStore: stateStore, store: store) {
            await SecondaryCopies.ask($0, from: $1, within: Self.timeout)
        }
    }

    init(stateStore: StateStore, store: ZoneStore, poll: @escaping Poll) {
        self.poll = poll
        self.stateStore = stateStore
        self.store = store
    }

    /// Judges all transfers from now on. Call it before the name server starts with `settings`.
    package func begin(_ settings: NameserverSettings) {
        self.settings.withLock { $0 = settings }
        store.judge = self
    }

    /// Has the guard look at the zones again. Call it when commands were applied.
    package func wake() {
        guard hasSecondaries else { return }
        recording.send()
        asking.send()
    }

    /// Asks secondaries in advance and records the findings, until the task is cancelled.
    package func run() async {
        // Cancelled when this scope is left.
        async let _ = keepAsking()
        while !Task.isCancelled {
            if hasSecondaries {
                store.hold(await allRules().mapValues { Set($0.held.keys) }.filter { !$1.isEmpty })
            }
            let isDone = await proposeFindings()
            await recording.wait(
                until: .now + (isDone ? Self.pauses.upperBound : Self.pauses.lowerBound))
        }
    }

    private var hasSecondaries: Bool { settings.withLock { !$0.transfer.secondaries.isEmpty } }

    private var listed: Set<String> {
        settings.withLock { Set($0.transfer.secondaries.map { "\($0.endpoint)" }) }
    }

    // MARK: At a transfer

    /// Asks the secondaries that a request may be from, unless enough is known of them.
    package func admits(_ request: CopyRequest) async -> Bool {
        let rules = await rules(of: request.zone)
        guard await admits(request, by: rules) else { return false }
        if rules.lineage.transferred == nil, rules.lineage.first != nil {
            unrecorded.withLock { $0[request.zone, default: .init()].transferred = rules.serial }
            recording.send()
        }
        return true
    }

    private func admits(_ request: CopyRequest, by known: SecondaryCopyPolicy) async -> Bool {
        var rules = known
        let senders = request.secondaries.map { "\($0)" }
        if let serial = request.serial, rules.mayHaveServed(serial) {
            if senders.count == 1 { record([senders[0]: .ours], of: request.zone, beyond: rules) }
            return true
        }
        if !senders.isEmpty, senders.allSatisfy(rules.allowsTransfer) { return true }
        guard !rules.awaitsSignatures, await !isHeldBelowLevelNine(request.zone) else {
            return false
        }
        guard !senders.isEmpty else {
            return rules.allowsTransferToUnlisted(having: request.serial, beside: listed)
        }
        let closed = request.secondaries.filter { !rules.allowsTransfer(to: "\($0)") }
        let answers = await ask([request.zone: closed])[request.zone] ?? [:]
        rules = await self.rules(of: request.zone)
        let found = rules.findings(at: request, of: closed, answers)
        record(found, of: request.zone, beyond: rules)
        rules.record(ZoneLineage(findings: found))
        return !rules.awaitsSignatures && senders.allSatisfy { rules.held[$0] == nil }
    }

    /// Has the state remember it, so that a restore does not take the copy for one of our keys.
    package func secondary(_ endpoint: Endpoint, signs zone: DomainName) {
        unrecorded.withLock { reports in
            guard reports[zone]?.findings["\(endpoint)"] == nil else { return }
            reports[zone, default: .init()].findings["\(endpoint)"] = .signsItself
        }
        recording.send()
    }

    private func isHeldBelowLevelNine(_ zone: DomainName) async -> Bool {
        await stateStore.read { $0.transferVerdicts.held(among: $0.zones)[zone] != nil }
    }

    // MARK: In advance

    private func keepAsking() async {
        var asked: Set<DomainName> = []
        var pause = Self.pauses.lowerBound
        var due = ContinuousClock.now + pause
        while !Task.isCancelled, hasSecondaries {
            let open = await unanswered()
            if .now >= due {
                pause = min(pause * 2, Self.pauses.upperBound)
                (asked, due) = ([], .now + pause)
            }
            asked.formIntersection(open.keys)
            let next = open.keys.filter { !asked.contains($0) }.sorted()
                .prefix(SecondaryCopies.zoneLimit)
            asked.formUnion(next)
            await survey(next.reduce(into: [:]) { $0[$1] = open[$1] })
            if asked.count == open.count { await asking.wait(until: due) }
        }
    }

    /// The secondaries of which nothing is known, by zone.
    private func unanswered() async -> [DomainName: [Endpoint]] {
        let secondaries = settings.withLock(\.transfer.secondaries)
        return await allRules().reduce(into: [:]) { open, entry in
            let (zone, rules) = entry
            let unknown = secondaries.filter { secondary in
                let name = "\(secondary.endpoint)"
                return (secondary.zones.isEmpty || secondary.zones.contains(zone))
                    && !rules.allowsTransfer(to: name)
                    && rules.held[name] ?? .signedAtUnknownSerial == .signedAtUnknownSerial
            }
            if !unknown.isEmpty, !rules.awaitsSignatures { open[zone] = unknown.map(\.endpoint) }
        }
    }

    /// Only a copy counts here: a server that is still loading its zones says that it has none.
    private func survey(_ wanted: [DomainName: [Endpoint]]) async {
        for (zone, answers) in await ask(wanted) {
            let rules = await rules(of: zone)
            guard !rules.awaitsSignatures else { continue }
            for case (let secondary, .copy(let copy)) in answers {
                let finding = rules.finding(copy)
                guard finding == .ours || !rules.mayBeInlineSigned(copy) else { continue }
                record(["\(secondary)": finding], of: zone, beyond: rules)
            }
        }
    }

    private func ask(_ wanted: [DomainName: [Endpoint]]) async -> Answers {
        await poll(wanted, settings.withLock(\.endpoints))
    }

    // MARK: Findings

    private func rules(of zone: DomainName) async -> SecondaryCopyPolicy {
        await stateStore.read { rules(of: zone, in: $0) }
    }

    private func allRules() async -> [DomainName: SecondaryCopyPolicy] {
        await stateStore.read { state in
            state.zones.zones.mapValues { rules(of: $0.apex, in: state) }
        }
    }

    /// In the store's turn, so that a finding is either still here or already in the state.
    private func rules(of zone: DomainName, in state: ReplicatedState) -> SecondaryCopyPolicy {
        var rules = SecondaryCopyPolicy(of: zone, among: state.zones, state.transferVerdicts)
        if let report = unrecorded.withLock({ $0[zone] }) { rules.record(report) }
        return rules
    }

    /// Keeps the findings about secondaries that `rules` do not admit yet.
    private func record(
        _ found: [String: ZoneLineage.Finding], of zone: DomainName,
        beyond rules: SecondaryCopyPolicy
    ) {
        let new = found.filter { !rules.allowsTransfer(to: $0.key) }
        guard !new.isEmpty else { return }
        unrecorded.withLock { $0[zone, default: .init()].findings.merge(new) { $1 } }
        recording.send()
    }

    /// Proposes the findings that change the state. Returns whether none is left.
    private func proposeFindings() async -> Bool {
        let findings = unrecorded.withLock { $0 }
        guard !findings.isEmpty else { return true }
        let (isKnown, lineages) = await stateStore.read { state in
            let news = findings.filter { zone, _ in
                state.zones.zones[zone] != nil
                    && rules(of: zone, in: state).lineage != state.transferVerdicts.lineages[zone]
            }
            return (state.rules.knowsOwnCopies, news)
        }
        guard isKnown else { return true }
        do {
            if !lineages.isEmpty {
                try await stateStore.propose(
                    [.settleTransfers(TransferVerdicts(lineages: lineages), isApproval: false)],
                    atSeconds: WallClock.nowSeconds())
            }
        } catch {
            // The state store reports a failure that lasts.
            return false
        }
        unrecorded.withLock { $0 = $0.filter { findings[$0.key] != $0.value } }
        return true
    }
}

extension SecondaryCopyPolicy {
    /// What secondaries show by their answers, and by a request that may be from one of them. An
    /// AXFR shows nothing: it may be from anybody with that address or key.
    fileprivate func findings(
        at request: CopyRequest, of secondaries: [Endpoint],
        _ answers: [Endpoint: SecondaryCopies.Answer]
    ) -> [String: ZoneLineage.Finding] {
        let isSole = request.secondaries.count == 1
        let isExplained = answers.values.contains {
            if case .copy(let copy) = $0 { copy.serial == request.serial } else { false }
        }
        var found: [String: ZoneLineage.Finding] = [:]
        for secondary in secondaries {
            let name = "\(secondary)"
            switch (answers[secondary], request.serial) {
            case (.copy(var copy), let serial):
                // One that signs by itself serves other serials than it has got.
                if isSole, let serial { copy.serial = serial }
                let isUndecided = !(isSole && serial != nil) && mayBeInlineSigned(copy)
                if finding(copy) == .ours || !isUndecided { found[name] = finding(copy) }
            case (.nothing, let serial) where serial == nil || !isSole:
                found[name] = .ours
            case (_, let serial?) where !isExplained:
                let copy = ShownCopy(serial: serial, isSigned: held[name]?.isSigned ?? false)
                if isSole || finding(copy) != .ours { found[name] = finding(copy) }
            default: break
            }
        }
        return found
    }
}
