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
                Guests' records stay; if the file gives a guest's name another address, it is \
                refused without --replace. A new zone takes its SOA values and serial from the \
                file; a zone from the settings keeps its own.

                The file may use $ORIGIN, $TTL, $GENERATE, and $INCLUDE of files in or under its \
                folder. Exports from Windows and DNS hosters work too. With --zone it may also be \
                a hosts file, the settings of Pi-hole, dnsmasq, Unbound or RouterOS, tables in \
                CSV, Markdown or .xlsx, or JSON or YAML with records. Save these as UTF-8.

                Records outside the zone, ALIAS records and a CNAME at the apex are skipped with a \
                warning. For a child zone that pipam also serves, only the NS, DS and glue records \
                are read.

                On a terminal the command shows what would change and asks, unless you give --yes \
                or --json or the file is standard input. If the file has an error, its line is \
                reported, nothing is changed, and the exit status is 1.
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var question: ChangeQuestion
        @OptionGroup var columns: ColumnOption

        @Argument(
            help: "A zone file or another file with records; - for standard input.",
            completion: .file())
        var file: String

        @Option(
            help: """
                The zone (default: that of the file's SOA record). Required if the file calls it \
                only @.
                """,
            completion: AgentCompletion.zones)
        var zone: String?

        @Option(
            name: .customLong("if-version"),
            help: ArgumentHelp(
                """
                Refuse if any of your records changed since --dry-run --json showed this version.
                """,
                valueName: "version"))
        var version: UInt64?

        @Flag(help: "Add the file's records to yours, and remove none.")
        var merge = false

        @Option(
            help: "Give the file's DHCP leases to this key, so that its server can update them.")
        var key: String?

        @Flag(help: "Replace guests' records of the same name and type.")
        var replace = false

        @Flag(help: "Only show what would change.")
        var dryRun = false

        func run() async throws {
            let text = try await common.withClient { _ in try ZoneFileReader.read(file) }
            try await ZoneChangeDialog(
                common: common, question: question, file: file,
                isDryRun: dryRun, takesNames: replace
            ) { isDryRun, shown in
                var request = ZoneImportRequest(
                    text: text, zone: zone, version: shown ?? version, replace: replace,
                    dryRun: isDryRun)
                request.merge = merge
                request.columns = columns.choices
                request.key = key
                return ZoneAPI.importFile(request)
            }.run()
        }
    }

    /// `pipamctl zone add`
    struct Add: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "add", abstract: "Add a zone for records of your own.")

        @OptionGroup var common: CommonOptions

        @Argument(help: "The zone's name, such as example.com.")
        var zone: String

        @Option(help: "The primary name server in the zone's SOA record.")
        var primary: String?

        @Option(
            help: "The mailbox in the zone's SOA record, written as a name: hostmaster.example.com."
        )
        var contact: String?

        @Option(
            help: "Remove the zone and its records after this many days; zone undo brings it back.")
        var days: UInt32?

        @Flag(help: "Add the zone even if guests have names in it, which they then lose.")
        var replace = false

        @Flag(help: "Only show what would change.")
        var dryRun = false

        func run() async throws {
            let request = ZoneAddRequest(
                zone: zone, primary: primary, contact: contact, days: days, replace: replace,
                dryRun: dryRun)
            try await common.show(ZoneAPI.add(request), text: \.text)
        }
    }

    /// `pipamctl zone remove`
    struct Remove: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "remove",
            abstract: "Remove a zone of your own, or your records of any zone.",
            discussion: """
                A zone from the settings stays, with its guests' records. A delegation in a parent \
                zone stays too. On a terminal the command shows what would be removed, and asks.
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var question: ChangeQuestion

        @Argument(help: "The zone's name, such as example.com.", completion: AgentCompletion.zones)
        var zone: String

        @Flag(help: "Remove its records too; without this the zone must be empty.")
        var withRecords = false

        @Flag(help: "Only show what would be removed.")
        var dryRun = false

        func run() async throws {
            try await ZoneChangeDialog(
                common: common, question: question, isDryRun: dryRun,
                takesNames: false, removesRecords: withRecords
            ) { isDryRun, shown in
                ZoneAPI.remove(
                    ZoneRemoveRequest(
                        zone: zone, withRecords: withRecords, version: shown, dryRun: isDryRun))
            }.run()
        }
    }

    /// `pipamctl zone undo`
    struct Undo: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "undo",
            abstract: "Undo the last zone import, zone add or zone remove of a zone.",
            discussion: """
                Run it on any host. Later changes stay, and are listed. Running it twice changes \
                nothing more. pipam keeps the last change of 16 zones. On a terminal the command \
                shows what would change, and asks.
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var question: ChangeQuestion

        @Argument(help: "The zone's name, such as example.com.", completion: AgentCompletion.zones)
        var zone: String

        @Flag(
            help: "Take names back from guests, and lead names to addresses that others have now.")
        var replace = false

        @Flag(help: "Restore the change that the last zone undo reverted.")
        var redo = false

        @Flag(help: "Only show what would change.")
        var dryRun = false

        func run() async throws {
            try await ZoneChangeDialog(
                common: common, question: question, isDryRun: dryRun,
                takesNames: replace
            ) { isDryRun, shown in
                ZoneAPI.undo(
                    ZoneUndoRequest(
                        zone: zone, version: shown, replace: replace, dryRun: isDryRun,
                        redo: redo))
            }.run()
        }
    }
}
