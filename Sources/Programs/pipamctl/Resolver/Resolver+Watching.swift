import ArgumentParser
import Control
import ControlText

extension Resolver {
    /// The resolver that a command is about.
    struct Choice: ParsableArguments {
        @OptionGroup var trial: DryRunOption

        @Argument(help: "The resolver's address, such as 10.0.0.53 or 10.0.0.53:5353.")
        var address: String

        var request: ResolverRequest { .init(address: address, dryRun: trial.dryRun) }
    }

    /// `pipamctl resolver watch`
    struct Watch: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "watch",
            abstract: "Check a resolver every five minutes, and report when names stop working.",
            discussion: """
                pipamctl status shows the result. Repeated failure is a notice, for a zone that \
                once passed there or that guests have moved to. Up to eight resolvers can be \
                watched.
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var choice: Choice

        func run() async throws {
            try await common.show(ResolverAPI.watch(choice.request), text: \.text)
        }
    }

    /// `pipamctl resolver unwatch`
    struct Unwatch: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "unwatch",
            abstract: "Stop checking a resolver.")

        @OptionGroup var common: CommonOptions
        @OptionGroup var choice: Choice

        func run() async throws {
            try await common.show(ResolverAPI.unwatch(choice.request), text: \.text)
        }
    }

    /// `pipamctl resolver dismiss`
    struct Dismiss: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "dismiss",
            abstract: "Hide the reminder to connect a resolver.")

        @OptionGroup var common: CommonOptions
        @OptionGroup var trial: DryRunOption

        func run() async throws {
            try await common.show(ResolverAPI.dismiss(.init(dryRun: trial.dryRun)), text: \.text)
        }
    }
}
