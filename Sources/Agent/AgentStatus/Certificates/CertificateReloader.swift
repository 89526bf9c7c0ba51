import Nameserver
import Problems

/// Decides which certificate DNS over TLS uses, each time its files are read. If they cannot be
/// used, the certificate in use stays. Files that have just changed are read a second time first,
/// since certificate and key are two files and are not replaced together.
struct CertificateReloader {
    /// The outcome of a check, for the log.
    enum Action: Equatable {
        case nothing
        /// Another certificate is in use.
        case taken(CertificateDates)
        /// The new files are not used, for this reason.
        case refused(ServerCertificateFiles.Failure)
    }

    private typealias Reading = Result<
        ServerCertificateFiles.Content, ServerCertificateFiles.Failure
    >

    private let files: ServerCertificateFiles
    private let served: ServedIdentity
    /// The file content that the last decision was about.
    private var judged: Reading?
    /// Changed content that was read once so far.
    private var unsettled: Reading?
    /// When a refused certificate that is not valid yet becomes valid.
    private var beginsSeconds: Int64?

    init(_ files: ServerCertificateFiles, served: ServedIdentity) {
        self.files = files
        self.served = served
    }

    /// Reads the files. The first content is used at once.
    mutating func check(atSeconds seconds: Int64) -> Action {
        if let begins = beginsSeconds, begins <= seconds { judged = nil }
        let reading = Reading { () throws(ServerCertificateFiles.Failure) in try files.read() }
        guard reading != judged else {
            unsettled = nil
            return .nothing
        }
        guard judged == nil || reading == unsettled else {
            unsettled = reading
            return .nothing
        }
        judged = reading
        unsettled = nil
        beginsSeconds = nil
        do {
            return try judge(reading.get(), atSeconds: seconds)
        } catch {
            return .refused(
                error as? ServerCertificateFiles.Failure
                    ?? .init("\(error)", remedy: "renew the files"))
        }
    }

    /// Starts serving the certificate in `content`, unless it is outside its validity period while
    /// the current one is still valid.
    private mutating func judge(
        _ content: ServerCertificateFiles.Content, atSeconds seconds: Int64
    ) throws -> Action {
        let identity = try files.identity(of: content)
        let dates = CertificateDates(identity)
        if dates.isOutside(atSeconds: seconds),
            let problem = dates.problem(of: files.certificate, atSeconds: seconds),
            let current = served.current,
            !CertificateDates(current).isOutside(atSeconds: seconds)
        {
            if seconds < dates.notBeforeSeconds { beginsSeconds = dates.notBeforeSeconds }
            return .refused(.init(problem.message, remedy: problem.remedy))
        }
        try served.replace(with: identity)
        return .taken(dates)
    }
}
