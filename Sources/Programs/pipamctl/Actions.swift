import ArgumentParser
import Control
import ControlText
import TerminalText

/// `pipamctl plan`
struct Plan: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "plan",
        abstract: "Show and approve changes at providers, such as PowerDNS or NetBox.",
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
            commandName: "show",
            abstract: "Show what would change at the providers, and conflicts.",
            discussion: """
                The plan includes what the brake holds back. pipam's own name server is listed as \
                the provider pipam, and settings that wait for approval as the provider settings.
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var attention: AttentionOptions
        @OptionGroup var selection: Selection

        func run() async throws {
            let query = PlanQuery(provider: selection.provider, zone: selection.zone)
            try await common.show(ProviderAPI.plan(query), text: \.text) { plan in
                attention.exitCode && plan.needsAttention
            }
        }
    }

    /// `pipamctl plan apply`
    struct Apply: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "apply",
            abstract: "Approve the plans and carry them out.",
            discussion: """
                Nothing is written to a zone before its first plan is approved. If a provider does \
                not answer, the plans of the others are still carried out. Exits with 2 if \
                something is left to do, conflicts included.
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var selection: Selection

        @Flag(
            help: """
                Carry out, once, the steps that the brake holds back, and approve neither first \
                plans nor settings. pipam's own zones are released together, so with --zone this \
                works only if no other zone holds anything back.
                """)
        var force = false

        func run() async throws {
            try await common.show(
                ProviderAPI.apply(
                    .init(force: force, provider: selection.provider, zone: selection.zone)),
                text: \.text, needsAttention: \.needsAttention)
        }
    }
}

/// `pipamctl adopt`
struct Adopt: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "adopt",
        abstract: "Take over records at a provider that were made by hand and match pipam's.",
        discussion: """
            Records that differ are left alone and listed. Exits with 2 if there are any, or if a \
            provider did not answer.
            """)

    @OptionGroup var common: CommonOptions

    @Argument(
        help: "A zone such as example.com, the cluster's name in NetBox, or phpipam.",
        completion: AgentCompletion.zones)
    var zone: String

    @Flag(help: "Only show what would be taken over.")
    var dryRun = false

    @Flag(
        help: "At an IPAM server, release what was taken over: it stays there without pipam's mark."
    )
    var undo = false

    func run() async throws {
        try await common.show(
            ProviderAPI.adopt(.init(zone: zone, dryRun: dryRun, undo: undo)), text: \.text,
            needsAttention: \.needsAttention)
    }
}

/// `pipamctl collect`
struct Collect: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "collect",
        abstract: "Poll Proxmox for all guests now, and wait for the result.",
        discussion: """
            It also asks guest agents for their addresses, waits up to five seconds for them, and \
            says how many guests were not asked. Other hosts with pipam poll their guests \
            themselves: run it there too. Exits with 2 if something could not be read.
            """)

    @OptionGroup var common: CommonOptions

    func run() async throws {
        try await common.show(GuestAPI.collect(), text: \.text, needsAttention: \.needsAttention)
    }
}

/// `pipamctl publish`
struct Publish: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "publish",
        abstract: "Pause or resume writing to providers.", subcommands: [Pause.self, Resume.self])

    /// `pipamctl publish pause`
    struct Pause: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "pause",
            abstract: "Stop writing to providers until publish resume.",
            discussion: "The agent keeps reading guests and answering DNS queries.")

        @OptionGroup var common: CommonOptions

        func run() async throws {
            try await common.show(ProviderAPI.pause(), text: \.text)
        }
    }

    /// `pipamctl publish resume`
    struct Resume: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "resume",
            abstract: "Write to providers again.")

        @OptionGroup var common: CommonOptions

        func run() async throws {
            try await common.show(ProviderAPI.resume(), text: \.text)
        }
    }
}

/// `pipamctl events`
struct Events: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "events",
        abstract: "Show what happened in the agent, oldest first.",
        discussion: """
            Events are commands that changed the state, plans, writes and problems. The agent \
            keeps the last 10,000, and reports which ones a slow reader missed. With --json each \
            line is one JSON object.
            """)

    @OptionGroup var common: CommonOptions

    @Option(
        help: ArgumentHelp(
            "Start with the event of this index; 0 is the oldest one kept.", valueName: "index"))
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
