import Glibc
import TerminalText
import ArgumentParser
import Control
import ControlText

extension Address {
    /// The fields of an entry.
    struct EntryFields: ParsableArguments {
        @Option(help: "The entry's DNS name, with or without the domain.")
        var name: String?

        @Option(help: "Add this alias, such as www or '*.apps'. Can be repeated.")
        var alias: [String] = []

        @Option(help: "The MAC address of the device.")
        var mac: String?

        @Option(help: "A note, which pipamctl search finds.")
        var note: String?

        @Option(help: "What the page opens: a URL, a port such as 8123 or https:8443, or none.")
        var link: String?

        @OptionGroup var scope: ScopeOption

        @Flag(help: "Take the name from a guest or another address that has it.")
        var replace = false

        @OptionGroup var trial: DryRunOption

        func validate() throws {
            guard alias.count < 2 || !alias.contains("none") else {
                throw ValidationError("--alias none removes all aliases; give it alone.")
            }
        }

        func request(for address: String) -> EntryRequest {
            var request = EntryRequest(address: address)
            // As for networks, "none" takes something away.
            let given = [name, mac, note, link].map { $0 == "none" ? "" : $0 }
            request.name = given[0]
            request.mac = given[1]
            request.note = given[2]
            request.link = given[3]
            request.aliases = alias.isEmpty ? nil : alias.filter { $0 != "none" }
            request.routingDomain = scope.routingDomain
            request.replace = replace
            request.dryRun = trial.dryRun
            return request
        }
    }

    /// `pipamctl address add`
    struct AddEntry: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "add", abstract: "Reserve an address for a device that is not a guest.",
            discussion: """
                The entry lasts until it is removed, and no claim gets its address. With a name, \
                it has an A or AAAA record, and a PTR record if the reverse zone is pipam's.
                """)

        @OptionGroup var common: CommonOptions

        @Argument(
            help: "The address, or a network's name or prefix to use its next free address.",
            completion: AgentCompletion.networks)
        var address: String

        @OptionGroup var fields: EntryFields

        func run() async throws {
            try await common.show(EntryAPI.add(fields.request(for: address)), text: \.text)
        }
    }

    /// `pipamctl address set`
    struct SetEntry: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "set", abstract: "Change an address entry.",
            discussion: "The value none clears a field.")

        @OptionGroup var common: CommonOptions

        @Argument(help: "The entry's address or name.", completion: AgentCompletion.entries)
        var entry: String

        @Option(help: "Move the entry to this address, with its records.")
        var address: String?

        @Option(help: "Remove this alias. Can be repeated.")
        var removeAlias: [String] = []

        @OptionGroup var fields: EntryFields

        func validate() throws {
            let given = [address, fields.name, fields.mac, fields.note, fields.link].compactMap(
                \.self)
            guard !(given + fields.alias + removeAlias).isEmpty else {
                throw ValidationError("Give --address, --name, --alias, --mac, --note or --link.")
            }
        }

        func run() async throws {
            var request = fields.request(for: entry)
            request.newAddress = address
            request.removedAliases = removeAlias.isEmpty ? nil : removeAlias
            try await common.show(EntryAPI.set(request), text: \.text)
        }
    }

    /// `pipamctl address remove`
    struct RemoveEntry: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "remove", abstract: "Remove an address entry and its records.")

        @OptionGroup var common: CommonOptions
        @OptionGroup var dialog: EditDialog

        @Argument(help: "The entry's address or name.", completion: AgentCompletion.entries)
        var entry: String

        @OptionGroup var scope: ScopeOption

        func run() async throws {
            try await dialog.run(common) { isDryRun, _ in
                var request = EntryRequest(address: entry)
                request.routingDomain = scope.routingDomain
                request.dryRun = isDryRun
                return EntryAPI.remove(request)
            }
        }
    }

    /// `pipamctl address import`
    struct ImportEntries: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "import",
            abstract: "Add and update address entries from a spreadsheet or hosts file.",
            discussion: """
                It reads hosts files, Pi-hole's lists, static leases of OPNsense, pfSense, \
                OpenWrt, MikroTik, Kea and ISC dhcpd, Markdown tables, .xlsx workbooks, and CSV, \
                also as phpIPAM and NetBox export it. A device's further names become its aliases, \
                and names at a guest's or host's address become records. A row with an entry's \
                name and MAC address moves it. Nothing is removed, and whatever is left out is \
                listed. On a terminal it shows what would change, and asks.
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var dialog: EditDialog
        @OptionGroup var columns: ColumnOption

        @Argument(help: "The file; - for standard input.", completion: .file())
        var file: String

        func run() async throws {
            let text = try await common.withClient { _ in try content() }
            try await dialog.run(common) { isDryRun, _ in
                EntryAPI.importFile(.init(text: text, dryRun: isDryRun, columns: columns.choices))
            }
        }

        /// Reads the file. Throws if it is larger than the agent takes.
        private func content() throws(ControlError) -> [UInt8] {
            let text = try ZoneFileReader.read(
                file, ifTooLarge: tooLarge(isXML: file.hasSuffix(".xml")))
            guard text.count <= EntryRequest.maximumFileOctets else {
                let start = text.prefix(1_024)
                let tags = ["<opnsense", "<pfsense", "BEGIN config.xml"]
                throw tooLarge(isXML: tags.contains { start.contains($0.utf8) })
            }
            return text
        }

        /// - Parameter isXML: the file seems to be the config.xml of a firewall.
        private func tooLarge(isXML: Bool) -> ControlError {
            let firewall = """
                download it again without the data of its graphs: tick "Do not backup RRD data" in \
                OPNsense, "Skip RRD data" in pfSense
                """
            return .tooLarge(
                "\(file) is larger than \(EntryRequest.maximumFileOctets >> 20) MiB "
                    + "(\(EntryRequest.maximumFileOctets) bytes), the limit of address import",
                remedy: isXML
                    ? firewall : "split the file, and import its parts one after the other")
        }
    }

    /// `pipamctl address export`
    struct ExportEntries: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "export",
            abstract: "Print your entries as CSV, which address import reads.",
            discussion: "For all addresses, also those of guests, use pipamctl address list --csv."
        )

        @OptionGroup var common: CommonOptions

        func run() async throws {
            try await common.show(EntryAPI.export(), text: \.self)
            guard isatty(STDOUT_FILENO) == 1, !common.json else { return }
            StandardStreams.complain(
                "These are your entries. All addresses: pipamctl address list --csv")
        }
    }
}
