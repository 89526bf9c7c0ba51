import DNSWire
package import ForeignZones
package import Inventory
package import Planning
package import Records
import Threads

/// Publishes record sets to any server that accepts dynamic updates (RFC 2136): BIND, Knot,
/// PowerDNS and the like.
///
/// The present records are known from a copy of the zone (`ZoneCopy`), which a transfer updates
/// before each use. A record set is ours if our mark is beside it (`MarkRecords`). Every change
/// names the records that it expects (RFC 2136 section 2.4) and the server compares them, so that
/// records that somebody else wrote since the copy was made are not overwritten.
///
/// A server cannot check a `FencingStamp`. Instead, no request of `apply` lasts longer than
/// `DynamicUpdateSettings.timeout`, and the comparison fails for records that a newer leader
/// changed meanwhile.
package actor DynamicUpdateProvider: Provider, ZoneProposing, ZoneObserver, ForeignChangeObserver,
    WriteChecking
{
    /// Entries are told apart by owner and type.
    package typealias Key = RecordSetKey
    /// Entries are whole record sets.
    package typealias Content = RecordSet

    /// The provider's name in settings and messages.
    package nonisolated var name: String { DynamicUpdateSettings.name }
    /// The size limit of a chunk: what fits into eight UPDATE messages.
    package nonisolated let chunkLimit = ChunkLimit(
        steps: 1_000, octets: 8 * UpdateQueue.maximumOctets)

    let settings: DynamicUpdateSettings
    /// Further zones to publish into, in addition to `settings.zones`.
    package var addedZones: Set<DomainName> = []
    /// What a proposed list of zones must not change.
    package var listBounds = ZoneList.Bounds()
    /// Whether the next survey has to ask the server, even if it remembers all answers.
    var mustAsk = false
    /// Lets only one read or write run at a time, since actors are reentrant.
    let turn = Turnstile()
    /// The local copies of the zones, keyed by the zone names of the survey.
    var copies: [String: ZoneCopy] = [:]
    var finder = ZoneFinder()
    /// Counts the failed UPDATE prerequisites of each record set.
    var misses = FailedExpectations()
    /// Groups of changes that the server refused even in an UPDATE of their own.
    var suspects = Suspects()
    /// What is known of updates that failed without a cause, by zone.
    var serverFailures: [String: ServerFailures<UpdateGroup>] = [:]

    /// Creates the provider without contacting the server.
    package init(_ settings: DynamicUpdateSettings) {
        self.settings = settings
    }

    var failures: Failures { Failures(settings, isPipam: finder.isPipam) }
    var client: DNSClient { DNSClient(settings, failures: failures) }

    /// Asks for the zones of the settings.
    package func probe() async throws(ProviderError) {
        mustAsk = true
        _ = try await survey([])
    }

    /// Estimates a step's size in an UPDATE. The mark is larger than the record, and both appear
    /// twice: as prerequisites and as changes.
    package nonisolated func octets(of step: Plan<RecordSetKey, RecordSet>.Step) -> Int {
        let name = step.key.owner.wire.count
        switch step {
        case .remove(_, let set): return Self.octets(name, set)
        case .create(_, let set), .adopt(_, let set): return Self.octets(name, set)
        case .change(_, let old, let new):
            return Self.octets(name, old) + Self.octets(name, new)
        }
    }

    /// Estimates the bytes that a set and its mark take in an UPDATE. `name` is the owner's length.
    private static func octets(_ name: Int, _ set: RecordSet) -> Int {
        let mark = 2 * (name + 160)
        return set.data.reduce(mark + name + 10) { $0 + name + 10 + $1.count }
    }

    /// Asks for the serial after our change, so that a zone that is restored from a backup is
    /// noticed. The server notifies its secondaries by itself.
    package func finish(_ zone: String) async throws(ProviderError) {
        guard let apex = DomainName(zone) else { return }
        await turn.begin()
        defer { turn.end() }
        if let failure = try await find([], anew: [apex])[apex] { throw failure }
    }
}
