import Control
import TerminalText

extension Wording {
    /// "a, b", or the text of an empty cell.
    static func list(_ texts: [String]) -> String {
        texts.isEmpty ? nothing : texts.joined(separator: ", ")
    }

    /// "powerdns: up to date, netbox: conflict (a record made by hand is there)". A pipe gets the
    /// states' own names.
    static func states(_ states: [EntryState]) -> String {
        guard !states.isEmpty else { return nothing }
        return states.map { state in
            let reason = state.reason.map { " (\($0))" } ?? ""
            let isPlain = state.state == .inStep && TableLayout.current.isTerminal
            return "\(state.provider): \(isPlain ? "up to date" : words(state.state))\(reason)"
        }.joined(separator: ", ")
    }
}
