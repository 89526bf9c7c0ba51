import ArgumentParser
import Control
import ControlText

/// `pipamctl config`
struct Config: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "config",
        abstract:
            "Compare this host's configuration file with the cluster's settings, and apply it.",
        subcommands: [Diff.self, Apply.self, Withdraw.self])

    /// `pipamctl config diff`
    struct Diff: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "diff",
            abstract: "Show where this host's file and the cluster's settings differ.",
            discussion: "Only settings that the cluster shares are compared; secrets never are.")

        @OptionGroup var common: CommonOptions
        @OptionGroup var attention: AttentionOptions
        @OptionGroup var reading: ReadingOptions

        func run() async throws {
            try await common.show(reading.of(SettingsAPI.difference()), text: \.text) { answer in
                attention.exitCode && answer.needsAttention
            }
        }
    }

    /// `pipamctl config apply`
    struct Apply: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "apply",
            abstract: "Apply this host's file to the cluster's settings.",
            discussion: """
                If the hosts share a settings file, or there is only one host, the leader does \
                this automatically. A change that would remove or rename published names waits for \
                plan apply, and the command exits with 2. It exits with 1 if the change was \
                refused.
                """)

        @OptionGroup var common: CommonOptions

        func run() async throws {
            var isRefused = false
            try await common.show(SettingsAPI.apply(), text: \.text) { answer in
                isRefused = answer.outcome == .refused
                return answer.outcome == .held
            }
            if isRefused { throw ExitCode.failure }
        }
    }

    /// `pipamctl config withdraw`
    struct Withdraw: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "withdraw",
            abstract: "Discard a change of settings that waits for plan apply.")

        @OptionGroup var common: CommonOptions

        func run() async throws {
            try await common.show(SettingsAPI.withdraw(), text: \.text)
        }
    }
}
