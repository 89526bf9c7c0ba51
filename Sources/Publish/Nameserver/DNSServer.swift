package import Inventory

/// The name server: listens on its endpoints over UDP and TCP, on others over TLS, and answers from
/// the zones of a store until its task is cancelled.
package final class DNSServer: Sendable {
    private let settings: NameserverSettings
    private let store: ZoneStore
    private let identity: ServedIdentity
    private let onListening: @Sendable ([Endpoint]) -> Void
    private let datagramCounters: [AnswerCounters]
    private let streams: StreamCounters
    private let admission: TransferAdmission
    private let hub: DnstapHub?

    /// Creates the server. `run()` starts it, and calls `onListening` when all endpoints answer:
    /// with these in the order of the settings, those for TLS last, and the ports that the kernel
    /// chose.
    ///
    /// - Parameter identity: what is shown over TLS. While it is empty, connections there are
    ///   closed.
    package init(
        settings: NameserverSettings, store: ZoneStore,
        identity: ServedIdentity = ServedIdentity(),
        onListening: @escaping @Sendable ([Endpoint]) -> Void = { _ in }
    ) {
        self.settings = settings
        self.store = store
        self.identity = identity
        self.onListening = onListening
        admission = TransferAdmission(settings.transfer)
        streams = StreamCounters(settings)
        hub = settings.dnstap.map { DnstapHub($0) }
        let workers = settings.endpoints.count * max(1, settings.workersPerEndpoint)
        datagramCounters = (0..<workers).map { _ in AnswerCounters() }
    }

    /// Counts of the answers so far, summed over all workers.
    package var statistics: AnswerStatistics {
        var sum = AnswerStatistics()
        let numbers = store.snapshot.numbers
        for counters in allCounters { sum.add(counters, numbers: numbers) }
        return sum
    }

    /// Answers and connections by transport, for the transports that are served.
    package var transports: [Transport: TransportStatistics] {
        var all = [Transport.udp: TransportStatistics(datagramCounters, nil)]
        all[.tcp] = TransportStatistics([streams.plain.counters], streams.plain.limits.statistics)
        if let tls = streams.secure {
            all[.tls] = TransportStatistics([tls.counters], tls.limits.statistics)
        }
        return all
    }

    /// Why connections over TCP or TLS cannot be accepted; `nil` if they can.
    package var acceptFailure: String? {
        streams.plain.limits.statistics.acceptFailure
            ?? streams.secure?.limits.statistics.acceptFailure
    }

    /// Returns the queries sampled for the log since the last call. One caller at a time.
    package func drainSamples() -> [QuerySample] {
        allCounters.flatMap { $0.drainSamples() }
    }

    private var allCounters: [AnswerCounters] {
        datagramCounters + [streams.plain.counters] + (streams.secure.map { [$0.counters] } ?? [])
    }

    /// Transfer and NOTIFY counts, with the running transfers and each secondary's status.
    package var transferStatistics: TransferStatistics {
        TransferStatistics(
            events: admission.statistics, underWay: admission.underWay,
            secondaries: admission.secondaries)
    }

    /// Returns the transfers that ended or were refused since the last call; a bounded number of
    /// them. One caller at a time.
    package func drainTransferNotes() -> [TransferNote] { admission.drainNotes() }

    /// The connection state and counters of dnstap; `nil` if it is off.
    package var dnstap: DnstapStatistics? { hub?.statistics }

    /// Binds every endpoint, then serves until the task is cancelled, then closes all sockets and
    /// returns. Throws if an endpoint cannot be bound, in which case none stays bound, or if a
    /// worker fails later.
    package func run() async throws(NameserverError) {
        try await run { listeners throws(NameserverError) in
            for place in listeners.places.indices { try await listeners.open(place) }
            try await listeners.startNotifying()
            onListening(listeners.places.compactMap(\.bound))
            while !Task.isCancelled { try await listeners.pause() }
        }
    }

    /// Serves at the endpoints that `body` opens, and closes all sockets when it returns.
    package func run(
        _ body: (Listeners) async throws(NameserverError) -> Void
    ) async throws(NameserverError) {
        try settings.check()
        var dnstap: DnstapService?
        if let hub { dnstap = try DnstapService(hub, answers: settings.answers) }
        // It ends after all workers, because they write to its buffers.
        defer { dnstap?.stop() }
        let streams = try await StreamService(
            settings: settings, store: store, streams: streams, admission: admission,
            identity: identity, dnstap: dnstap)
        let listeners = Listeners(
            settings: settings, store: store, streams: streams, counters: datagramCounters,
            admission: admission, dnstap: dnstap)
        do throws(NameserverError) {
            try await body(listeners)
        } catch {
            await listeners.close()
            throw error
        }
        await listeners.close()
    }
}
