import Nameserver
import Synchronization

/// The name server that was started last, for its statistics.
final class StatisticsSource: Sendable {
    private let last = Mutex<DNSServer?>(nil)

    var server: DNSServer? { last.withLock { $0 } }

    func replace(with new: DNSServer) { last.withLock { $0 = new } }
}
