import AgentStatus
import Inventory
import Logging
import Nameserver
import NameserverOptions
import Problems
import StateStorage
import Threads

/// Logs what a running name server does: sampled queries, transfers, and who reads dnstap. Reports
/// the failures that the server only retries.
struct NameserverLog {
    private static let sampleInterval = Duration.seconds(1)

    let settings: NameserverSettings
    let failures: OngoingFailures
    let logger: Logger

    /// Runs until the task is cancelled.
    func follow(_ server: DNSServer) async {
        async let _ = logSamples(of: server)
        async let _ = logDnstap(of: server)
        async let _ = reportAccepting(of: server)
        await logTransfers(of: server)
    }

    /// Reports for how long the server has been unable to accept connections.
    private func reportAccepting(of server: DNSServer) async {
        defer { failures.clear(.acceptingConnections) }
        while !Task.isCancelled {
            await Task.pause(untilBeat: Beat.interval)
            let problems = server.acceptFailure.map { [Problem.connectionsNotAccepted($0)] }
            failures.set(problems ?? [], of: .acceptingConnections)
        }
    }

    /// Logs sampled queries once a second. They are fetched, since notifying this task would slow
    /// down every query.
    private func logSamples(of server: DNSServer) async {
        guard settings.answers.sampleInterval > 0 else { return }
        while !Task.isCancelled {
            await Task.pause(for: Self.sampleInterval)
            for sample in server.drainSamples() {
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

    /// Logs when a program begins to read dnstap, and when it stops.
    private func logDnstap(of server: DNSServer) async {
        guard let socket = settings.dnstap?.socketPath else { return }
        var reported: Logger.Message?
        var lost: UInt64 = 0
        defer { failures.clear(.sendingDnstap) }
        while !Task.isCancelled {
            await Task.pause(for: Self.sampleInterval)
            // There is no problem before the first attempt.
            guard let status = server.dnstap, status.isRead || status.problem != nil else {
                continue
            }
            let problem = status.problem(at: socket, lostBefore: lost)
            failures.set(problem.map { [$0] } ?? [], of: .sendingDnstap)
            lost = status.lost
            let message: Logger.Message =
                status.isRead
                ? "dnstap is read"
                : "nobody reads dnstap: \(status.problem ?? ""), trying every second"
            guard message != reported else { continue }
            reported = message
            logger.log(
                level: status.isRead ? .notice : .warning, message,
                metadata: ["socket": "\(socket)"])
        }
    }

    /// Logs transfers, and secondaries that do not get changes.
    private func logTransfers(of server: DNSServer) async {
        var reported: [Endpoint: String] = [:]
        var isUsed = false
        while !Task.isCancelled {
            await Task.pause(untilBeat: isUsed ? Self.sampleInterval : Beat.interval)
            let notes = server.drainTransferNotes()
            let secondaries = server.transferStatistics.secondaries
            isUsed = !notes.isEmpty || !secondaries.isEmpty
            for note in notes { log(note) }
            for secondary in secondaries {
                // The remedy identifies the problem; the message has the changing number of zones.
                let problem = secondary.problem?.remedy
                guard problem != reported[secondary.endpoint] else { continue }
                reported[secondary.endpoint] = problem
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
        case .badSignature, .onlySerial, .notify, .notifyHeard, .notifyLost, .notifyRefused: break
        }
    }

    private func log(_ secondary: SecondaryStatus) {
        let metadata: Logger.Metadata = ["secondary": "\(secondary.endpoint)"]
        if let problem = secondary.problem {
            logger.warning(
                "a secondary \(problem.message); \(problem.remedy)", metadata: metadata)
        } else {
            logger.notice("a secondary is no longer reported", metadata: metadata)
        }
    }
}
