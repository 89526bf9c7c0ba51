package import Inventory
package import Records
import Synchronization

/// The result of comparing this node's zones with those of other members.
package final class ComparisonResults: Sendable {
    /// The result for one zone.
    package struct ZoneResult: Hashable, Sendable {
        /// Most voters have other content at this serial, so secondaries do not get the zone from
        /// this node.
        package var withheldSerial: SerialNumber?
        /// Nodes differ at this serial, and no majority has the same content.
        package var disputedSerial: SerialNumber?
        /// Hosts whose content differs from this node's and the majority's; sorted.
        var divergentNodes: [String] = []

        var isWell: Bool { self == ZoneResult() }
    }

    /// The result of the last comparison.
    private struct Outcome {
        var results: [DomainName: ZoneResult] = [:]
        var confirmed = 0
    }

    private let outcome = Mutex(Outcome())

    package init() {}

    /// The results by zone, without zones that have no problem.
    package var current: [DomainName: ZoneResult] { outcome.withLock { $0.results } }

    /// How many zones equalled those of most voters in the last comparison.
    package var confirmed: Int { outcome.withLock { $0.confirmed } }

    /// The zones that secondaries do not get from this node.
    var withheld: Set<DomainName> {
        Set(current.lazy.filter { $0.value.withheldSerial != nil }.map(\.key))
    }

    func replace(with results: [DomainName: ZoneResult], confirmed: Int) {
        outcome.withLock { $0 = Outcome(results: results, confirmed: confirmed) }
    }
}
