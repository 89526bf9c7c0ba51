import Inventory
package import Logging
package import Nameserver
import Problems
import ServiceLifecycle
import Threads

/// Uses a new certificate for DNS over TLS as soon as its files change. The files are read every
/// few seconds, not watched: they are small, and they may be replaced through links, directories
/// and other file systems, which inotify(7) does not report well.
package struct CertificateService: Service {
    private static let interval = Duration.seconds(5)

    private let files: ServerCertificateFiles
    private let served: ServedIdentity
    private let parts: PartStatus
    private let logger: Logger
    private let clock: @Sendable () async -> UInt64

    /// Creates the service. `clock` gives the time for validity checks, in seconds since 1970.
    package init(
        _ files: ServerCertificateFiles, served: ServedIdentity, parts: PartStatus,
        logger: Logger, clock: @escaping @Sendable () async -> UInt64
    ) {
        self.clock = clock
        self.files = files
        self.served = served
        self.parts = parts
        self.logger = logger
        parts.update { $0.certificate = PartStatus.ServerCertificate() }
    }

    package func run() async throws {
        await cancelWhenGracefulShutdown {
            var reloader = CertificateReloader(files, served: served)
            var warned: CertificateDates?
            while !Task.isCancelled {
                let now = Int64(clamping: await clock())
                log(reloader.check(atSeconds: now))
                let dates = served.current.map(CertificateDates.init)
                if let dates, dates != warned, let problem = dates.problem(of: "it", atSeconds: now)
                {
                    logger.warning("the certificate of DNS over TLS: \(problem)")
                    warned = dates
                }
                await Task.pause(untilBeat: Self.interval)
            }
        }
    }

    private func log(_ action: CertificateReloader.Action) {
        switch action {
        case .nothing:
            break
        case .taken(let dates):
            parts.update { $0.certificate = .init(dates: dates) }
            parts.set([], of: .certificateFiles)
            logger.notice(
                "certificate of DNS over TLS read",
                metadata: [
                    "file": "\(files.certificate)",
                    "until": "\(UTCText.minute(dates.notAfterSeconds))",
                ])
        case .refused(let failure):
            let problem = Problem.tlsCertificateUnusable(
                failure, path: files.certificate, hasFormer: served.current != nil)
            parts.set([problem], of: .certificateFiles)
            logger.error("the certificate of DNS over TLS: \(problem)")
        }
    }
}
