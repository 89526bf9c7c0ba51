package import Control
import TerminalText

extension ApplyAnswer {
    package var text: String {
        let settings =
            settings.map { settings in
                (TableLayout.current.isTerminal
                    ? "The new settings apply now: "
                    : "settings: version \(settings.version) is in force, ")
                    + "\(Wording.count(settings.names, "published name")) may disappear or "
                    + "change; the brake may hold them back\n"
            } ?? ""
        guard !zones.isEmpty else { return settings.isEmpty ? "Nothing to do.\n" : settings }
        var table = TextTable(
            "PROVIDER", "ZONE", "DONE", "LEFT", "APPROVED", "PROBLEM", whole: ["ZONE"],
            message: (column: "PROBLEM", about: "ZONE"))
        for zone in zones {
            let approval =
                zone.awaitsApproval == true ? "no" : zone.isNewlyApproved ? "now" : "before"
            table.append(
                zone.provider, zone.zone, "\(zone.done)", "\(zone.left)",
                zone.zone == Wording.nothing ? Wording.nothing : approval,
                [zone.problem, zone.remedy].compactMap { $0 }.joined(separator: "; "))
        }
        return settings + table.text
    }

    /// Whether entries are left that could not be written.
    package var needsAttention: Bool { zones.contains { $0.left > 0 || $0.problem != nil } }
}

extension AdoptAnswer {
    package var text: String {
        let verb = (isDryRun ? "would be " : "") + (released == nil ? "adopted" : "released")
        let adopted = released ?? adopted
        let entries = Wording.count(adopted.count, "entry", "entries")
        // Names at IPAM servers have no dot at the end.
        return "\(adopted.first?.zone ?? zone): \(entries) \(verb)".printable + "\n"
            + (adopted.isEmpty ? "" : "\n" + EntryItem.table(adopted))
            + (conflicts.isEmpty ? "" : "\n" + Conflict.table(conflicts))
            + section("To do", (problems ?? []).map(\.line))
    }

    /// Whether there are entries that could not be adopted.
    package var needsAttention: Bool { !conflicts.isEmpty || problems != nil }
}

extension EntryItem {
    fileprivate var line: String {
        "  \(provider) \(type) \(name) (\(data.joined(separator: ", ")))".printable
    }

    fileprivate static func table(_ entries: [EntryItem]) -> String {
        var table = TextTable(
            "PROVIDER", "ZONE", "NAME", "TYPE", "DATA", minor: ["ZONE"],
            whole: ["NAME", "TYPE", "DATA"])
        for entry in entries {
            table.append(
                entry.provider, entry.zone, entry.name, entry.type,
                entry.data.joined(separator: ", "))
        }
        return table.text
    }
}

extension CollectAnswer {
    package var text: String {
        let late = unaskedGuests.map {
            "\(Wording.count($0, "guest")) not asked for addresses, or without an answer in time\n"
        }
        let far = guestsElsewhere.map {
            "\(Wording.count($0, "guest")) of other hosts not asked; run this there too\n"
        }
        return "\(Wording.count(guests, "guest")) read, \(changedGuests) of them changed\n"
            + [late, far].compactMap(\.self).joined()
            + section("Could not be read", problems.map(\.line))
    }

    /// Whether something could not be read.
    package var needsAttention: Bool { !problems.isEmpty }
}

extension PublishingAnswer {
    package var text: String { isPaused ? "Publishing is paused.\n" : "Publishing continues.\n" }
}

extension CleanAnswer {
    package var text: String {
        let verb = isDryRun ? "would be removed" : "removed"
        return "\(Wording.count(removed.count, "entry", "entries")) \(verb)\n"
            + (removed.isEmpty ? "" : "\n" + EntryItem.table(removed))
            + (released.map { released in
                "\n\(Wording.count(released.count, "object")) \(isDryRun ? "would be " : "")"
                    + "released\(isDryRun ? "; --purge would delete them" : "")\n\n"
                    + EntryItem.table(released)
            } ?? "")
            + (isPaused
                ? "\nPublishing is paused; pipamctl publish resume writes everything again.\n" : "")
            + section("To do", problems.map(\.line))
    }

    /// What a dry run would delete; `nil` if there is nothing.
    package var removalLines: [String]? {
        guard !removed.isEmpty else { return nil }
        return ["This deletes \(Wording.count(removed.count, "entry", "entries")):"]
            + removed.map(\.line)
    }

    /// What only `--purge` deletes, for a dry run without it; `nil` if there is nothing.
    package var purgeLines: [String]? {
        released.map { released in
            ["--purge also deletes these, with all that people added to them:"]
                + released.map(\.line)
        }
    }

    /// Whether something could not be removed.
    package var needsAttention: Bool { !problems.isEmpty }
}

extension Event {
    /// The event as one line, with a trailing newline.
    package var text: String {
        let subjects = [guest.map { "guest \($0)" }, provider, zone].compactMap { $0 }
        let about = subjects.isEmpty ? "" : subjects.joined(separator: " ") + ": "
        let remedy = remedy.map { "; \($0)" } ?? ""
        return "\(index) \(Wording.time(time)) \(kind.rawValue) \(about)\(message)\(remedy)"
            .printable
            + "\n"
    }

    /// Decodes a line of `GET /v1/events`.
    package init(line: [UInt8]) throws(ControlError) {
        self = try JSONText.decode(Event.self, from: line)
    }
}
