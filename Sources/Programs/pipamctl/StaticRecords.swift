import ArgumentParser
import Control
import ControlText

extension Record {
    /// The zone that a record's name is relative to.
    struct ZoneOption: ParsableArguments {
        @Option(
            help:
                "The record's zone. The name may then be relative to it, and @ is the zone itself.",
            completion: AgentCompletion.zones)
        var zone: String?
    }

    /// The version that the records must still have.
    struct VersionOption: ParsableArguments {
        @Option(
            name: .customLong("if-version"),
            help: ArgumentHelp(
                """
                Refuse unless the records still have this version, which record list --json shows.
                """, valueName: "version"))
        var version: UInt64?
    }

    /// The options that `record add` and `record set` share.
    struct Properties: ParsableArguments {
        @OptionGroup var place: ZoneOption

        @Option(help: "The TTL, such as 3600 or 1h, for all records of the name and type.")
        var ttl: TimeSpan?

        @Option(help: "A comment, which record list shows; '' removes it.")
        var comment: String?
    }

    /// A record on the command line.
    struct Words: ParsableArguments {
        @Argument(
            help: """
                The record's name, such as www.example.com. For a PTR record it may be the address.
                """)
        var name: String

        @Argument(help: "The type, such as MX.")
        var type: String

        @Argument(parsing: .allUnrecognized, help: "The record's data, written as in a zone file.")
        var data: [String] = []

        private var typed: TypedRecord { TypedRecord(name: name, type: type, data: data) }

        /// Throws if the record data is missing or contains a misspelt option. `verb` is the
        /// subcommand to name in the message.
        func check(for verb: String) throws {
            try checkOptions(in: data)
            guard typed.data.isEmpty else { return }
            throw ValidationError(
                "The data is missing, as in: pipamctl record \(verb) www.example.com A 192.0.2.1")
        }

        func request(with properties: Properties) -> RecordAddRequest {
            RecordAddRequest(
                name: typed.name, type: typed.type,
                data: RecordAddRequest.textWords(typed.data, type: typed.type),
                zone: properties.place.zone,
                ttl: (properties.ttl ?? typed.ttl).map { UInt32(clamping: $0.seconds) },
                comment: properties.comment)
        }
    }

    /// `pipamctl record add`
    struct Add: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "add",
            abstract: "Add a record of your own.",
            discussion: """
                Your other records of the name and type stay. Addresses, CNAME and PTR records are \
                also written to providers; other types are served by pipam only.

                Write names in full, with or without a final dot. In the data, a name of one label \
                belongs to the zone. Non-ASCII names are stored in IDNA form (xn--). An address \
                needs no type, and a line of a zone file can be given as it is. Unquoted words of \
                a TXT record form one string; each quoted text is its own string.

                An NS record at the zone's apex adds a name server. Below the apex it delegates \
                the name, so no guest can have a name there. DS records go into the parent zone.

                pipamctl record add example.com MX 10 mail.example.com
                pipamctl record add _dmarc.example.com TXT "v=DMARC1; p=none"
                """)

        @OptionGroup var common: CommonOptions

        @OptionGroup var words: Words

        @OptionGroup var properties: Properties

        @Flag(help: "Refuse if there are records of the name and type.")
        var ifAbsent = false

        @OptionGroup var condition: VersionOption

        @Flag(
            help: """
                Override a guest's records: an address replaces the guest's addresses of that \
                type; a CNAME or a delegation replaces all its records of the name. A CNAME also \
                replaces your other records of the name, and they replace your CNAME.
                """)
        var replace = false

        @OptionGroup var trial: DryRunOption

        func validate() throws { try words.check(for: "add") }

        func run() async throws {
            var request = words.request(with: properties)
            request.ifAbsent = ifAbsent
            request.version = condition.version
            request.replace = replace
            request.dryRun = trial.dryRun
            try await common.show(RecordAPI.add(request), text: \.text)
        }
    }

    /// `pipamctl record set`
    struct Change: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "set",
            abstract: "Replace your records of a name and type, in one step.",
            discussion: """
                The record replaces all your records of this name and type, or with --old just one \
                of them. Their TTL and comment stay. Write it as for record add.

                pipamctl record set printer.example.com A 192.0.2.44
                pipamctl record set example.com MX 10 new.example.com --old "10 mail.example.com"
                """)

        @OptionGroup var common: CommonOptions

        @OptionGroup var words: Words

        @Option(help: ArgumentHelp("Replace only the record with these data.", valueName: "data"))
        var old: String?

        @OptionGroup var properties: Properties

        @OptionGroup var condition: VersionOption

        @Flag(help: "Override records that are in the way, as for record add.")
        var replace = false

        @OptionGroup var trial: DryRunOption

        func validate() throws { try words.check(for: "set") }

        func run() async throws {
            var request = words.request(with: properties)
            request.old = old.map { [$0] }
            request.version = condition.version
            request.replace = replace
            request.dryRun = trial.dryRun
            try await common.show(RecordAPI.set(request), text: \.text)
        }
    }

    /// `pipamctl record remove`
    struct Remove: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "remove",
            abstract: "Remove records that you added, or that a program added with an update key.",
            discussion: """
                Without data, all records of the type are removed; without a type, all of the \
                name. With --key, the name's PTR records are removed too. On a terminal, a removal \
                by age shows what would change and asks.

                pipamctl record remove tablet.example.com --key router
                pipamctl record remove --key router --older-than 30d
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var question: ChangeQuestion

        @Argument(
            help: """
                The record's name, such as www.example.com. For a PTR record it may be the address.
                """)
        var name: String?

        @Argument(help: "The type, such as MX (default: all types).")
        var type: String?

        @Argument(
            parsing: .allUnrecognized,
            help: "The data of the one record to remove (default: all records of the type).")
        var data: [String] = []

        @Option(help: "Remove records of this update key, and none of yours.")
        var key: String?

        @Option(
            help: ArgumentHelp(
                "Remove the names that the key has not written for this long, such as 30d or 12h.",
                valueName: "age"),
            transform: { text in
                // A bare 30 would be seconds, and remove nearly everything.
                guard text.last?.isLetter == true, let span = TimeSpan(argument: text) else {
                    throw ValidationError("Give a number with d, h, m or s, such as 30d")
                }
                return span.seconds
            })
        var olderThan: UInt64?

        @OptionGroup var place: ZoneOption

        @OptionGroup var condition: VersionOption

        @OptionGroup var trial: DryRunOption

        /// Reads the same words as `record add`, so that they remove what they added.
        private var typed: TypedRecord? {
            type.map { TypedRecord(name: name ?? "", type: $0, data: data) }
        }

        func validate() throws {
            try checkOptions(in: data)
            guard name != nil || olderThan != nil else {
                throw ValidationError(
                    "Missing expected argument '<name>', or --key with --older-than")
            }
            // An unset variable in a script must not select all names.
            if name == "", olderThan != nil { throw ValidationError("The name is empty") }
            guard let type = typed?.type, type.contains(".") else { return }
            throw ValidationError("'\(type)' is not a record type. Remove one name at a time")
        }

        func run() async throws {
            let typed = typed
            let words = typed?.data ?? []
            var request = RecordRemoveRequest(
                name: typed?.name ?? name ?? "", type: typed?.type,
                data: words.isEmpty
                    ? [] : RecordAddRequest.textWords(words, type: typed?.type ?? ""),
                zone: place.zone, version: condition.version, dryRun: trial.dryRun)
            request.key = key
            request.olderThan = olderThan
            if name == nil, question.isAsked(common, isDryRun: request.dryRun) {
                var preview = request
                preview.dryRun = true
                let shown = try await common.withClient { [preview] in
                    try await common.print(RecordAPI.remove(preview), of: $0, text: \.text)
                }
                guard shown.outcome == .shown, try question.confirm() else { return }
                request.seen = shown.edit?.fingerprint
            }
            try await common.show(RecordAPI.remove(request), text: \.text)
        }
    }
}

/// Refuses words that begin with "--", which are misspelt options. Words such as `-all` belong to
/// the data.
private func checkOptions(in data: [String]) throws {
    guard let word = data.first(where: { $0.hasPrefix("--") }) else { return }
    throw ValidationError(
        "Unknown option '\(word)'. If it belongs to the data, quote it twice: '\"\(word)\"'")
}
