import ClusterState
import Inventory
package import Nameserver
package import StateStorage
import Synchronization
import Threads
import Zones

/// Keeps an unsigned zone from replacing a secondary's signed copy, as it would after the only host
/// was installed anew. Secondaries get an unsigned zone only after they were asked for its keys;
/// `TransferVerdicts` has the outcome.
package final class SignedCopyGuard: Sendable {
    /// How long a secondary may take to answer.
    private static let timeout = Duration.seconds(5)
    /// The longest sleep. Every change of the state ends it.
    private static let longestWait = Duration.seconds(3_600)

    private let stateStore: StateStore
    private let store: ZoneStore
    private let hasSecondaries: Bool
    /// Verdicts that the state does not have yet. They count here, also without a majority.
    private let unrecorded = Mutex<[DomainName: TransferVerdicts.Verdict]>([:])
    private let offering = Signal()
    private let asking = Signal()

    /// Creates the guard. `hasSecondaries` is about this host's configuration.
    package init(
        stateStore: StateStore, store: ZoneStore, hasSecondaries: Bool
    ) {
        self.stateStore = stateStore
        self.store = store
        self.hasSecondaries = hasSecondaries
    }

    /// Has the guard look at the zones again. Call it when commands were applied.
    package func wake() {
        offering.send()
        asking.send()
    }

    /// Tells the name server which zones secondaries may copy. Call it before that starts.
    package func updateOffer() async {
        // In the store's turn, so that an earlier offer cannot replace a later one.
        await stateStore.read { store.offer(offer(in: $0)) }
    }

    /// Keeps the offer up to date until the task is cancelled. `settings` are the name server's.
    package func run(_ settings: NameserverSettings) async {
        // Asking takes seconds, during which other zones are still offered or withheld at once.
        async let _ = keepAsking(settings)
        while !Task.isCancelled {
            await updateOffer()
            await offering.wait(until: .now + Self.longestWait)
        }
    }

    private func offer(in state: ReplicatedState) -> TransferOffer {
        guard state.rules.guardsSignedCopies else { return .all(except: []) }
        var held = Set(state.transferVerdicts.held(among: state.zones).keys)
        let own = unrecorded.withLock { $0 }
        held.formUnion(undecided(in: state).filter { own[$0] != .allowed })
        // A catalog without the lost cluster's zones would have secondaries delete them.
        if !held.isEmpty, let catalog = state.zones.catalog { held.insert(catalog) }
        return hasSecondaries
            ? .only(Set(state.zones.zones.keys).subtracting(held)) : .all(except: held)
    }

    /// The unsigned zones without a verdict, if there is a secondary to ask.
    private func undecided(in state: ReplicatedState) -> [DomainName] {
        guard hasSecondaries, state.rules.guardsSignedCopies else { return [] }
        return state.zones.zones.keys.filter {
            state.transferVerdicts.byZone[$0] == nil && !state.zones.isServedSigned($0)
        }
    }

    private func keepAsking(_ settings: NameserverSettings) async {
        while !Task.isCancelled, hasSecondaries {
            let zones = await stateStore.read { undecided(in: $0) }
            await decide(Array(zones.sorted().prefix(SignedCopies.zoneLimit)), settings)
            await asking.wait(until: .now + (zones.isEmpty ? Self.longestWait : Self.timeout))
        }
    }

    /// Asks the secondaries about these zones, unless that was done, and proposes the verdicts.
    private func decide(_ zones: [DomainName], _ settings: NameserverSettings) async {
        var verdicts = unrecorded.withLock { $0 }.filter { zones.contains($0.key) }
        let new = zones.filter { verdicts[$0] == nil }
        let catalog = await stateStore.read(\.zones.catalog)
        let copies = await SignedCopies.find(
            of: new, catalog: catalog, settings, within: Self.timeout)
        // The questions were broken off, so silence means nothing.
        guard !Task.isCancelled else { return }
        for apex in new {
            verdicts[apex] = copies[apex].map { .held(secondary: "\($0)") } ?? .allowed
        }
        unrecorded.withLock { [verdicts] in $0 = verdicts }
        guard !verdicts.isEmpty else { return }
        offering.send()
        // The state store reports a failure that lasts, and the next round tries again.
        try? await stateStore.propose(
            [.settleTransfers(TransferVerdicts(verdicts), isApproval: false)],
            atSeconds: WallClock.nowSeconds())
    }
}
