import ArgumentParser
import Control
import ControlText
import TerminalText

/// `pipamctl key`
struct Keys: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "key",
        abstract: """
            Manage update keys (TSIG), with which a router, a proxy or Kubernetes adds records.
            """,
        subcommands: [List.self, Add.self, Change.self, Remove.self], defaultSubcommand: List.self)

    /// `pipamctl key list`
    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list",
            abstract: "List the keys with their permissions and their last successful update.")

        @OptionGroup var common: CommonOptions
        @OptionGroup var table: TableOptions

        func validate() throws { try table.check(UpdateKeyListAnswer.self, common) }

        func run() async throws { try await common.show(KeyAPI.list(), text: \.text, in: table) }
    }

    /// `pipamctl key add`
    struct Add: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "add",
            abstract: "Create a TSIG key, and print its client's settings with the secret.",
            discussion: """
                The key is for dynamic updates (RFC 2136), and --for is required. By default it \
                may write in all forward zones that exist now. Only root and the agent's own user \
                may add, change and remove keys.
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var rights: Rights

        func validate() throws {
            guard rights.client == nil else { return }
            let clients = UpdateClient.allValueStrings.joined(separator: ", ")
            throw ValidationError("Name the key's client with --for: \(clients).")
        }

        func run() async throws {
            try await common.withClient {
                try await Keys.print(KeyAPI.add(rights.request), $0, common)
            }
        }
    }

    /// `pipamctl key set`
    struct Change: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "set",
            abstract: "Change a key's permissions or secret, and print its client's settings.",
            discussion: """
                Only the permissions that you give are replaced, or with --add extended. Records \
                that the key may no longer write are removed; on a terminal it lists them first, \
                and asks. The changes are printed on standard error.
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var rights: Rights
        @OptionGroup var question: ChangeQuestion

        @Flag(help: "Add the given zones, networks and types to those that the key has.")
        var add = false

        @Flag(help: "Replace the secret, and keep the records. The old secret stops working.")
        var newSecret = false

        private var request: UpdateKeyRequest {
            var request = rights.request
            request.adds = add
            request.replacesSecret = newSecret
            return request
        }

        func run() async throws {
            try await common.withClient { client in
                guard try await isConfirmed(client) else { return }
                try await Keys.print(KeyAPI.set(request), client, common)
            }
        }

        /// Asks the person at a terminal if the key would lose records.
        private func isConfirmed(_ client: ControlClient) async throws -> Bool {
            var request = request
            guard question.isAsked(common, isDryRun: request.dryRun) else { return true }
            request.dryRun = true
            let present = try await client.answer(to: KeyAPI.list()).keys.first {
                $0.name == request.name
            }
            let shown = try await client.answer(to: KeyAPI.set(request))
            guard shown.key.sets < (present?.sets ?? 0) else { return true }
            try StandardStreams.emit(shown.text)
            return try question.confirm()
        }
    }

    /// `pipamctl key remove`
    struct Remove: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "remove",
            abstract: "Remove a key with its records.")

        @OptionGroup var common: CommonOptions
        @OptionGroup var trial: DryRunOption

        @Argument(help: "The key's name.")
        var name: String

        func run() async throws {
            var request = UpdateKeyRequest(name: name)
            request.dryRun = trial.dryRun
            try await common.show(KeyAPI.remove(request), text: \.text)
        }
    }

    /// Prints the client's settings, which may go into a file, and the changes on standard error.
    private static func print(
        _ call: ControlCall<UpdateKeyAnswer>, _ client: ControlClient, _ common: CommonOptions
    ) async throws {
        let answer = try await common.print(call, of: client, text: \.text)
        guard !common.json, let edit = answer.edit, edit.outcome == .done else { return }
        StandardStreams.complain(
            String((edit.text + section("Warnings", edit.warnings ?? [])).dropLast()))
    }

    /// A key's name and rights.
    struct Rights: ParsableArguments {
        @Argument(help: "The key's name: lowercase letters, digits and hyphens.")
        var name: String

        @Option(
            name: .customLong("for"), help: "Give the key the permissions that this client needs.")
        var client: UpdateClient?

        @Option(
            parsing: .singleValue,
            help: ArgumentHelp(
                """
                Let it write only at and under this name; can be repeated (default: all forward \
                zones).
                """, valueName: "name"))
        var zone: [String] = []

        @Option(
            parsing: .singleValue,
            help: ArgumentHelp(
                """
                Let it write the reverse names of this network; can be repeated (default: all for \
                kea and pipam, else none).
                """, valueName: "prefix"))
        var network: [String] = []

        @Option(
            parsing: .singleValue,
            help: "Let it write only this type of record; can be repeated.")
        var type: [String] = []

        @OptionGroup var trial: DryRunOption

        var request: UpdateKeyRequest {
            var request = UpdateKeyRequest(name: name)
            request.client = client
            request.dryRun = trial.dryRun
            request.zones = zone
            request.networks = network
            request.types = type
            return request
        }
    }
}

extension UpdateClient: ExpressibleByArgument {}
