import ArgumentParser
import Control
import ControlText
import PipamAgent
import TerminalText

/// The meaning of the exit status, for the help of commands about providers.
private let statuses = """
    The exit status is 0 if everything is up to date, 2 if something needs your attention, and 1 \
    if it failed.
    """

/// `pipam reconcile`
struct Reconcile: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "reconcile",
        abstract: "Compare all records at other servers, and correct them.",
        discussion: """
            Uses the agent if one runs. Nothing is written to a zone that you never approved: see \
            --approve, pipamctl plan apply and dns.powerdns.auto_approve. \(statuses)
            """)

    @OptionGroup var common: CommonOptions

    @Flag(help: "Show what would be written, and write nothing.")
    var dryRun = false

    @Flag(help: "Approve zones that were never written to.")
    var approve = false

    @Flag(help: "Approve, and also carry out the steps that the brakes hold back now.")
    var force = false

    @Flag(help: "Resume publishing, which pipam clean has paused.")
    var resume = false

    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        try await failing(asJSON: json) {
            let request = ReconcileRequest(dryRun: dryRun, approve: approve, force: force)
            // A dry run changes nothing, and shows the plans of a paused cluster too.
            let resumes = resume && !dryRun
            let answer = try await ProviderVerbs.reconcile(
                path: common.config, environment: common.environment, request, resumes: resumes,
                warn: StandardStreams.complain(_:))
            try show(
                answer, asJSON: json, text: answer.text, needsAttention: answer.needsAttention)
        }
    }
}

/// `pipam clean`
struct Clean: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "clean",
        abstract: "Remove all of pipam's records from other servers, and pause writing to them.",
        discussion: """
            On a terminal it first lists what goes, and asks. It uses the agent if one runs. \
            Records without pipam's mark, and records that somebody \
            changed by hand, stay. At IPAM servers, objects that people created or edited stay, \
            and only lose the mark. pipamctl publish resume writes everything again. \(statuses)
            """)

    @OptionGroup var common: CommonOptions

    @Flag(help: "Read the guests first, and remove only their present records.")
    var collect = false

    @Flag(help: "Show what would be removed, and remove nothing.")
    var dryRun = false

    @Option(help: "Clean only this provider, even if it is no longer in the configuration.")
    var provider: String?

    @Flag(
        help: "Forget a provider that is no longer in the configuration, and remove nothing there.")
    var forget = false

    @Flag(help: "List what would be released at IPAM servers, ask, and delete it too.")
    var purge = false

    @Flag(help: "Do not ask, even on a terminal or with --purge.")
    var yes = false

    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        try await failing(asJSON: json) {
            if !dryRun, !forget, purge || !yes && Terminal.isThere { try await confirm() }
            let answer = try await clean(dryRun: dryRun, purge: purge)
            try show(
                answer, asJSON: json, text: answer.text, needsAttention: answer.needsAttention)
        }
    }

    private func clean(dryRun: Bool, purge: Bool) async throws -> CleanAnswer {
        try await ProviderVerbs.clean(
            path: common.config, environment: common.environment,
            CleanRequest(
                collect: collect, dryRun: dryRun, provider: provider, forget: forget, purge: purge),
            warn: StandardStreams.complain(_:))
    }

    /// Lists what goes, and throws unless a person agrees. Without a terminal, only what --purge
    /// adds needs that.
    private func confirm() async throws {
        let planned = try await clean(dryRun: true, purge: false)
        let usual = !yes && Terminal.isThere ? planned.removalLines : nil
        let lines = (usual ?? []) + (purge ? planned.purgeLines ?? [] : [])
        lines.forEach(StandardStreams.complain(_:))
        guard !lines.isEmpty, !yes, !Terminal.agrees(to: "Delete these?") else { return }
        throw ControlError.conflict(
            "nothing was deleted",
            remedy: "add --yes to delete them" + (purge ? ", or leave --purge out" : ""))
    }
}

/// `pipam health`
struct Health: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "health",
        abstract: "Check the agent and its providers, for monitoring.",
        discussion: """
            The exit status is 0 without errors, 2 if pipamctl status lists one or no agent runs, \
            and 1 if the check itself failed. Notices fail nothing.
            """)

    @OptionGroup var common: CommonOptions

    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        try await failing(asJSON: json) {
            let answer = try await ProviderVerbs.health(
                path: common.config, environment: common.environment,
                warn: StandardStreams.complain(_:)
            )
            try show(
                answer, asJSON: json, text: answer.text, needsAttention: !answer.isHealthy)
        }
    }
}
