import ClusterState
import Imports

/// The note of an entry, to which an import adds each text once.
struct ImportedNote {
    private(set) var text: String

    init(_ text: String) { self.text = text }

    /// Whether the note has the text among its parts, as it does an empty one.
    func contains(_ part: String) -> Bool {
        part.isEmpty || Set(text.split(separator: "; ")).isSuperset(of: part.split(separator: "; "))
    }

    /// Appends a text, or lists it if there is no room.
    mutating func add(_ part: String, line: Int, _ report: inout ListReport) {
        guard !contains(part) else { return }
        let longer = text.isEmpty ? part : "\(text); \(part)"
        guard longer.utf8.count <= ManualEntry.noteLimitOctets else {
            let reason = "the note is full at \(ManualEntry.noteLimitOctets) bytes"
            return report.leaveOut(text: part, line: line, since: reason)
        }
        text = longer
    }
}
