import ArgumentParser
import GuardedFiles
import NodeEnrolment
import PipamAgent
import TerminalText

/// `pipam enroll`
struct Enroll: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "enroll",
        abstract: "Make this host a member of the cluster, or renew its certificate.",
        discussion: """
            Run it as root before the agent starts, and once a day. It does only what is due, and \
            uses no network. The first host founds the cluster in cluster.directory. The exit \
            status is 0 if all is done or the agent can run without the rest, 75 if the directory \
            cannot be written now, and 1 if something needs your attention.
            """)

    @OptionGroup var common: CommonOptions

    @Flag(help: "Show what would be done, and change nothing.")
    var dryRun = false

    @Flag(help: "Create a new cluster, on a host that shares no directory with others.")
    var newCluster = false

    @Flag(help: "Do nothing on a host that shares no directory with others.")
    var ifShared = false

    @Flag(name: .customLong("rotate-ca"), help: "Replace the cluster's CA.")
    var rotateCA = false

    @Option(help: "Forget a node that is gone for good, by its UUID.")
    var forget: String?

    func run() async throws {
        try await failing {
            var options = Enrolment.Options()
            options.isDryRun = dryRun
            options.foundsCluster = newCluster
            options.needsSharedDirectory = ifShared
            options.rotatesCA = rotateCA
            options.nodeToForget = forget
            do {
                let report = try await Enrolment.run(
                    path: common.config, environment: common.environment, options,
                    warn: { JournalStream.complain($0, .warning) })
                report.warnings.forEach { JournalStream.complain("pipam: \($0)", .warning) }
                try StandardStreams.emit(text(report))
            } catch let error as OperationError where error.isTransient {
                JournalStream.complain("pipam: \(error)")
                throw ExitCode.later
            }
        }
    }

    private func text(_ report: EnrolmentReport) -> String {
        let start = dryRun ? "would have: " : ""
        let lines = report.actions.isEmpty ? ["nothing to do"] : report.actions.map { start + $0 }
        return lines.map { $0 + "\n" }.joined()
    }
}
