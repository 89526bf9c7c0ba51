package import Nameserver
import Synchronization

/// The statistics of the running name server.
package final class StatisticsSource: Sendable {
    private let server = Mutex<DNSServer?>(nil)

    package init() {}

    /// Counts of answers since the name server last started; `nil` before its first start.
    package var current: AnswerStatistics? { server.withLock { $0 }?.statistics }

    /// Counts for each transport since the name server last started.
    package var transports: [Transport: TransportStatistics]? {
        server.withLock { $0 }?.transports
    }

    /// Counts of dnstap messages since the name server last started; `nil` if dnstap is off.
    package var dnstap: DnstapStatistics? { server.withLock { $0 }?.dnstap }

    /// Counts of zone transfers and NOTIFY messages since the name server last started.
    package var transfers: TransferStatistics? { server.withLock { $0 }?.transferStatistics }

    func replace(with new: DNSServer) {
        server.withLock { $0 = new }
    }
}
