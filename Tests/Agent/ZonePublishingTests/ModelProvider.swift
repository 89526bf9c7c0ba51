import ForeignZones
import Inventory
import Planning
import Records
import ZonePublishing

/// A provider in memory, with a transaction for each chunk, that fails on demand.
actor ModelProvider: Provider, ZoneObserver, ForeignChangeObserver, DisabledSetListing {
    typealias Key = RecordSetKey
    typealias Content = RecordSet

    /// What goes wrong with the next write.
    enum Fault {
        /// The write is not done.
        case before
        /// The write is done, but its answer is lost.
        case after
    }

    nonisolated let name = "powerdns"
    nonisolated let chunkLimit: ChunkLimit
    private let apexes: [DomainName]
    private(set) var entries: [RecordSetKey: FoundEntry<RecordSet>] = [:]
    private(set) var disabledSets: Set<RecordSetKey> = []
    /// The sets that it refuses, whatever their content.
    var poison: Set<RecordSetKey> = []
    /// The fault of one write, and the number of good writes before it.
    var fault: (Fault, after: Int)?
    var failure: ProviderError?
    private(set) var writes = 0
    private(set) var reads = 0
    private(set) var finished = 0
    /// The error of `finish`, if that fails.
    var finishFailure: ProviderError?
    /// A zone about which the server gives no answer, though it can be read.
    var unclear: DomainName?
    /// Zones that were added, removed or restored.
    var changed: Set<DomainName> = []
    /// Zones that somebody else has changed.
    var foreign: Set<DomainName> = []
    /// The same, while the next zone is read.
    var foreignWhileRead: Set<DomainName> = []

    init(_ apexes: [DomainName], chunkSteps: Int = 100) {
        self.apexes = apexes
        chunkLimit = ChunkLimit(steps: chunkSteps, octets: 1 << 20)
    }

    func set(_ change: @Sendable (isolated ModelProvider) -> Void) { change(self) }

    func put(_ set: RecordSet, _ ownership: Ownership = .unmarked) {
        entries[set.key] = FoundEntry(set, ownership)
    }

    /// Adds somebody else's set whose records are all disabled.
    func putDisabled(_ key: RecordSetKey) {
        entries[key] = FoundEntry(nil, .unmarked)
        disabledSets.insert(key)
    }

    func remove(_ key: RecordSetKey) { entries[key] = nil }

    nonisolated func octets(of step: Plan<RecordSetKey, RecordSet>.Step) -> Int { 100 }

    func survey(
        _ keys: some Sequence<RecordSetKey> & Sendable
    ) async throws(ProviderError) -> Survey<RecordSetKey> {
        if let failure { throw failure }
        var survey = Survey<RecordSetKey>()
        survey.server = "Model 1"
        for apex in apexes { survey.zones["\(apex)"] = .init() }
        if let unclear {
            survey.zones["\(unclear)"] = nil
            survey.doubtful["\(unclear)"] = ProviderError("no answer about it", remedy: "")
        }
        for key in keys where unclear.map({ !key.owner.isAtOrBelow($0) }) ?? true {
            let home = apexes.filter { key.owner.isAtOrBelow($0) }
                .max { $0.wire.count < $1.wire.count }
            if let home {
                survey.destinations[key] = "\(home)"
            } else {
                survey.withoutZone[key] = "no zone for it; make one"
            }
        }
        return survey
    }

    func read(
        _ zone: String, places: Set<DomainName>?
    ) async throws(ProviderError) -> Reading<RecordSetKey, RecordSet> {
        reads += 1
        foreign.formUnion(foreignWhileRead)
        foreignWhileRead = []
        return Reading(
            entries.filter { key, _ in
                apexes.contains { "\($0)" == zone && key.owner.isAtOrBelow($0) }
                    && places?.contains(key.owner) ?? true
            })
    }

    func apply(
        _ chunk: [Plan<RecordSetKey, RecordSet>.Group], to zone: String, stamp: FencingStamp
    ) async throws(ProviderError) -> ChunkOutcome<RecordSetKey> {
        writes += 1
        let fault = nextFault()
        let lost = ProviderError(.transient, reason: "no answer", remedy: "wait")
        if case .before = fault { throw lost }
        var outcome = ChunkOutcome<RecordSetKey>()
        for step in chunk.flatMap(\.steps) {
            if poison.contains(step.key) {
                outcome.refused[step.key] = "it is poison"
                continue
            }
            switch step {
            case .create(let key, let set), .change(let key, _, let set), .adopt(let key, let set):
                entries[key] = FoundEntry(set, .ours(isIntact: true))
            case .remove(let key, _): entries[key] = nil
            }
            outcome.done.append(step.key)
        }
        if case .after = fault { throw lost }
        return outcome
    }

    private func nextFault() -> Fault? {
        guard let (kind, left) = fault else { return nil }
        fault = left > 0 ? (kind, left - 1) : nil
        return left > 0 ? nil : kind
    }

    func finish(_ zone: String) async throws(ProviderError) {
        if let finishFailure { throw finishFailure }
        finished += 1
    }

    func drainChangedZones() -> Set<DomainName> {
        defer { changed = [] }
        return changed
    }

    func drainForeignChanges() -> Set<DomainName> {
        defer { foreign = [] }
        return foreign
    }
}
