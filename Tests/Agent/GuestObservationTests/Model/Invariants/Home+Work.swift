import ClusterState
import Control

@testable import Operations

/// pipam has what the operator's books say. They change by what he means to do, and by what an
/// answer announces beside it.
extension Home {
    mutating func checkThatWorkIsKept() throws {
        let present = pipam.belongings.lines
        // names-and-entries.md: what is set for a guest lasts until the guest is deleted.
        books.notebook.lines = notebook.lines.filter { line in
            line.owner != "guest" || present.contains(line)
                || remembered.keys.contains { line.subject == "guest \($0)" }
        }
        let missing = notebook.lines.subtracting(present)
        let extra = present.subtracting(notebook.lines)
        try require(missing.isEmpty, .workIsKept, "\(missing) is in the books, and not in pipam")
        try require(extra.isEmpty, .workIsKept, "\(extra) is in pipam, and not in the books")
    }

    /// Makes an edit, and approves or withdraws it if it waits. Returns `nil` if it is refused.
    @discardableResult
    mutating func edit<Answer: EditResponse>(
        _ command: String, _ intention: Intention = Intention(), approves: Bool = true,
        _ body: (Subjects) async throws -> Answer
    ) async throws -> Answer? {
        try checkThatWorkIsKept()
        world.note("the operator runs: \(command)")
        let (before, answer): (Notebook, Answer)
        do {
            before = notebook
            answer = try await pipam.operate(probing: world.users, body)
        } catch let error as ControlError {
            world.note("pipam refuses: \(error.problem)")
            try require(intention.mayBeRefused, .workIsKept, "nothing is in the way")
            try checkThatWorkIsKept()
            return nil
        }
        let waits = pipam.state.pendingSettings != nil
        let isRefused = answer.edit?.outcome == .refused
        try require(intention.mayBeRefused || !isRefused, .workIsKept, "nothing is in the way")
        let names = waits ? try await settle(approves: approves) : []
        let isDone = !isRefused && (approves || !waits)
        if isDone { book(intention, announced: answer.edit?.lines ?? [], approved: names) }
        try checkThatWorkIsKept()
        guard isDone else { return nil }
        if let number = answer.edit?.undo, command != "undo" {
            edits.append((number, before, notebook))
        }
        if notebook.domain != before.domain { try await tellRouterOfDomain() }
        return answer
    }

    /// Enters an edit into the books. A side effect counts only if it was announced.
    ///
    /// - Parameter names: those that an approved plan showed as going.
    private mutating func book(
        _ intention: Intention, announced lines: [String], approved names: [String]
    ) {
        let before = notebook
        let present = pipam.belongings.lines
        let meant = Notebook(
            lines: before.lines.filter { !intention.removes($0) }.union(intention.makes))
        // names-and-entries.md: entries follow their network to another domain.
        let bare = { (line: Notebook.Line) in
            "\(line)".replacing(#/\.[a-z.]*example[a-z.]*/#, with: "")
        }
        let moves = meant.lines.subtracting(before.lines).contains { $0.owner == "network" }
        let (old, new) = moves ? (before.lines.map(bare), present.map(bare)) : ([], [])
        let gone = meant.lines.subtracting(present).subtracting(intention.makes).filter { line in
            line.isListed(in: lines, with: "-") || names.contains { "\(line)".contains($0) }
                || new.contains(bare(line))
        }
        let made = present.subtracting(before.lines).filter {
            $0.isListed(in: lines, with: "+") || old.contains(bare($0))
        }
        if !gone.isEmpty { exercised.insert("announced removal") }
        books.notebook.lines = meant.lines.subtracting(gone).union(made)
    }

    /// Returns the names that the approved plan showed as going.
    private mutating func settle(approves: Bool) async throws -> [String] {
        world.note("the change waits, and the operator runs: \(approves ? "plan apply" : "undo")")
        return try await pipam.operate { control in
            guard approves else {
                _ = try await control.undo.undo(.init())
                return []
            }
            let held = try await control.plans.plan(.init()).settings
            _ = try await control.plans.apply(.init())
            // A long plan only counts the further names.
            return held.map { $0.first.map(\.name) + ($0.names > $0.first.count ? ["."] : []) }
                ?? []
        }
    }

    private mutating func tellRouterOfDomain() async throws {
        var key = UpdateKeyRequest(name: "router")
        key.adds = true
        key.zones = [notebook.domain]
        try await pipam.operate { try await $0.keys.set(key) }
        world.writeLeases()
        exercised.insert("new domain")
    }

    func checkThatImport(of labels: [String], leftOutOnly warnings: [String]) throws {
        for label in labels where !warnings.joined().contains(label) {
            try require(
                notebook.lines.contains { $0.subject.hasPrefix("\(label).") }, .workIsKept,
                "the import has dropped \(label)")
        }
    }

    /// names-and-entries.md: an entry takes its name along, unless that is in use in the new
    /// domain.
    func checkThatEntriesFollowedDomain(from before: Notebook) throws {
        for line in before.lines where line.owner == "entry" {
            let label = String(line.value.prefix { $0 != "." && $0 != " " })
            let new = "\(label).\(notebook.domain)"
            guard line.value == "\(label).\(before.domain)", !before.covers(new),
                owners(of: label).isEmpty,
                !books.routers.contains(where: {
                    $0.owner == new && line.subject != "entry \($0.value)"
                })
            else { continue }
            try require(
                notebook.lines.contains(.init(line.subject, new)), .workIsKept,
                "\(line) has stayed behind")
        }
    }

    /// An undo brings back exactly what was there, unless something else has changed since.
    mutating func undo() async throws {
        guard let last = edits.popLast() else { return }
        try checkThatWorkIsKept()
        let isLatest = notebook == last.after
        let isMeant = { (line: Notebook.Line) in isLatest || line.owner == "network" }
        let back = last.before.lines.subtracting(last.after.lines)
        let away = last.after.lines.subtracting(last.before.lines)
        // names-and-entries.md: what it would bring back may be in use by now.
        let intention = Intention(
            makes: back.filter(isMeant), removes: away.filter(isMeant).contains,
            mayBeRefused: !isLatest || away.isEmpty || back.contains { $0.owner != "network" })
        let answer = try await edit("undo", intention) {
            try await $0.undo.undo(.init(index: last.number))
        }
        guard answer != nil, isLatest else { return }
        exercised.insert("undo")
        let difference = notebook.lines.symmetricDifference(last.before.lines)
        try require(difference.isEmpty, .workIsKept, "the undo leaves a difference: \(difference)")
    }
}

extension Notebook.Line {
    /// Whether the lines of an answer have this with a plus or minus.
    fileprivate func isListed(in lines: [String], with sign: String) -> Bool {
        // An entry's name and aliases are its records.
        let name = owner == "entry" ? value.split(separator: " ").last ?? "" : ""
        return lines.contains {
            $0.hasPrefix("\(sign) \(subject)") && (value == "kept" || $0.contains(value))
                || $0.hasPrefix("\(sign) \(name) ")
        }
    }
}
