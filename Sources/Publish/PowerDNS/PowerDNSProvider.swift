package import ForeignZones
import HTTPClient
package import Inventory
package import Planning
package import Records
import Threads

/// Publishes record sets to a PowerDNS Authoritative Server, 4.7 or later, through its HTTP API.
///
/// A record set is ours if it bears our mark, in a comment or beside it (`Mark`); everything else
/// is read and left alone. One PATCH is one transaction of the server, so a chunk is one PATCH, or
/// several where the server would not accept it whole. PowerDNS cannot check a `FencingStamp`.
/// Instead, no request of `apply` lasts longer than `PowerDNSSettings.timeout` from the call,
/// the wait for earlier writes included.
package actor PowerDNSProvider: Provider, ZoneProposing, ZoneObserver, ForeignChangeObserver,
    DisabledSetListing, WriteChecking
{
    /// Entries are told apart by owner and type.
    package typealias Key = RecordSetKey
    /// Entries are whole record sets.
    package typealias Content = RecordSet

    /// The provider's name in settings and messages.
    package nonisolated let name = PowerDNSSettings.name
    /// The size limit of a chunk: what fits into one PATCH.
    package nonisolated let chunkLimit = ChunkLimit(
        steps: PatchQueue.maximumSets, octets: PatchQueue.maximumOctets)

    let settings: PowerDNSSettings
    /// Further zones to publish into, in addition to `settings.zones`.
    package var addedZones: Set<DomainName> = []
    /// What a proposed list of zones must not change.
    package var listBounds = ZoneList.Bounds()
    let client: PowerDNSClient
    /// Serialises writes: PowerDNS over SQLite answers two writers at once with "database is
    /// locked".
    let turn = Turnstile()
    /// The cached state of each zone, keyed by the zone names of the survey.
    var zones: [String: ZoneState] = [:]
    /// The server's version and what follows from it; `nil` before the first survey.
    var server: ServerTraits?
    /// The serials of all zones, to detect those that were added, removed or restored.
    var changes = ZoneChanges()
    /// The serials that our own writes explain.
    var serials = SerialWatch()
    /// The sets whose records are all disabled, among those that `read` found last.
    package internal(set) var disabledSets: Set<RecordSetKey> = []

    /// Sets up the HTTP client without connecting. Throws if the URL or TLS trust is unusable.
    package init(_ settings: PowerDNSSettings) throws(ProviderError) {
        self.settings = settings
        client = try PowerDNSClient(settings)
    }

    /// Estimates a step's size in a PATCH. The mark is about as large as the record.
    package nonisolated func octets(of step: Plan<RecordSetKey, RecordSet>.Step) -> Int {
        let name = step.key.owner.wire.count
        switch step {
        case .remove: return name + 64
        case .create(_, let set), .change(_, _, let set), .adopt(_, let set):
            return set.data.reduce(name + 192) { $0 + 20 + max(16, 3 * $1.count) }
        }
    }

    /// What is known of a zone. Throws if no survey found it.
    func state(of zone: String) throws(ProviderError) -> ZoneState {
        guard let state = zones[zone] else {
            let isHidden = server?.isHidden ?? false
            var error = ProviderError(
                "PowerDNS had no zone \(zone) at the last check",
                remedy: (isHidden ? "let the key see it" : "create it there")
                    + ", or leave it out of dns.powerdns.zones")
            error.isZoneMissing = !isHidden
            throw error
        }
        return state
    }
}
