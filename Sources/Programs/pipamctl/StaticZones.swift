import ArgumentParser
import Control
import ControlText

extension Zone {
    /// `pipamctl zone import`
    struct Import: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "import",
            abstract: "Replace your records of a zone with those of a zone file.",
            discussion: """
                Your records that are not in the file are removed, unless you give --merge. \
                Records of guests stay, \
                unless you give --replace. A new zone gets its SOA record from the file. On \
                a terminal the command shows what would change, and asks. If something is wrong \
                with the file, nothing is changed, and the exit status is 1.
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var question: ChangeQuestion

        @Argument(
            help: "A zone file, or another one with records; - for standard input.",
            completion: .file())
        var file: String

        @Option(
            help: "The zone (default: that of the file's SOA record).",
            completion: AgentCompletion.zones)
        var zone: String?

        @Option(
            name: .customLong("if-version"),
            help: ArgumentHelp(
                "Refuse if records changed since --dry-run showed this version.",
                valueName: "version"))
        var version: UInt64?

        @Flag(help: "Add the file's records to yours, and remove none.")
        var merge = false

        @Flag(help: "Replace guests' records of the same name and type.")
        var replace = false

        @Flag(help: "Only show what would change.")
        var dryRun = false

        func run() async throws {
            let outcome = try await common.withClient { client in
                let text = try ZoneFileReader.read(file)
                let change = ZoneChangeDialog(
                    client: client, common: common, question: question, file: file,
                    isDryRun: dryRun, takesNames: replace
                ) { isDryRun, shown in
                    var request = ZoneImportRequest(
                        zone: zone, version: shown ?? version, replace: replace, dryRun: isDryRun)
                    request.merge = merge
                    return .importZone(request, text: text)
                }
                return try await change.run()
            }
            if outcome == nil || outcome == .refused { throw ExitCode.failure }
        }
    }

    /// `pipamctl zone add`
    struct Add: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "add", abstract: "Add a zone for records of your own.")

        @OptionGroup var common: CommonOptions

        @Argument(help: "The zone.")
        var zone: String

        @Option(help: "The first name server of its SOA record.")
        var primary: String?

        @Option(help: "The mailbox of its SOA record, as a name.")
        var contact: String?

        @Option(help: "Remove the zone and its records after this many days.")
        var days: UInt32?

        @Flag(help: "Take names from guests that have them.")
        var replace = false

        @Flag(help: "Only show what would change.")
        var dryRun = false

        func run() async throws {
            let request = ZoneAddRequest(
                zone: zone, primary: primary, contact: contact, days: days, replace: replace,
                dryRun: dryRun)
            try await common.show(try .addZone(request), text: \.text)
        }
    }

    /// `pipamctl zone remove`
    struct Remove: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "remove",
            abstract: "Remove a zone of your own, or your records of any zone.",
            discussion: """
                Zones of the settings stay, with the records of guests. On a terminal the command \
                shows what would be removed, and asks.
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var question: ChangeQuestion

        @Argument(help: "The zone.", completion: AgentCompletion.zones)
        var zone: String

        @Flag(help: "Remove its records too; without this the zone must be empty.")
        var withRecords = false

        @Flag(help: "Only show what would be removed.")
        var dryRun = false

        func run() async throws {
            let outcome = try await common.withClient { client in
                let change = ZoneChangeDialog(
                    client: client, common: common, question: question, isDryRun: dryRun,
                    takesNames: false, takesRecords: withRecords
                ) { isDryRun, shown in
                    try .removeZone(
                        ZoneRemoveRequest(
                            zone: zone, withRecords: withRecords, version: shown, dryRun: isDryRun))
                }
                return try await change.run()
            }
            if outcome == nil { throw ExitCode.failure }
        }
    }

    /// `pipamctl zone undo`
    struct Undo: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "undo",
            abstract: "Take back the last import, addition or removal of a zone.",
            discussion: """
                Run it on any host. Later changes stay, and are listed. Running it twice \
                changes nothing more; --redo brings back what was undone.
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var question: ChangeQuestion

        @Argument(help: "The zone.", completion: AgentCompletion.zones)
        var zone: String

        @Flag(help: "Take names back from guests that use them now.")
        var replace = false

        @Flag(help: "Bring back what the last undo took back.")
        var redo = false

        @Flag(help: "Only show what would change.")
        var dryRun = false

        func run() async throws {
            let outcome = try await common.withClient { client in
                let change = ZoneChangeDialog(
                    client: client, common: common, question: question, isDryRun: dryRun,
                    takesNames: replace
                ) { isDryRun, shown in
                    try .undoZone(
                        ZoneUndoRequest(
                            zone: zone, version: shown, replace: replace, dryRun: isDryRun,
                            redo: redo))
                }
                return try await change.run()
            }
            if outcome == nil { throw ExitCode.failure }
        }
    }
}
