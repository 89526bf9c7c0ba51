package import Inventory

/// Text for people that knows which of its parts are commands and names, so that no view has to
/// guess. It is written in lower case and without a full stop, as the log shows it.
package struct Phrase: Hashable, Sendable {
    /// A run of text of one kind.
    package enum Part: Hashable, Sendable {
        /// Ordinary words.
        case prose(String)
        /// A value, such as a guest's name, which keeps its case at the start of a sentence.
        case value(String)
        /// A domain name. In a sentence it loses its final dot, which would read as a full stop.
        case domainName(String)
        /// A guest of which only the VMID is known. A sentence adds its name.
        case guest(VMID)
        case command(ShellCommand)
        /// Words that may contain a command, such as an error's remedy. They are not wrapped, and
        /// get no full stop.
        case unstructured(String)
        /// Text that is shown exactly as it is.
        case verbatim(String)
    }

    package let parts: [Part]

    package init(parts: [Part]) {
        self.parts = parts
    }

    /// The phrase as a sentence. After a command there is no full stop, so that it can be pasted.
    ///
    /// - Parameter label: what to call the guest with a VMID; `nil` if it is unknown.
    package func sentence(label: (VMID) -> String? = { _ in nil }) -> Phrase {
        var parts = parts.map { part -> Part in
            switch part {
            case .domainName(let name): .value(name.hasSuffix(".") ? String(name.dropLast()) : name)
            case .guest(let vmid): label(vmid).map(Part.value) ?? .prose(part.text)
            case .prose, .value, .command, .unstructured, .verbatim: part
            }
        }
        switch parts.first {
        case .prose(let text): parts[0] = .prose(Self.capitalized(text))
        case .unstructured(let text): parts[0] = .unstructured(Self.capitalized(text))
        default: break
        }
        if let last = parts.last, last.canWrap, !last.text.hasSuffix(".") {
            parts.append(.prose("."))
        }
        return Phrase(parts: parts)
    }

    /// Capitalizes the first letter, except in pipam's program names, which stay in lower case.
    private static func capitalized(_ text: String) -> String {
        text.hasPrefix("pipam") ? text : text.prefix(1).uppercased() + text.dropFirst()
    }
}

extension Phrase: CustomStringConvertible {
    package var description: String { parts.map(\.text).joined() }
}

extension Phrase.Part {
    package var text: String {
        switch self {
        case .prose(let text), .value(let text), .domainName(let text), .unstructured(let text),
            .verbatim(let text):
            text
        case .guest(let vmid): "guest \(vmid)"
        case .command(let command): command.description
        }
    }

    /// Whether a line may end at a space inside the part.
    package var canWrap: Bool {
        switch self {
        case .prose, .value, .domainName, .guest: true
        case .command, .unstructured, .verbatim: false
        }
    }
}
