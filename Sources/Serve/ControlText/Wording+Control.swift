import Control
import TerminalText

extension Wording {
    /// The commands of `pipamctl` whose routes begin with another word.
    private static let commands = [
        "addresses": "address", "guests": "guest", "keys": "key", "missing-guests": "guest",
        "networks": "network", "publishing": "publish", "records": "record",
        "signing": "zone dnssec", "static-zones": "zone",
    ]

    /// The cause of a change as people type it. The history keeps a request in the words of its
    /// route: "guests set" for `guest set`. Any other cause stays as it is.
    static func cause(_ cause: String) -> String {
        let words = cause.split(separator: " ").map { String($0) }
        guard words.count == 2, let command = commands[words[0]] else { return cause }
        let verb = cause == "signing parent" ? "ds-seen" : words[1]
        return "\(command) \(verb)"
    }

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

extension ReportedProblem {
    var line: String { "\(about): \(message)" + (remedy.isEmpty ? "" : "; \(remedy)") }
}
