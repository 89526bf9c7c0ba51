import ArgumentParser
import Control
import ControlText
import Glibc
import TerminalText

/// The option that skips the confirmation prompt for a change.
struct ChangeQuestion: ParsableArguments {
    @Flag(help: "Do not ask for confirmation, even on a terminal.")
    var yes = false

    /// Whether a person is there to confirm the change. Scripts are not asked.
    func isAsked(_ common: CommonOptions, isDryRun: Bool) -> Bool {
        !yes && !common.json && !isDryRun && isatty(STDIN_FILENO) == 1 && isatty(STDOUT_FILENO) == 1
    }

    /// Asks whether the change that was just shown is to be made.
    func confirm() throws -> Bool {
        try StandardStreams.emit("Change it? [y/N] ")
        if ["y", "yes"].contains(readLine()?.lowercased()) { return true }
        try StandardStreams.emit("Nothing was changed.\n")
        return false
    }
}

/// A change of a zone. On a terminal, the changes are shown first and have to be confirmed; scripts
/// are not asked.
struct ZoneChangeDialog {
    /// Makes the request: a dry run, or one that insists on the version that was shown.
    typealias Call =
        (_ isDryRun: Bool, _ shown: UInt64?) throws -> ControlCall<RecordChangeAnswer>

    let common: CommonOptions
    let question: ChangeQuestion
    /// The zone file, whose lines are named in remarks; `nil` without one.
    var file: String?
    let isDryRun: Bool
    /// Whether names may be taken from guests.
    let takesNames: Bool
    /// Whether records may be removed too.
    var removesRecords = true
    let makeCall: Call

    /// Makes the change, and ends with status 1 if it is declined or refused.
    func run() async throws {
        let outcome = try await common.withClient { try await run(with: $0) }
        if outcome == nil || outcome == .refused { throw ExitCode.failure }
    }

    /// `nil` if the person at the terminal declined the change.
    private func run(with client: ControlClient) async throws -> RecordChangeAnswer.Outcome? {
        let isAsked = file != "-" && question.isAsked(common, isDryRun: isDryRun)
        guard isAsked else { return try await submit(client, shown: nil) }
        let shown = try await client.answer(to: try makeCall(true, nil))
        // Without changes there is no prompt. The agent gives the reason for a refusal.
        guard shown.outcome == .shown, takesNames || shown.guests.isEmpty,
            removesRecords || shown.removed == 0
        else { return try await submit(client, shown: nil) }
        try StandardStreams.emit(shown.text(of: file))
        guard try question.confirm() else { return nil }
        return try await submit(client, shown: shown.version)
    }

    /// Sends the change and prints the result. `shown` is the version that the user previewed,
    /// which the records must still have.
    private func submit(_ client: ControlClient, shown: UInt64?) async throws
        -> RecordChangeAnswer.Outcome
    {
        let call = try makeCall(isDryRun, shown)
        let octets = try await client.octets(of: call)
        let answer = try call.answer(from: octets)
        if common.json {
            try StandardStreams.emit(octets)
        } else if answer.outcome == .refused {
            StandardStreams.complain(String(answer.text(of: file).dropLast()))
        } else {
            try StandardStreams.emit(answer.text(of: file))
        }
        return answer.outcome
    }
}
