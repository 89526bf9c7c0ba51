package import ForeignZones
import HTTPClient
package import Inventory
package import Planning
package import Records
import Threads

/// Publishes record sets to any DNS host that has a provider for external-dns, through the
/// provider's webhook protocol.
///
/// The protocol has no marks, no transactions and no comparison. A set is ours if our mark is
/// beside it (`WrittenMark`), in a TXT record set or, where the host stores none, in `MarkStore`.
/// A mark is written before its set and removed after it, so that no set of ours is left unmarked
/// when something breaks off in between; and a write counts only after it was read back.
///
/// A provider cannot check a `FencingStamp`. Instead, nothing is sent later than
/// `WebhookSettings.timeout` after the call of `apply`.
package actor WebhookProvider: Provider, ZoneListing, ForeignChangeObserver, MarkSettling {
    /// Entries are told apart by owner and type.
    package typealias Key = RecordSetKey
    /// Entries are whole record sets.
    package typealias Content = RecordSet

    /// The name that settings and messages use, such as "webhook.cloudflare".
    package nonisolated let name: String
    /// The size limit of a chunk: what a DNS host can apply one by one within the deadline.
    package nonisolated let chunkLimit = ChunkLimit(steps: 50, octets: 256 << 10)

    let settings: WebhookSettings
    /// Further zones to publish into, in addition to `settings.zones`.
    package var addedZones: Set<DomainName> = [] {
        didSet { client.zones = addedZones.union(settings.zones).sorted() }
    }
    private(set) var client: WebhookClient
    let store: any MarkStore
    /// Lets only one read or write run at a time, since actors are reentrant.
    let turn = Turnstile()
    /// The sets that should be in a zone, from the last call of `adjusted`.
    var wanted: [String: Set<RecordSetKey>] = [:]
    /// Our sets, as the provider would store them.
    var adjusted: [RecordSetKey: Adjustment] = [:]
    /// Marks that still describe a former version of their set, although the change was seen to be
    /// done; keyed by the zone.
    var completed: [String: [RecordSetKey: WrittenMark]] = [:]
    /// While the marks in `completed` are not rewritten, since the host took none; in seconds since
    /// 1970, keyed by the zone.
    var settlingPauses: [String: Range<UInt64>] = [:]
    /// The zones in which the host was seen to store TXT records. It may refuse them in others.
    var textZones: Set<String> = []
    /// While no TXT record is tried in a zone, since the host dropped the last one; in seconds
    /// since 1970, keyed by the zone.
    var textPauses: [String: Range<UInt64>] = [:]
    /// The time in seconds since 1970.
    let clock: @Sendable () -> UInt64
    /// The latest attempt to list the records; `nil` before the first.
    var listing: Listing?
    /// The probe that is under way.
    var probing: Task<Void, Never>?
    /// Zones that a probe found empty, though they had records.
    var emptied: Set<DomainName> = []
    /// Sets that were refused, and not written since.
    var suspects: Set<RecordSetKey> = []
    /// Calls in a row that failed and wrote nothing.
    var failures = 0
    /// How many record sets a zone had when it was last read, by the survey's name of the zone.
    var counts: [String: Int] = [:]

    /// A set of ours, and how the provider would store it.
    struct Adjustment {
        let wanted: RecordSet
        /// The set as the provider would store it; `nil` if the provider rejects it.
        let endpoint: Endpoint?
    }

    /// Sets up the HTTP client without connecting. Throws if the URL is unusable.
    package init(
        _ settings: WebhookSettings, store: any MarkStore,
        clock: @escaping @Sendable () -> UInt64 = { WallClock.nowSeconds() }
    ) throws(ProviderError) {
        self.clock = clock
        self.settings = settings
        self.store = store
        name = settings.name
        client = try WebhookClient(settings)
    }

    /// Estimates a step's size in a request. The mark is larger than the record.
    package nonisolated func octets(of step: Plan<RecordSetKey, RecordSet>.Step) -> Int {
        let name = 2 * step.key.owner.wire.count
        return switch step {
        case .remove(_, let set), .create(_, let set), .adopt(_, let set), .change(_, _, let set):
            set.data.reduce(name + 400) { $0 + 20 + 3 * $1.count }
        }
    }

    /// Does nothing: the protocol has no request for the end of a change.
    package func finish(_ zone: String) async throws(ProviderError) {}
}
