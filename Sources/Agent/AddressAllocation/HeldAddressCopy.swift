import Inventory
import Planning
import Synchronization
import Threads

/// This host's copy of what others hold at one IPAM server, for views. It is only in memory, no
/// view waits for the server, and claims never rely on it.
final class HeldAddressCopy: Sendable {
    private struct State {
        var table = HeldAddressTable()
        /// The networks of the last attempt to read.
        var tried: Set<ClaimPool> = []
        /// Further networks that views have asked for, the latest last.
        var asked: [ClaimPool] = []
        /// Whether a view or a claim has asked for a newer copy.
        var isWanted = false
        var hasFailed = false
    }

    /// The most networks that are read only because a view has asked for them.
    static let askedLimit = 64
    /// How often the server is read while nobody looks.
    static let interval = Duration.seconds(300)
    /// The shortest pause between two reads for the same networks.
    private static let shortestPause = Duration.seconds(5)
    /// A pause is at least this multiple of the last read's duration, up to `interval`.
    private static let thrift = 10
    /// How often a failed read is repeated, and the networks are listed. During the first such
    /// period, they are listed each second.
    private static let tick = Duration.seconds(30)

    private let state = Mutex(State())
    private let signal = Signal()

    /// The copy as it is. Asks for a newer one, which also has `pool`.
    func table(for pool: ClaimPool?) -> HeldAddressTable {
        defer { signal.send() }
        return state.withLock { state in
            state.isWanted = true
            if let pool, !state.tried.contains(pool), !state.asked.contains(pool),
                !state.table.covers(pool)
            {
                state.asked = state.asked.suffix(Self.askedLimit - 1) + [pool]
            }
            return state.table
        }
    }

    /// Asks for a newer copy if a claim has found something else at the server.
    func compare(with held: [ClosedRange<IPAddress>], in pool: ClaimPool) {
        let copied = state.withLock { $0.table }.holdings(in: pool).map(\.addresses)
        if Set(copied) != Set(held) { _ = table(for: pool) }
    }

    /// Begins with the copy that was read under the former configuration.
    func resume(from former: HeldAddressCopy) {
        let table = former.state.withLock { $0.table }
        state.withLock { $0.table = table }
    }

    /// Reads the server once. If that fails, the last copy stays; the provider's status tells why.
    func read(_ pools: Set<ClaimPool>, at server: any AddressServer) async {
        state.withLock { state in
            state.tried = pools
            state.isWanted = false
        }
        let held = pools.isEmpty ? [:] : try? await server.holdings(in: pools.sorted())
        let table = held.map { HeldAddressTable($0) }
        state.withLock { state in
            state.table = table ?? state.table
            state.hasFailed = table == nil
        }
    }

    /// Keeps the copy up to date until the task is cancelled.
    func follow(_ server: any AddressServer, networks: @Sendable () async -> [ClaimPool]) async {
        let start = ContinuousClock.now
        var last = start..<start
        while !Task.isCancelled {
            let known = await networks()
            let present = state.withLock { $0 }
            let pools = Set(known + present.asked)
            let rest = min((last.upperBound - last.lowerBound) * Self.thrift, Self.interval)
            let unwanted = present.hasFailed ? Self.tick : Self.interval
            let pause = present.isWanted ? Self.shortestPause : unwanted
            let due =
                last.upperBound + (pools.isSubset(of: present.tried) ? max(rest, pause) : rest)
            let now = ContinuousClock.now
            if due <= now {
                await read(pools, at: server)
                last = now..<ContinuousClock.now
            } else {
                // However often views ask, the networks are listed only once a second.
                try? await Task.sleep(until: min(due, now + .seconds(1)))
                if now > start + Self.tick { await signal.wait(until: min(due, now + Self.tick)) }
            }
        }
    }
}
