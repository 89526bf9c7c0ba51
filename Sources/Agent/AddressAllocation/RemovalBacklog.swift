import ClusterState
import Inventory
import Planning
import Problems

/// What one IPAM server failed to remove, and what to ask it for next. Pure.
///
/// Rows that were never tried come first, and the others take turns, so that none keeps another.
struct RemovalBacklog {
    /// A failed attempt to remove one row.
    private struct Attempt {
        let atSeconds: UInt64
        /// Why the server refuses this row; `nil` if it only ever failed as a whole.
        let refusal: ProviderError?
    }

    /// The most rows that are removed in one batch.
    static let portion = 100
    /// How long a row, or a server that fails as a whole, is left alone after a failure.
    static let pauseSeconds: UInt64 = 30
    /// No row is tried again while so many have failed within the pause.
    static let retriesPerPause = 10

    private var attempts: [UInt64: Attempt] = [:]
    /// Why the server failed as a whole, and when.
    private var outage: (error: ProviderError, atSeconds: UInt64)?

    /// Forgets what is no longer to be removed.
    mutating func keep(only idle: [Allocation]) {
        let numbers = Set(idle.map(\.number))
        attempts = attempts.filter { numbers.contains($0.key) }
        if idle.isEmpty { outage = nil }
    }

    /// The rows to try now, in order.
    func due(among idle: [Allocation], atSeconds now: UInt64) -> [Allocation] {
        let isRecent = { (seconds: UInt64) in seconds <= now && now - seconds < Self.pauseSeconds }
        if let outage, isRecent(outage.atSeconds) { return [] }
        let fresh = idle.filter { attempts[$0.number] == nil }
        guard fresh.isEmpty else { return Array(fresh.prefix(Self.portion)) }
        let rested = idle.compactMap { row in attempts[row.number].map { (row, $0.atSeconds) } }
            .filter { !isRecent($0.1) }.sorted { $0.1 < $1.1 }
        let room = Self.retriesPerPause - (idle.count - rested.count)
        return rested.prefix(max(0, room)).map(\.0)
    }

    /// Whether an attempt to remove this row has failed.
    func hasTried(_ number: UInt64) -> Bool { attempts[number] != nil }

    /// Records that a row is gone.
    mutating func recordRemoval(of number: UInt64) {
        attempts[number] = nil
        outage = nil
    }

    /// Records that the server answers, and does not remove this row.
    mutating func recordRefusal(of number: UInt64, _ error: ProviderError, atSeconds now: UInt64) {
        attempts[number] = Attempt(atSeconds: now, refusal: error)
        outage = nil
    }

    /// Records a failure that concerns every row, and at which one it was met.
    mutating func recordOutage(_ error: ProviderError, at number: UInt64?, atSeconds now: UInt64) {
        if let number {
            attempts[number] = Attempt(atSeconds: now, refusal: attempts[number]?.refusal)
        }
        outage = (error, now)
    }

    /// What keeps the rows at the server.
    func problems(among idle: [Allocation], at server: String) -> [Problem] {
        let refused = idle.compactMap { row in
            attempts[row.number]?.refusal.map { RefusedRow(address: row.addressText, error: $0) }
        }
        return [
            outage.map { .claimedAddressesFailing(.remove, at: server, $0.error) },
            .claimedAddressesRefused(.remove, at: server, refused),
        ].compactMap(\.self)
    }
}

extension Allocation {
    /// The address for messages, or its network if the server's answer was lost.
    fileprivate var addressText: String {
        scopedAddress.map { "\($0)" } ?? "an address of \(pool.subnet)"
    }
}
