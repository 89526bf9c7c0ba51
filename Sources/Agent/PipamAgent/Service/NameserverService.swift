import AgentStatus
import Inventory
import Logging
import Nameserver
import Problems
import ServiceLifecycle
import Threads

/// Answers DNS until the agent stops. If it cannot listen, for example because the port is taken or
/// an address is missing, the problem is reported and listening is tried again. The rest of the
/// agent works without it.
struct NameserverService: Service {
    private static let retryInterval = Duration.seconds(5)
    private static let sampleInterval = Duration.seconds(1)

    let settings: NameserverSettings
    let store: ZoneStore
    /// The certificate of DNS over TLS.
    let identity: ServedIdentity
    let parts: PartStatus
    let statistics: StatisticsSource
    let logger: Logger
    /// Returns when there are zones to answer from.
    var restored: @Sendable () async -> Void = {}

    func run() async throws {
        await cancelWhenGracefulShutdown {
            await restored()
            while !Task.isCancelled {
                await serve()
                await Task.pause(for: Self.retryInterval)
            }
        }
    }

    private func serve() async {
        let server = DNSServer(settings: settings, store: store, identity: identity) { endpoints in
            let plain = settings.endpoints.count
            let names = endpoints.enumerated().map { index, endpoint in
                index < plain ? "\(endpoint)" : "\(endpoint) TLS"
            }
            parts.update { $0.nameserver = .init(endpoints: names) }
            parts.set([], of: .nameServer)
            for endpoint in names {
                logger.notice("DNS answers", metadata: ["endpoint": "\(endpoint)"])
            }
        }
        statistics.replace(with: server)
        // Cancelled when the server ends and this scope is left.
        async let _ = logSamples(of: server)
        async let _ = logTransfers(of: server)
        async let _ = logDnstap(of: server)
        do throws(NameserverError) {
            try await server.run()
        } catch {
            let listening = NameserverListening(error)
            let problem = listening.problem
            parts.update { $0.nameserver = .init(taken: listening.taken) }
            guard parts.set([problem], of: .nameServer) else { return }
            logger.error("\(problem), retrying every \(Self.retryInterval)")
        }
    }

    /// Logs sampled queries once a second. They are fetched, since notifying this task would slow
    /// down every query.
    private func logSamples(of server: DNSServer) async {
        guard settings.answers.sampleInterval > 0 else { return }
        while !Task.isCancelled {
            await Task.pause(for: Self.sampleInterval)
            for sample in server.takeSamples() {
                logger.info(
                    "DNS query",
                    metadata: [
                        "client": "\(sample.client.map { "\($0)" } ?? "-")",
                        "name": "\(sample.name.map { "\($0)" } ?? "-")",
                        "type": "\(sample.type)", "transport": "\(sample.transport)",
                        "rcode": "\(sample.code.map { "\($0)" } ?? "-")",
                        "bytes": "\(sample.sizeOctets)",
                    ])
            }
        }
    }
}

extension NameserverService {
    /// Logs when a program begins to read dnstap, and when it stops.
    private func logDnstap(of server: DNSServer) async {
        guard let socket = settings.dnstap?.socketPath else { return }
        var told: DnstapStatus?
        while !Task.isCancelled {
            await Task.pause(for: Self.sampleInterval)
            guard let status = server.dnstap.flatMap(DnstapStatus.init), status != told
            else { continue }
            told = status
            switch status {
            case .isRead: logger.notice("dnstap is read", metadata: ["socket": "\(socket)"])
            case .isNotRead(let problem):
                logger.warning(
                    "nobody reads dnstap: \(problem), trying every second",
                    metadata: ["socket": "\(socket)"])
            }
        }
    }

    /// Whether dnstap is read, without the counts.
    private enum DnstapStatus: Equatable {
        case isRead
        case isNotRead(problem: String)

        /// `nil` before the first attempt.
        init?(_ statistics: DnstapStatistics) {
            if statistics.isRead {
                self = .isRead
            } else if let problem = statistics.problem {
                self = .isNotRead(problem: problem)
            } else {
                return nil
            }
        }
    }

    /// Logs transfers, and secondaries that do not get notices.
    private func logTransfers(of server: DNSServer) async {
        var told: [Endpoint: String] = [:]
        var isUsed = false
        while !Task.isCancelled {
            await Task.pause(untilBeat: isUsed ? Self.sampleInterval : Beat.interval)
            let (notes, secondaries) = (
                server.takeTransferNotes(), server.transferStatistics.secondaries
            )
            isUsed = !notes.isEmpty || !secondaries.isEmpty
            for note in notes { log(note) }
            for secondary in secondaries {
                // The remedy identifies the problem; the message has the changing number of zones.
                let problem = secondary.problem?.remedy
                guard problem != told[secondary.endpoint] else { continue }
                told[secondary.endpoint] = problem
                log(secondary)
            }
        }
    }

    private func log(_ note: TransferNote) {
        let metadata: Logger.Metadata = [
            "zone": "\(note.zone.map { "\($0)" } ?? "-")",
            "client": "\(note.client.map { "\($0)" } ?? "-")",
        ]
        switch note.event {
        case .wholeZone: logger.info("zone transferred", metadata: metadata)
        case .changes: logger.info("changes of a zone transferred", metadata: metadata)
        case .refused: logger.notice("transfer of a zone refused", metadata: metadata)
        case .badSignature: logger.notice("signature of a request refused", metadata: metadata)
        case .onlySerial, .notice, .noticeHeard, .noticeLost, .noticeRefused: break
        }
    }

    private func log(_ secondary: SecondaryStatus) {
        let metadata: Logger.Metadata = ["secondary": "\(secondary.endpoint)"]
        if let problem = secondary.problem {
            logger.warning(
                "a secondary \(problem.message); \(problem.remedy)", metadata: metadata)
        } else {
            logger.notice("a secondary answers NOTIFY again", metadata: metadata)
        }
    }
}
