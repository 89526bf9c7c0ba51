import ArgumentParser
import Control
import ControlText
import TerminalText

/// `pipamctl plan`
struct Plan: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Show and approve changes at providers.",
        subcommands: [Show.self, Apply.self])

    /// Options that select plans.
    struct Selection: ParsableArguments {
        @Option(help: "Only plans of this provider.")
        var provider: String?

        @Option(help: "Only plans of this zone.", completion: AgentCompletion.zones)
        var zone: String?
    }

    /// `pipamctl plan show`
    struct Show: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Show what would change at the providers, and conflicts.")

        @OptionGroup var common: CommonOptions
        @OptionGroup var attention: AttentionOptions
        @OptionGroup var selection: Selection

        func run() async throws {
            let query = PlanQuery(provider: selection.provider, zone: selection.zone)
            try await common.show(.plan(query), text: \.text) { plan in
                attention.exitCode && plan.needsAttention
            }
        }
    }

    /// `pipamctl plan apply`
    struct Apply: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Approve the plans and carry them out.",
            discussion: "Exit with status 2 if something could not be done.")

        @OptionGroup var common: CommonOptions
        @OptionGroup var selection: Selection

        @Flag(help: "Also carry out the steps that the brake holds back now.")
        var force = false

        func run() async throws {
            try await common.show(
                try .apply(
                    .init(force: force, provider: selection.provider, zone: selection.zone)),
                text: \.text, needsAttention: \.needsAttention)
        }
    }
}

/// `pipamctl adopt`
struct Adopt: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Take over records made by hand that equal pipam's.",
        discussion: """
            Exit with status 2 if some differ and were left alone, or if a provider did not answer.
            """)

    @OptionGroup var common: CommonOptions

    @Argument(help: "The zone.", completion: AgentCompletion.zones)
    var zone: String

    @Flag(help: "Only show what would be taken over.")
    var dryRun = false

    @Flag(help: "At an IPAM server: release what was taken over. Nothing is deleted.")
    var undo = false

    func run() async throws {
        try await common.show(
            try .adopt(.init(zone: zone, dryRun: dryRun, undo: undo)), text: \.text,
            needsAttention: \.needsAttention)
    }
}

/// `pipamctl collect`
struct Collect: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Read all guests from the cluster now.",
        discussion: "Exit with status 2 if something could not be read.")

    @OptionGroup var common: CommonOptions

    func run() async throws {
        try await common.show(.collect, text: \.text, needsAttention: \.needsAttention)
    }
}

/// `pipamctl publish`
struct Publish: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Pause or resume writing to providers.", subcommands: [Pause.self, Resume.self])

    /// `pipamctl publish pause`
    struct Pause: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Stop writing to providers until publish resume.")

        @OptionGroup var common: CommonOptions

        func run() async throws {
            try await common.show(.setPublishing(isPaused: true), text: \.text)
        }
    }

    /// `pipamctl publish resume`
    struct Resume: AsyncParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Write to providers again.")

        @OptionGroup var common: CommonOptions

        func run() async throws {
            try await common.show(.setPublishing(isPaused: false), text: \.text)
        }
    }
}

/// `pipamctl events`
struct Events: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Show what happened in the agent, oldest first.",
        discussion: "With --json one JSON object a line.")

    @OptionGroup var common: CommonOptions

    @Option(help: ArgumentHelp("Start with this event.", valueName: "index"))
    var from: UInt64 = 0

    @Flag(help: "Wait for new events until interrupted.")
    var follow = false

    func run() async throws {
        try await common.withClient { client in
            var failure: (any Error)?
            try await client.events(from: from, follow: follow) { line in
                do {
                    try StandardStreams.emit(
                        common.json ? line : Array(try Event(line: line).text.utf8))
                    return true
                } catch {
                    failure = error
                    return false
                }
            }
            if let failure { throw failure }
        }
    }
}
