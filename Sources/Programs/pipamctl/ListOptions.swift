import ArgumentParser
import Control
import ControlText
import TerminalText

/// The options of the lists of guests, addresses and records.
struct ListOptions: ParsableArguments {
    @Option(help: "Only the hosts and guests of this site.")
    var site: String?

    @Option(name: [.long, .customLong("node")], help: "Only this host and its guests.")
    var host: String?

    @Option(help: "Only this network, by its name or prefix.", completion: AgentCompletion.networks)
    var network: String?

    @Option(help: "Only this VLAN.")
    var vlan: Int?

    @Option(help: "Only guests with this tag, or their addresses or records.")
    var tag: String?

    @Option(help: "Only guests in this pool, or their addresses or records.")
    var pool: String?

    @Option(
        name: [.long, .customLong("status")],
        help: """
            Only guests in this state (running, stopped, paused, unknown, destroyed, hidden, \
            missing), or addresses in this state (held, confirmed, conflict).
            """)
    var state: ListFilter.State?

    @Option(
        help: ArgumentHelp(
            "Sort by these columns of the CSV, separated by commas.", valueName: "column"))
    var sort: ColumnChoice?

    @Flag(help: "Reverse the order.")
    var reverse = false

    @Flag(
        help: """
            Print CSV, with more columns than the table has. A field that a spreadsheet would read \
            as a formula gets a leading apostrophe.
            """)
    var csv = false

    @OptionGroup var table: TableOptions

    /// Lets `--sort` accept a filter's name where the list calls that column differently.
    private static let synonyms = ["host": "node", "state": "status", "tag": "tags"]

    var filter: ListFilter {
        var filter = ListFilter()
        filter.site = site
        filter.host = host
        filter.network = network
        filter.vlan = vlan
        filter.tag = tag
        filter.pool = pool
        filter.state = state
        return filter
    }

    /// Refuses columns that the list does not have, and options that exclude each other.
    func check<Answer: ListAnswer>(_ type: Answer.Type, _ common: CommonOptions) throws {
        guard !csv || !common.json else {
            throw ValidationError("--csv and --json exclude each other.")
        }
        if !csv { try table.check(type, common) }
        let names = sortFields(of: type) + (csv ? table.columns?.names ?? [] : [])
        if let name = names.first(where: { !type.fields.contains($0) }) {
            throw ValidationError(
                """
                There is no column '\(name)'. The columns are: \
                \(type.fields.joined(separator: ", ")).
                """
            )
        }
    }

    private func sortFields<Answer: ListAnswer>(of type: Answer.Type) -> [String] {
        (sort?.names ?? []).map { name in
            Self.synonyms[name].flatMap { type.fields.contains($0) ? $0 : nil } ?? name
        }
    }

    /// Sends a request, and prints the answer as the options ask.
    ///
    /// - Parameter isFiltered: an option of the command itself narrows the list.
    func show<Answer: ListAnswer>(
        _ call: ControlCall<Answer>, _ common: CommonOptions, isFiltered: Bool = false
    ) async throws {
        try await common.withClient { client in
            let octets = try await client.octets(of: call)
            let fields = sortFields(of: Answer.self)
            let isSorted = !fields.isEmpty || reverse
            guard isSorted || !common.json else { return try StandardStreams.emit(octets) }
            let answer = try call.answer(from: octets).sorted(by: fields, isReversed: reverse)
            try StandardStreams.emit(
                common.json
                    ? JSONText.encode(answer)
                    : Array(text(answer, isFiltered: isFiltered || !filter.isEmpty).utf8))
        }
    }

    private func text(_ answer: some ListAnswer, isFiltered: Bool) -> String {
        guard !csv else { return answer.csv(table.columns?.names) }
        guard !isFiltered || !answer.values.isEmpty else { return "Nothing matches.\n" }
        return TableLayout.fitting(columns: table.columns?.names) { answer.text }
    }
}

extension ListFilter.State: ExpressibleByArgument {}
