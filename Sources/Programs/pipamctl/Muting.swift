import ArgumentParser
import Control
import ControlText

/// `pipamctl problem`
struct Problem: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "problem",
        abstract: "List problems, and mute those that you accept.",
        subcommands: [List.self, Mute.self, Unmute.self])

    /// The problems that a command is about.
    struct Choice: ParsableArguments {
        @OptionGroup var trial: DryRunOption

        @Argument(
            help: "The problem's code, such as two_hosts.", completion: AgentCompletion.problems)
        var code: String

        @Argument(
            help: "A guest, host, address or other subject, as pipamctl problem list shows it.")
        var subject: [String] = []

        var request: MuteRequest { .init(code: code, subjects: subject, dryRun: trial.dryRun) }
    }

    /// `pipamctl problem list`
    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list",
            abstract: "List the problems with all their remedies, and how to mute each.")

        @OptionGroup var common: CommonOptions
        @OptionGroup var reading: ReadingOptions

        func run() async throws {
            try await common.show(reading.of(ProblemAPI.list()), text: \.text)
        }
    }

    /// `pipamctl problem mute`
    struct Mute: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "mute",
            abstract: "Accept a problem, so that it is neither sent nor listed as to do.",
            discussion: """
                Without a subject it mutes those that have the problem now; a further one shows \
                again. A muted error still fails pipam health. For a host that is off at times, \
                mute proxmox_host_offline with its name while it runs: that covers all that \
                follows from its absence.
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var choice: Choice

        func run() async throws {
            try await common.show(ProblemAPI.mute(choice.request), text: \.mutingText)
        }
    }

    /// `pipamctl problem unmute`
    struct Unmute: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "unmute",
            abstract: "Show and send a muted problem again.",
            discussion: "Without a subject it ends all mutes of the code.")

        @OptionGroup var common: CommonOptions
        @OptionGroup var choice: Choice

        func run() async throws {
            try await common.show(ProblemAPI.unmute(choice.request), text: \.mutingText)
        }
    }
}
