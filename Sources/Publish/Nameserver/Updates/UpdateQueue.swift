package import DNSWire
package import Inventory
package import Records
import Synchronization
package import TSIG

/// Queues dynamic updates with a valid TSIG signature, so that workers never wait for them. The
/// consumer that applies the updates also supplies the keys.
package final class UpdateQueue: Sendable {
    /// A TSIG key that may send dynamic updates, with the zones that it may transfer.
    package struct Grant: Sendable {
        let name: String
        let key: TSIGKey
        /// The zones that it may transfer.
        let zones: Set<DomainName>

        package init(name: String, key: TSIGKey, zones: Set<DomainName>) {
            self.name = name
            self.key = key
            self.zones = zones
        }
    }

    /// A queued dynamic update, whose client waits for the result.
    package struct Job: Sendable {
        package let keyName: String
        package let octets: [UInt8]
        package let client: IPAddress?
        /// Sends the answer. To be called once.
        package let finish: @Sendable (UpdateResult) -> Void
    }

    /// An update that was admitted to the queue, but has no return path to its client yet.
    struct Admitted {
        let keyName: String
        let octets: [UInt8]
        let client: IPAddress?
        /// Makes the signed answer.
        let answer: @Sendable (UpdateResult) -> [UInt8]
    }

    /// The rate limit state and the number of pending updates of one key on this host.
    private struct Account {
        /// When the key's leaky bucket will be empty. Each update moves this on by `cost`.
        var paidAt = ContinuousClock.now
        var waiting = 0
    }

    private static let updatesPerSecond = 200
    /// The time that one update uses up of its key's rate limit.
    private static let cost = Duration.seconds(1) / updatesPerSecond
    /// The burst allowance: a key may send this much time's worth of updates at once.
    private static let credit = Duration.seconds(5)
    /// How many updates of one key may wait for their answers. The cluster accepts 256 commands of
    /// a host at a time, and guests' reports need some of them.
    private static let waitingLimit = 128
    /// How many removed keys are remembered, to report their use as "removed" and not "unknown".
    private static let removedLimit = 64

    /// The updates in the order in which they came. For one reader.
    package let jobs: AsyncStream<Job>
    package let failures = SignatureFailures()
    private let continuation: AsyncStream<Job>.Continuation
    private let grants = Mutex<[[UInt8]: Grant]>([:])
    private let removed = Mutex<[[UInt8]]>([])
    private let accounts = Mutex<[String: Account]>([:])

    init() { (jobs, continuation) = AsyncStream.makeStream(of: Job.self) }

    /// Replaces the TSIG keys that may send updates.
    package func use(_ list: [Grant]) {
        let byName = Dictionary(list.map { ($0.key.name, $0) }) { first, _ in first }
        grants.withLock { grants in
            let gone = grants.keys.filter { byName[$0] == nil }
            removed.withLock { $0 = ($0 + gone).suffix(Self.removedLimit) }
            grants = byName
        }
        let names = Set(list.map(\.name))
        accounts.withLock { $0 = $0.filter { names.contains($0.key) || $0.value.waiting > 0 } }
    }

    /// Whether the name server can serve a record set. Accepting one that it cannot would block all
    /// further zone changes.
    package static func canServe(_ set: RecordSet, in apex: DomainName) -> Bool {
        (try? RecordCompiler.compile(set, apex: apex)) != nil
    }

    func wasRemoved(_ name: [UInt8]) -> Bool { removed.withLock { $0.contains(name) } }

    /// Whether there are any update keys. Removed keys count too, so that their clients' updates
    /// are read and reported.
    var hasKeys: Bool { grants.withLock { !$0.isEmpty } || removed.withLock { !$0.isEmpty } }

    /// Looks up an update key and its zones by the key's name in wire form.
    func grant(_ name: [UInt8]) -> Grant? { grants.withLock { $0[name] } }

    /// Reserves a slot for one update; `false` if the key sends too many.
    func admit(_ keyName: String) -> Bool {
        let now = ContinuousClock.now
        return accounts.withLock { accounts in
            var account = accounts[keyName] ?? Account()
            account.paidAt = max(account.paidAt, now) + Self.cost
            account.waiting += 1
            guard account.paidAt - now <= Self.credit, account.waiting <= Self.waitingLimit else {
                return false
            }
            accounts[keyName] = account
            return true
        }
    }

    /// Queues an update. Its answer is passed to `send` later, on any thread.
    func put(_ update: Admitted, send: @escaping @Sendable ([UInt8]) -> Void) {
        let name = update.keyName
        let answer = update.answer
        continuation.yield(
            Job(keyName: name, octets: update.octets, client: update.client) { [self] result in
                accounts.withLock { $0[name]?.waiting -= 1 }
                send(answer(result))
            })
    }
}
