import ArgumentParser
import Control
import ControlText
import Glibc
import TerminalText

/// `pipamctl history`
struct History: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "history",
        abstract: "Show who changed what, when, on which host and why, oldest first.",
        discussion: """
            Each change has its old and new value. The user who logged in is named even after \
            sudo, though root can forge that. Any host answers for the whole cluster, and says \
            so if a part of the history is lost. The history is kept for a year \
            (history_days in pipam.toml(5)), or up to 256 MiB. The files in /var/lib/pipam/history \
            can be read without an agent: each line is a JSON object.

            pipamctl history www.example.com
            pipamctl history 10.0.5.11 --since 7d
            pipamctl history --follow --json
            """)

    @OptionGroup var common: CommonOptions
    @OptionGroup var table: TableOptions

    @Argument(
        help: "Only changes to this name, address, zone or guest (VMID or name).",
        completion: AgentCompletion.zones)
    var about: String?

    @Option(
        help: ArgumentHelp(
            """
            Show changes since this time: an age (90m, 2h, 7d) or a date (2026-12-24, from \
            midnight UTC).
            """,
            valueName: "time"))
    var since: PointInTime?

    @Option(
        help: ArgumentHelp(
            """
            Show about this many of the latest changes, up to 10000. Changes made together stay \
            together. A terminal shows only a part of a very large one; a pipe and --json \
            get every row.
            """, valueName: "number"))
    var limit = HistoryQuery.defaultLimit

    @Flag(
        help: """
            Then wait for new changes that this host records, until interrupted; one line reports \
            any that it missed. With --json each change is one line, and that report goes to \
            standard error.
            """)
    var follow = false

    @Option(
        help: ArgumentHelp(
            """
            With --follow: start after this index, such as the last one that a log collector has.
            """,
            valueName: "index"))
    var after: UInt64?

    func validate() throws {
        try table.check(HistoryAnswer.self, common)
        guard 1...HistoryQuery.maximumLimit ~= limit else {
            throw ValidationError("--limit must be from 1 to \(HistoryQuery.maximumLimit).")
        }
        guard follow || after == nil else { throw ValidationError("--after needs --follow.") }
    }

    func run() async throws {
        var query = HistoryQuery()
        query.about = about
        query.since = since?.seconds
        query.limit = limit
        guard follow else {
            query.isBrief = !common.json && isatty(STDOUT_FILENO) == 1
            return try await common.show(HistoryAPI.list(query), text: \.text, in: table)
        }
        try await common.withClient { client in try await follow(query, client) }
    }

    /// Long-polls the history and prints new changes until interrupted. Each request continues
    /// after the last change shown, also after the agent's restart.
    private func follow(_ first: HistoryQuery, _ client: ControlClient) async throws {
        var query = first
        query.after = after
        query.waits = true
        while true {
            let answer = try await client.answer(to: HistoryAPI.list(query))
            for entry in answer.entries { try show(entry) }
            // Unless there are more changes, continue after the newest entry searched: the last one
            // about the subject may be months old.
            let hasMore = answer.isCut && query.after != nil
            let searched = hasMore ? 0 : answer.index
            query.after = max(
                query.after ?? 0, answer.items.last?.index ?? 0, answer.gaps.last?.until ?? 0,
                searched)
        }
    }

    /// Prints a change, or one line about a gap. Scripts take each line of JSON for a change, so
    /// they get the gap on standard error.
    private func show(_ entry: HistoryEntry) throws {
        switch entry {
        case .item(let item):
            try StandardStreams.emit(
                common.json
                    ? try JSONText.encode(item) : Array(TableLayout.fitting { item.line }.utf8))
        case .gap(let gap) where common.json: StandardStreams.complain("pipamctl: \(gap.text)")
        case .gap(let gap): try StandardStreams.emit(gap.text + "\n")
        }
    }
}

/// An age such as "2h", or a date such as "2026-12-24", which means the beginning of that day in
/// UTC.
struct PointInTime: ExpressibleByArgument {
    /// In seconds since 1970.
    let seconds: UInt64

    init?(argument: String) {
        if let span = TimeSpan(argument: argument) {
            let now = UInt64(max(0, time(nil)))
            seconds = now - min(now, span.seconds)
            return
        }
        let parts = argument.split(separator: "-", omittingEmptySubsequences: false)
        let numbers = parts.compactMap { Int32($0) }
        guard parts.count == 3, numbers.count == 3, 1970...9999 ~= numbers[0],
            1...12 ~= numbers[1], 1...31 ~= numbers[2]
        else { return nil }
        var date = tm()
        date.tm_year = numbers[0] - 1900
        date.tm_mon = numbers[1] - 1
        date.tm_mday = numbers[2]
        seconds = UInt64(max(0, timegm(&date)))
    }
}
