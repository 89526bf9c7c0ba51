import Inventory
import Planning

/// Decides which zones must not be written while SOA queries for some names fail. BIND answers
/// SERVFAIL for names in a zone that it could not load. Pure.
///
/// An entry may lie in any zone at or above its name. If its own zone is in doubt, the entry is
/// missing from what is wanted there, so a comparison of these zones would remove its records.
/// Other zones get the same plan as if the server had answered everything.
struct ZoneDoubts: Sendable {
    /// The errors of failed SOA queries, keyed by the queried name and each of its ancestors.
    private let failures: [DomainName: ProviderError]
    /// The zones that must not be written for now, with the reason. The server may not have them.
    private(set) var waiting: [DomainName: ProviderError]

    /// `failed` holds the error for each name whose SOA query failed.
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

    /// Returns whether a failed query leaves the zone of `owner` unknown, and if so adds `owner`
    /// and its ancestors to `waiting`. `probe` is the name queried for it. A zone between the two
    /// is found only through other names below `probe`, so their failures count too.
    mutating func concern(_ owner: DomainName, probe: DomainName) -> Bool {
        guard let reason = failures[probe] else { return false }
        for zone in owner.selfAndAncestors where waiting[zone] == nil { waiting[zone] = reason }
        return true
    }
}
