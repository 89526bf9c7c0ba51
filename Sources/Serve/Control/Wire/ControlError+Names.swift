package import Inventory
import TerminalText

extension ControlError {
    /// Throws for a name of several words, and proposes one: "home-assistant" for "Home Assistant".
    package static func refuseWords(in name: String) throws(ControlError) {
        guard name.contains(where: \.isWhitespace), name.contains(where: \.isLetter),
            name.utf8.count <= FieldRule.maximumNameOctets
        else { return }
        // Other labels, such as "*" and "_tcp", stay.
        let labels = name.split(separator: ".").compactMap {
            $0.contains(where: \.isWhitespace) ? HostLabel.label(forPhrase: $0) : $0.lowercased()
        }
        let reason = Withholding.illegalName(
            name, suggestion: labels.isEmpty ? nil : labels.joined(separator: "."))
        throw ControlError(unusableName: reason)
    }

    /// The error for a name that cannot be used, with a legal one if the reason suggests it.
    package init(unusableName reason: Withholding) {
        let problem = "\(reason)".printable
        let remedy = "use only letters, digits and hyphens in a name"
        if case .illegalName(let given, let proposal?) = reason {
            self = .illegalName(problem, remedy: remedy, given: given, proposal: proposal)
        } else {
            self = .invalid(problem, remedy: remedy)
        }
    }
}
