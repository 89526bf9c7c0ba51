import Inventory

extension Bool {
    /// Accepts true, yes and on, or false, no and off, in any letter case; `nil` for anything else.
    package init?(written text: String) {
        switch text.asciiLowercased {
        case "true", "yes", "on": self = true
        case "false", "no", "off": self = false
        default: return nil
        }
    }
}

extension String {
    /// The parts between commas, without blanks around them; empty ones are left out.
    package var commaSeparated: [String] {
        split(separator: ",").map { String($0).withoutBlanksAround }.filter { !$0.isEmpty }
    }
}
