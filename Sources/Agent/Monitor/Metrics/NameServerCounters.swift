package import Nameserver

/// Reads the counters of this host's name server.
package struct NameServerCounters: Sendable {
    /// Counts of queries and answers; `nil` while no name server runs.
    package var statistics: @Sendable () -> AnswerStatistics? = { nil }
    /// Counts of zone transfers and NOTIFY messages; `nil` while no name server runs.
    package var transfers: @Sendable () -> TransferStatistics? = { nil }
    /// Counts for each DNS transport; `nil` while no name server runs.
    package var transports: @Sendable () -> [Transport: TransportStatistics]? = { nil }
    /// Counts of dnstap messages; `nil` while dnstap is off.
    package var dnstap: @Sendable () -> DnstapStatistics? = { nil }

    package init() {}
}
