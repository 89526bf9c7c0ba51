import Inventory
import Planning

/// Decides which zones must not be written while SOA queries for some names fail. BIND answers
/// SERVFAIL for names in a zone that it could not load. Pure.
///
/// An entry may lie in any zone at or above its name. If its own zone is in doubt, the entry is
/// missing from what is wanted there, so a comparison of these zones would remove its records.
/// Other zones get the same plan as if the server had answered everything.
struct ZoneDoubts: Sendable {
    /// Why, for the names that failed and all above them.
    private let failures: [DomainName: ProviderError]
    /// The zones that wait, with the reason, whether the server has them or not.
    private(set) var waiting: [DomainName: ProviderError]

    /// `failed` are the names that were asked for and whose zone the server did not tell.
    init(_ failed: [DomainName: ProviderError]) {
        var failures = failed
        for (name, failure) in failed.sorted(by: { $0.key < $1.key }) {
            for above in name.selfAndAncestors where failures[above] == nil {
                failures[above] = failure
            }
        }
        self.failures = failures
        waiting = failures
    }

    /// Whether the zone of an entry is in doubt; then all zones around it wait. `probe` is the name
    /// that was asked for. A zone between it and the entry is found only by other names below it,
    /// so a failure of one of these counts, too.
    mutating func concern(_ owner: DomainName, probe: DomainName) -> Bool {
        guard let reason = failures[probe] else { return false }
        for zone in owner.selfAndAncestors where waiting[zone] == nil { waiting[zone] = reason }
        return true
    }
}
