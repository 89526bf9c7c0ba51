package import DNSWire
package import Inventory
package import Zones
import Synchronization

/// Holds the zones that a name server answers from. Any thread may publish changes. Workers read a
/// generation counter without locking, and load a new snapshot when it has changed.
package final class ZoneStore: Sendable {
    /// The writer's state, from which the next snapshot is built.
    private struct Contents {
        var table: ZoneTable
        var privateZones: PrivateZones
        var cookies: CookieSecrets
    }

    private let contents: Mutex<Contents>
    private let published: Mutex<TableSnapshot>
    private let generation = Atomic<UInt64>(0)
    private let isOutdated = Atomic(false)
    private let journals = Mutex<[DomainName: ZoneJournal]>([:])
    private let announcer = Mutex(Announcer())
    private let copyJudge = Mutex<(any CopyJudge)?>(nil)
    /// The dynamic updates of these zones, and the keys that may send them.
    package let updates = UpdateQueue()

    /// Creates an empty store with a random hash key, so that nobody can choose names that collide.
    /// The cookie secrets are random too, until `use` sets the cluster's.
    ///
    /// With `holdsPrivateZones`, private reverse space that no zone covers is answered for (RFC
    /// 6303).
    package convenience init(holdsPrivateZones: Bool = false) {
        self.init(hashKey: Self.randomKey(), holdsPrivateZones: holdsPrivateZones)
    }

    /// Creates an empty store with a given hash key, so that tests can be deterministic.
    init(hashKey: SipHashKey, holdsPrivateZones: Bool = false) {
        var empty = ZoneTable(hashKey: hashKey)
        let cookies = CookieSecrets(current: Self.randomKey())
        published = Mutex(TableSnapshot(&empty, cookies: cookies))
        contents = Mutex(
            Contents(
                table: empty, privateZones: PrivateZones(isOn: holdsPrivateZones),
                cookies: cookies))
    }

    private static func randomKey() -> SipHashKey {
        var random = SystemRandomNumberGenerator()
        return SipHashKey(low: random.next(), high: random.next())
    }

    /// Makes changes visible, all of them at once or, after an error, none. The work is
    /// proportional to what changed, plus a fixed part of some microseconds.
    ///
    /// A zone that is removed without being served is not an error: it is gone, as asked.
    package func publish(_ changes: [ZoneChange]) throws(NameserverError) {
        guard !changes.isEmpty else { return }
        try contents.withLock { contents throws(NameserverError) in
            var privateZones = contents.privateZones
            let all = changes + privateZones.follow(changes)
            try commit(all, to: &contents)
            contents.privateZones = privateZones
        }
        announcer.withLock { $0.announce(changes) }
    }

    /// Keeps the latest changes of zones for incremental transfers; `nil` for a zone that is gone.
    /// To be called before the changed zones are published.
    package func keep(_ latest: [DomainName: ZoneJournal?]) {
        journals.withLock { journals in
            for (apex, journal) in latest { journals[apex] = journal }
        }
    }

    /// The latest changes of a zone.
    func journal(of apex: DomainName) -> ZoneJournal? { journals.withLock { $0[apex] } }

    /// Replaces the set of zones for which transfers and NOTIFY are suspended. Queries for these
    /// zones are still answered.
    package func withhold(_ apexes: Set<DomainName>) {
        announcer.withLock { $0.withhold(apexes) }
    }

    /// Decides which copies transfers may replace; without one, all.
    package var judge: (any CopyJudge)? {
        get { copyJudge.withLock { $0 } }
        set { copyJudge.withLock { $0 = newValue } }
    }

    /// Names the secondaries that the judge does not admit, by zone. They are not called behind,
    /// and are notified when that ends.
    package func hold(_ secondaries: [DomainName: Set<String>]) {
        announcer.withLock { $0.hold(secondaries) }
    }

    func isHeld(_ apex: DomainName, from secondary: Endpoint) -> Bool {
        announcer.withLock { $0.held[apex]?.contains("\(secondary)") == true }
    }

    /// Whether transfers and NOTIFY are suspended for the zone.
    func isWithheld(_ apex: DomainName) -> Bool { announcer.withLock { $0.isWithheld(apex) } }

    /// Calls `listener` with the SOA sets of all zones now, and with changed ones from now on.
    func announce(to listener: @escaping Announcer.Listener) {
        announcer.withLock { $0.begin(listener) }
    }

    /// Stops calling the listener that was passed to `announce(to:)`.
    func stopAnnouncing() {
        announcer.withLock { $0.end() }
    }

    /// Replaces the secrets of DNS cookies. All servers that share an address need the same ones,
    /// or clients' cookies become invalid on failover.
    package func use(_ cookies: CookieSecrets) {
        contents.withLock { contents in
            contents.cookies = cookies
            publishSnapshot(&contents.table, cookies)
        }
    }

    /// From now on, queries are refused instead of denied: this host gets no more changes. A
    /// resolver then asks another server, while it would believe and keep a denial.
    package func markOutdated() {
        isOutdated.store(true, ordering: .relaxed)
        contents.withLock { contents in
            let cookies = contents.cookies
            publishSnapshot(&contents.table, cookies)
        }
    }

    private func commit(
        _ changes: [ZoneChange], to contents: inout Contents
    ) throws(NameserverError) {
        var next = contents.table
        try next.apply(changes)
        publishSnapshot(&next, contents.cookies)
        contents.table = next
    }

    private func publishSnapshot(_ table: inout ZoneTable, _ cookies: CookieSecrets) {
        let snapshot = TableSnapshot(
            &table, cookies: cookies, isOutdated: isOutdated.load(ordering: .relaxed))
        published.withLock { $0 = snapshot }
        generation.wrappingAdd(1, ordering: .releasing)
    }

    /// The counts and memory use of the zones being served.
    package var statistics: TableSnapshot.Statistics { snapshot.statistics }

    /// The current snapshot of all served zones.
    package var snapshot: TableSnapshot { published.withLock { $0 } }

    /// A counter that increases with every published snapshot.
    var currentGeneration: UInt64 { generation.load(ordering: .acquiring) }
}

/// A worker's cached snapshot of the `ZoneStore`, with its generation. Belongs to one thread.
struct SnapshotReader: ~Copyable {
    private let store: ZoneStore
    private var generation: UInt64
    private(set) var snapshot: TableSnapshot

    init(store: ZoneStore) {
        self.store = store
        // Read the generation first: a snapshot published in between then only causes one extra
        // reload, and is not missed.
        generation = store.currentGeneration
        snapshot = store.snapshot
    }

    /// Loads the newest snapshot if there is a newer one. Called once per batch.
    mutating func refresh() {
        let current = store.currentGeneration
        guard current != generation else { return }
        generation = current
        snapshot = store.snapshot
    }
}
