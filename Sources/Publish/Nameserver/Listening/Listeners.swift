package import Inventory
import NIOCore
import Synchronization
import Threads

/// The endpoints of a running `DNSServer`. Each is opened by itself, and disturbs no other.
package final class Listeners {
    /// A configured listening endpoint, and whether it is bound yet.
    package struct Place {
        package let endpoint: Endpoint
        package let isTLS: Bool
        /// The bound endpoint, with the port that the kernel chose; `nil` until it is open.
        package fileprivate(set) var bound: Endpoint?
    }

    /// Brings the failure of a worker's thread to `pause`.
    private final class Alarm: Sendable {
        let failure = Mutex<NameserverError?>(nil)
        let signal = Signal()
    }

    /// How often a port is chosen again when the kernel's choice for TCP is taken for UDP.
    private static let maximumPortChoices = 16

    /// The configured endpoints in the order of the settings, those for TLS last.
    package private(set) var places: [Place]
    private let settings: NameserverSettings
    private let store: ZoneStore
    private let streams: StreamService
    private let counters: [AnswerCounters]
    private let admission: TransferAdmission
    private let dnstap: DnstapService?
    private let alarm = Alarm()
    private var datagrams: [DatagramService] = []
    private var accepting: [Listener] = []
    private var notifier: (service: NotifyService, sources: [IPAddress?])?

    init(
        settings: NameserverSettings, store: ZoneStore, streams: StreamService,
        counters: [AnswerCounters], admission: TransferAdmission, dnstap: DnstapService?
    ) {
        self.settings = settings
        self.store = store
        self.streams = streams
        self.counters = counters
        self.admission = admission
        self.dnstap = dnstap
        places =
            settings.endpoints.map { Place(endpoint: $0, isTLS: false) }
            + (settings.tls?.endpoints ?? []).map { Place(endpoint: $0, isTLS: true) }
    }

    /// Begins to answer at one of `places`. After an error nothing of it stays bound.
    package func open(_ index: Int) async throws(NameserverError) {
        let place = places[index]
        for choice in 1... {
            // TCP first: without SO_REUSEPORT it detects another name server on the same endpoint,
            // which shared UDP sockets would not.
            let listener = try await streams.bind(place.endpoint, over: place.isTLS ? .tls : .tcp)
            do throws(NameserverError) {
                try await listener.accept()
                if !place.isTLS { datagrams.append(try workers(index, at: listener.endpoint)) }
                places[index].bound = listener.endpoint
                accepting.append(listener)
                return
            } catch {
                await listener.close()
                guard place.endpoint.port == 0, case .endpointInUse = error,
                    choice < Self.maximumPortChoices
                else { throw error }
            }
        }
    }

    /// The endpoints of the settings that answer over UDP and TCP.
    package var openEndpoints: [Endpoint] {
        places.filter { $0.bound != nil && !$0.isTLS }.map(\.endpoint)
    }

    /// Starts sending NOTIFY messages, if an endpoint is open. Returns `false` if they were started
    /// earlier and a secondary now needs another source address, which requires a new `DNSServer`.
    @discardableResult
    package func startNotifying() async throws(NameserverError) -> Bool {
        var present = settings
        present.endpoints = openEndpoints
        let sources = settings.transfer.secondaries.map {
            NotifyService.source(for: $0.endpoint.address, among: present.endpoints)
        }
        if let notifier { return notifier.sources == sources }
        guard !present.endpoints.isEmpty else { return true }
        let service = try await NotifyService(
            settings: present, configured: settings.endpoints, store: store, admission: admission,
            eventLoop: streams.eventLoop)
        notifier = (service, sources)
        return true
    }

    /// Sleeps until the next `Beat` tick or until the task is cancelled. Throws as soon as a UDP
    /// worker fails, and after the sleep if a TCP socket was closed.
    package func pause() async throws(NameserverError) {
        await alarm.signal.wait(untilBeat: Beat.interval)
        if let failure = alarm.failure.withLock({ $0 }) { throw failure }
        if let closed = accepting.first(where: { !$0.isOpen }) {
            throw .workerFailed(reason: "accepting connections on \(closed.endpoint) has ended")
        }
    }

    func close() async {
        notifier?.service.stop()
        for service in datagrams { service.stop() }
        notifier = nil
        datagrams = []
        accepting = []
        await streams.stop()
    }

    /// Binds the UDP sockets of `places[index]` and starts a worker thread for each.
    private func workers(_ index: Int, at endpoint: Endpoint) throws(NameserverError)
        -> DatagramService
    {
        let count = settings.workersPerEndpoint
        let sockets = try (0..<count).map { _ throws(NameserverError) in
            try DatagramSocket(
                endpoint, isShared: count > 1, bufferOctets: settings.socketBufferOctets)
        }
        return try DatagramService(
            sockets: sockets, settings: settings, store: store,
            counters: counters.dropFirst(index * count), admission: admission, dnstap: dnstap
        ) { [alarm] failure in
            alarm.failure.withLock { $0 = failure }
            alarm.signal.send()
        }
    }
}
