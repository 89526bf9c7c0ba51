package import ClusterState
package import Inventory
import Records
package import StateStorage
import Synchronization
package import Threads
import Zones

/// The parts of DNSSEC signing that other parts of the agent use.
package struct SigningServices: Sendable {
    package let keys: ZoneKeys
    /// The status of each zone.
    package let results = SigningResults()
    /// Sent when a command was applied or the leader changed.
    package let signal = Signal()

    /// Creates the services. `secrets` encrypt the zones' private keys.
    package init(secrets: SecretStore) { keys = ZoneKeys(secrets: secrets) }
}

/// The results of signing, on the node that signs. They are not in the replicated state.
package final class SigningResults: Sendable {
    /// The result for one zone.
    package struct ZoneResult: Hashable, Sendable {
        /// When the first of its signatures expires, in seconds since 1970.
        package var expiresSeconds: UInt64?
        /// When the zone has to be signed next, in seconds since 1970.
        package var nextSeconds: UInt64?
        /// Why the zone is not signed properly.
        package var problem: String?
        /// When signing began to fail; `nil` if it works.
        var failingSince: ContinuousClock.Instant?
    }

    private let results = Mutex<[DomainName: ZoneResult]>([:])

    /// How many signatures of each zone were published since the agent's start.
    private let published = Mutex<[DomainName: UInt64]>([:])

    /// How many signatures were published since the agent's start, by zone.
    package var signaturesPublished: [DomainName: UInt64] { published.withLock { $0 } }

    /// Counts the signatures of an applied publication, whichever node made them.
    package func count(_ body: Command.Body) {
        guard case .publishZone(let publication) = body else { return }
        let count = publication.changed.reduce(0) { $0 + $1.signatures.count }
        published.withLock { $0[publication.apex, default: 0] += UInt64(count) }
    }

    /// The results by zone; empty on a node that does not sign.
    package var current: [DomainName: ZoneResult] { results.withLock { $0 } }

    func put(_ result: ZoneResult, of apex: DomainName) {
        results.withLock { $0[apex] = result }
    }

    /// Removes the results of all other zones.
    func keep(only apexes: Set<DomainName>) {
        results.withLock { results in
            results = results.filter { apexes.contains($0.key) }
        }
    }
}
