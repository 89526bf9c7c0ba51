import Control
import TerminalText

extension Wording {
    /// "a, b", or the text of an empty cell.
    static func list(_ texts: [String]) -> String {
        texts.isEmpty ? nothing : texts.joined(separator: ", ")
    }

    /// "powerdns: in step, netbox: conflict (a record made by hand is there)".
    static func states(_ states: [EntryState]) -> String {
        guard !states.isEmpty else { return nothing }
        return states.map { state in
            let reason = state.reason.map { " (\($0))" } ?? ""
            return "\(state.provider): \(words(state.state))\(reason)"
        }.joined(separator: ", ")
    }
}
