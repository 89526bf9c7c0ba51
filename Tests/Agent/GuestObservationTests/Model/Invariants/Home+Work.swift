import ClusterState
import Control

@testable import Operations

/// What the operator made is still there, unless an answer said that it would go.
extension Home {
    /// Compares the notebook with what pipam has, and brings it up to date.
    ///
    /// - `said`: what an answer has announced to go.
    mutating func checkThatWorkIsKept(unless said: (Notebook.Line) -> Bool = { _ in false }) throws
    {
        let present = pipam.belongings
        let gone = notebook.lines.subtracting(present.lines).filter { line in
            // EDITING.md: what is set for a guest lasts until the guest is deleted.
            line.owner != "guest" || remembered.keys.contains { line.subject == "guest \($0)" }
        }
        try require(
            gone.allSatisfy(said), .workIsKept, "\(gone.filter { !said($0) }) went unannounced")
        if !gone.isEmpty { exercised.insert("announced removal") }
        books.notebook = present
    }

    /// Makes an edit, and approves or withdraws it if it waits. Returns `nil` if it is refused.
    ///
    /// - `makes`: what has to be there afterwards.
    @discardableResult
    mutating func edit<Answer: EditResponse>(
        _ command: String, makes: Set<Notebook.Line> = [], approves: Bool = true,
        _ body: (Subjects) async throws -> Answer
    ) async throws -> Answer? {
        try checkThatWorkIsKept()
        world.note("the operator runs: \(command)")
        let (before, answer): (Notebook, Answer)
        do {
            (before, answer) = (notebook, try await pipam.operate(probing: world.users, body))
        } catch let error as ControlError {
            world.note("pipam refuses: \(error.problem)")
            try require(
                pipam.belongings == notebook, .workIsKept, "a refused edit changed something")
            return nil
        }
        let (waits, lines) = (pipam.state.pendingSettings != nil, answer.edit?.lines ?? [])
        let names = waits ? try await settle(approves: approves) : []
        let present = pipam.belongings
        try checkThatWorkIsKept { line in
            line.isListed(in: lines) || names.contains { "\(line)".contains($0) }
                // EDITING.md: entries follow their network to another domain.
                || present.lines.contains {
                    "\($0)" == "\(line)".replacing(before.domain, with: present.domain)
                }
                // A network changes only by a command that names it.
                || line.owner == "network" && (command.hasPrefix("network") || command == "undo")
        }
        guard answer.edit?.outcome != .refused, approves || !waits else { return nil }
        try require(
            makes.isSubset(of: notebook.lines) || answer.edit?.outcome == .unchanged, .workIsKept,
            "\(makes) was not made")
        if let number = answer.edit?.undo, command != "undo" {
            edits.append((number, before, notebook))
        }
        if notebook.domain != before.domain { try await tellRouterOfDomain() }
        return answer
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
        (key.adds, key.zones) = (true, [notebook.domain])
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

    /// EDITING.md: an entry takes its name along, unless that is in use in the new domain.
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
        let answer = try await edit("undo") { try await $0.undo.undo(.init(index: last.number)) }
        guard answer != nil, isLatest else { return }
        exercised.insert("undo")
        let difference = notebook.lines.symmetricDifference(last.before.lines)
        try require(difference.isEmpty, .workIsKept, "the undo leaves a difference: \(difference)")
    }
}

extension Notebook.Line {
    /// Whether the lines of an answer have this with a minus.
    fileprivate func isListed(in lines: [String]) -> Bool {
        // An entry's name and aliases are its records.
        let name = owner == "entry" ? value.split(separator: " ").last ?? "" : ""
        return lines.contains {
            $0.hasPrefix("- \(subject)") && (value == "kept" || $0.contains(value))
                || $0.hasPrefix("- \(name) ")
        }
    }
}
