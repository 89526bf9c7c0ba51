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

    /// The words that stand for a value in pipam's remedies and in its manual.
    private static let placeholders: Set = ["ALIAS", "DOMAIN", "NAME", "NEW-NAME", "NEW-TARGET"]

    /// Throws for a placeholder that was pasted with its command. In lower case it is a value.
    ///
    /// - Parameter field: what the value is, such as "alias". In capitals it is a placeholder too,
    ///   but only here: a device may be called BRIDGE.
    package static func refusePlaceholder(_ value: String, as field: String) throws(ControlError) {
        // "NEW-NAME.lab.example" is meant no more than "NEW-NAME", but "DOMAIN.LOCAL" may be.
        let labels = value.split(separator: ".")
        guard let word = labels.first.map(String.init),
            placeholders.contains(word) || word == field.uppercased(),
            labels.count == 1 || word.hasPrefix("NEW-") || ["NAME", "ALIAS"].contains(word)
        else { return }
        throw .invalid(
            "\(word) is a placeholder", remedy: "put the \(field) that you want in its place")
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
