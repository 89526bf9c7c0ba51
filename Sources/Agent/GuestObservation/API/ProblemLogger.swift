import Logging
import Problems
import Proxmox

/// Logs a problem when it appears and when it is over, not at every collection. Only a full
/// collection shows that a problem is over, since the others do not read everything.
struct ProblemLogger {
    private let logger: Logger
    private var logged: Set<Problem> = []
    private var failure: ProxmoxError?

    init(logger: Logger) {
        self.logger = logger
    }

    /// Logs that Proxmox answers again, if the previous poll had failed.
    mutating func logRecovery() {
        guard failure != nil else { return }
        logger.notice("Proxmox answers again")
        failure = nil
    }

    /// Logs the new problems of a successful collection, and after a full one those that are over.
    ///
    /// - Parameter isFull: a full collection ended with it.
    mutating func log(_ problems: [Problem], isFull: Bool) {
        let present = Set(problems)
        for problem in problems where !logged.contains(problem) {
            logger.warning(
                "\(problem.message)",
                metadata: ["about": "\(problem.subject)", "remedy": "\(problem.remedy)"])
        }
        guard isFull else {
            logged.formUnion(present)
            return
        }
        for problem in logged.subtracting(present).sorted() {
            logger.info("over: \(problem.message)", metadata: ["about": "\(problem.subject)"])
        }
        logged = present
    }

    /// Logs a failed collection, unless the error is the same as last time.
    mutating func log(_ error: ProxmoxError) {
        guard error != failure else { return }
        failure = error
        logger.warning("\(error), keeping what is known", metadata: ["remedy": "\(error.remedy)"])
    }
}
