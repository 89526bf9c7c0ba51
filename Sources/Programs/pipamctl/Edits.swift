import ArgumentParser
import Control
import ControlText

/// The option to see what an edit would do.
struct DryRunOption: ParsableArguments {
    @Flag(help: "Only show what would change.")
    var dryRun = false
}

/// The option that says what the columns of an imported table mean.
struct ColumnOption: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            """
            Give the column with this title or number a role; 2.3 is the third of the second \
            table. May be repeated. Roles: \
            \(ColumnRole.allCases.map(\.rawValue).joined(separator: ", ")).
            """, valueName: "title=role"))
    var column: [String] = []

    /// All `--column` values joined by commas, as the API expects them; `nil` if there are none.
    var choices: String? { column.isEmpty ? nil : column.joined(separator: ",") }
}

/// An edit that is shown first on a terminal, and has to be confirmed there; scripts are not asked.
struct EditDialog: ParsableArguments {
    @OptionGroup var question: ChangeQuestion
    @OptionGroup var trial: DryRunOption

    /// Sends the edit and prints the result. On a terminal, first shows a dry run and asks for
    /// confirmation.
    ///
    /// - Parameter makeCall: gets whether it is a dry run, and the answer that was shown, if any.
    func run(
        _ common: CommonOptions,
        _ makeCall: (Bool, EditAnswer?) throws -> ControlCall<EditAnswer>
    ) async throws {
        try await common.withClient { client in
            let isAsked = question.isAsked(common, isDryRun: trial.dryRun)
            var shown: EditAnswer?
            if isAsked {
                shown = try await common.print(try makeCall(true, nil), of: client, text: \.text)
                guard shown?.outcome == .shown, try question.confirm() else { return }
            }
            _ = try await common.print(
                try makeCall(trial.dryRun, shown), of: client, text: isAsked ? \.briefText : \.text)
        }
    }
}

extension EditAnswer {
    /// The result without the list of changes, for a user who has just confirmed that list.
    fileprivate var briefText: String {
        outcome == .done ? "Done.\n" + (edit?.undoText ?? "") : text
    }
}

/// `pipamctl undo`
struct Undo: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "undo",
        abstract: "Undo your last change, or one that pipamctl history lists.",
        discussion: """
            It undoes changes to guests, address entries, records, zones, networks, mutes, watched \
            resolvers and keys' permissions, and withdraws a change that waits for approval. It \
            refuses if the item has changed since, or now has another holder. Repeating it changes \
            nothing: give the numbers of earlier changes, the latest first. It cannot undo claims, \
            releases, key add, key remove, a new secret and guest forget; without a number it \
            stops at them. On a terminal it shows what would change, and asks.
            """)

    @OptionGroup var common: CommonOptions
    @OptionGroup var dialog: EditDialog

    @Argument(
        help: "The number of the change, as pipamctl history shows it (default: your last change).")
    var change: UInt64?

    func run() async throws {
        try await dialog.run(common) { isDryRun, shown in
            HistoryAPI.undo(UndoRequest(index: change ?? shown?.undoes?.index, dryRun: isDryRun))
        }
    }
}
