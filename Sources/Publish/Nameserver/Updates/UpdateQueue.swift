package import DNSWire
package import Inventory
package import Records
import Synchronization

/// Where workers leave dynamic updates whose signatures hold, so that they never wait. Whoever
/// carries them out also says which keys there are.
package final class UpdateQueue: Sendable {
    /// A key that may send updates.
    package struct Grant: Sendable {
        let name: String
        let key: TSIGKey
        /// The zones that it may transfer.
        let zones: Set<DomainName>

        package init(name: String, key: TSIGKey, zones: Set<DomainName>) {
            (self.name, self.key, self.zones) = (name, key, zones)
        }
    }

    /// An update that waits for its answer.
    package struct Job: Sendable {
        package let keyName: String
        package let octets: [UInt8]
        package let client: IPAddress?
        /// Sends the answer. To be called once.
        package let finish: @Sendable (UpdateResult) -> Void
    }

    /// An update that has its place in the queue, and needs a way back to its client.
    struct Admitted {
        let keyName: String
        let octets: [UInt8]
        let client: IPAddress?
        /// Makes the signed answer.
        let answer: @Sendable (UpdateResult) -> [UInt8]
    }

    /// What one key has sent to this host.
    private struct Account {
        /// When it has paid off its updates so far.
        var paidAt = ContinuousClock.now
        var waiting = 0
    }

    private static let updatesPerSecond = 200
    private static let cost = Duration.seconds(1) / updatesPerSecond
    /// So far a key may be ahead of its rate.
    private static let credit = Duration.seconds(5)
    /// How many updates of one key may wait for their answers. The cluster takes 256 commands of a
    /// host at a time, and guests' reports need some of them.
    private static let waitingLimit = 128

    /// The updates in the order in which they came. For one reader.
    package let jobs: AsyncStream<Job>
    private let continuation: AsyncStream<Job>.Continuation
    private let grants = Mutex<[[UInt8]: Grant]>([:])
    private let accounts = Mutex<[String: Account]>([:])

    init() { (jobs, continuation) = AsyncStream.makeStream(of: Job.self) }

    /// Replaces the keys.
    package func use(_ list: [Grant]) {
        let byName = Dictionary(list.map { ($0.key.name, $0) }) { first, _ in first }
        grants.withLock { $0 = byName }
        let names = Set(list.map(\.name))
        accounts.withLock { $0 = $0.filter { names.contains($0.key) || $0.value.waiting > 0 } }
    }

    /// Whether the name server could answer with a set. One that it could not would keep all
    /// changes of zones from being served.
    package static func canServe(_ set: RecordSet, in apex: DomainName) -> Bool {
        (try? RecordCompiler.compile(set, apex: apex)) != nil
    }

    var hasKeys: Bool { grants.withLock { !$0.isEmpty } }

    /// The key of a name in wire form.
    func grant(_ name: [UInt8]) -> Grant? { grants.withLock { $0[name] } }

    /// Takes a place for one update; `false` if the key sends too many.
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
        let (name, answer) = (update.keyName, update.answer)
        continuation.yield(
            Job(keyName: name, octets: update.octets, client: update.client) { [self] result in
                accounts.withLock { $0[name]?.waiting -= 1 }
                send(answer(result))
            })
    }
}
