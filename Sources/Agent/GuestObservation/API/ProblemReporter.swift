import Logging
import Problems
import Proxmox

/// Logs a problem when it appears and when it is over, not at every collection. Only a full
/// collection shows that a problem is over, since the others do not read everything.
struct ProblemReporter {
    private let logger: Logger
    private var known: Set<Problem> = []
    private var failure: ProxmoxError?

    init(logger: Logger) {
        self.logger = logger
    }

    /// Called when the list of guests was read.
    mutating func reportAnswer() {
        guard failure != nil else { return }
        logger.notice("Proxmox answers again")
        failure = nil
    }

    /// Called after a collection that succeeded.
    ///
    /// - `isFull`: a full collection ended with it.
    mutating func report(_ problems: [Problem], isFull: Bool) {
        let present = Set(problems)
        for problem in problems where !known.contains(problem) {
            logger.warning(
                "\(problem.message)",
                metadata: ["about": "\(problem.subject)", "remedy": "\(problem.remedy)"])
        }
        guard isFull else {
            known.formUnion(present)
            return
        }
        for problem in known.subtracting(present).sorted() {
            logger.info("over: \(problem.message)", metadata: ["about": "\(problem.subject)"])
        }
        known = present
    }

    /// Called after a collection that failed.
    mutating func report(_ error: ProxmoxError) {
        guard error != failure else { return }
        failure = error
        logger.warning("\(error), keeping what is known", metadata: ["remedy": "\(error.remedy)"])
    }
}
