package import Control
import Inventory
import TerminalText

extension RecordChangeAnswer {
    package var text: String { text(of: nil) }

    /// Formats the findings and changes. `file` is the file that the line numbers refer to.
    package func text(of file: String?) -> String {
        var text = (tables ?? []).text + findings.map { $0.text(of: file) }.joined()
        for warning in edit?.warnings ?? [] { text += "warning: \(warning.printable)\n" }
        if let edit, !edit.lines.isEmpty {
            text += edit.linesText
        } else {
            for difference in differences { text += difference.text }
            let rest = added + changed + removed - differences.count
            if rest > 0 { text += "and \(Wording.count(rest, "further record set"))\n" }
        }
        if !guests.isEmpty {
            let numbers = guests.indices.map { VMID(guests[$0], key: guestSites?[$0]).description }
                .joined(separator: ", ")
            text += "guests that lose names: \(numbers)\n"
        }
        let place = key.map { "key \($0)" } ?? (zone == "." ? "in no zone" : zone)
        text += "\(place): \(summary)".printable + "\n"
        if canUndo ?? false, edit?.undo == nil {
            text += "To undo this: pipamctl zone undo \(zone)".printable + "\n"
        }
        return text + (edit?.undoText ?? "")
    }

    private var summary: String {
        let zone = zoneChange.map { ", the zone itself \($0.rawValue)" } ?? ""
        let counts =
            "\(Wording.count(added, "record set")) added, \(changed) changed, "
            + "\(removed) removed\(zone)"
        return switch outcome {
        case .done: counts
        case .unchanged: "nothing to change"
        case .shown: "nothing was changed; this would be: \(counts)"
        case .refused: "nothing was changed"
        }
    }
}

extension RecordRemark {
    /// "zone.db:12: error: ..."
    fileprivate func text(of file: String?) -> String {
        let place = [file, line.map(String.init)].compactMap(\.self).joined(separator: ":")
        return (place.isEmpty ? "" : "\(place.printable): ")
            + "\(severity.rawValue): \(message.printable)\n"
    }
}

extension RecordDifference {
    fileprivate var text: String {
        let head = "\(name) \(type)"
        let lines =
            from.filter { !to.contains($0) }.map { "- \(head) \($0)" }
            + to.filter { !from.contains($0) }.map { "+ \(head) \($0)" }
        let same = lines.isEmpty ? ["  \(head) TTL \(ttl ?? 0)"] : lines
        return same.map { $0.printable + "\n" }.joined()
    }
}
