import ArgumentParser
import TerminalText

/// The option of the commands that show one table.
struct TableOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            """
            Show these columns in this order, named as in the table's header, such as \
            published-name. Without it, less important columns are cut or left out to fit a \
            terminal; names and addresses never are.
            """,
            valueName: "a,b,c"))
    var columns: ColumnChoice?

    /// Refuses columns that the answer's table does not have.
    func check<Answer: TabularAnswer>(_ type: Answer.Type, _ common: CommonOptions) throws {
        guard let columns else { return }
        guard !common.json else {
            throw ValidationError("--columns and --json exclude each other.")
        }
        let known = type.headings.map(TableLayout.columnName)
        if let name = columns.names.first(where: { !known.contains($0) }) {
            throw ValidationError(
                "There is no column '\(name)'. The columns are: \(known.joined(separator: ", ")).")
        }
    }
}

/// Columns of a table: "name,published-name".
struct ColumnChoice: ExpressibleByArgument {
    let names: [String]

    init?(argument: String) {
        names = argument.lowercased().split(separator: ",", omittingEmptySubsequences: false)
            .map { String($0.map { $0 == "_" || $0 == " " ? "-" : $0 }) }
        guard names.allSatisfy({ !$0.isEmpty }) else { return nil }
    }
}
