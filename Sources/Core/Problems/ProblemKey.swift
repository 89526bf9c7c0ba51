/// One thing that is wrong, whatever its message says: what is muted, and what counts as new.
package struct ProblemKey: Codable, Hashable, Comparable, Sendable, CustomStringConvertible {
    /// The name of a `ProblemCode`.
    package let code: String
    /// Words as the operator types them: "pve2", "101", "101 10.0.0.5". A guest or a host comes
    /// first. Empty for a problem that the cluster can have only once.
    package let subject: String

    package init(code: String, subject: String) {
        self.code = code
        self.subject = subject
    }

    package var description: String { subject.isEmpty ? code : "\(code) \(subject)" }

    package static func < (left: Self, right: Self) -> Bool {
        (left.code, left.subject) < (right.code, right.subject)
    }
}

extension Problem {
    /// A key for each guest or other thing that the problem is about; never empty.
    package var keys: [ProblemKey] {
        (items.isEmpty ? [subject.words] : items).map { ProblemKey(code: code.name, subject: $0) }
    }
}

extension Problem.Subject {
    fileprivate var words: String {
        switch self {
        case .agent, .api, .guests: ""
        case .guest(let vmid): "\(vmid)"
        case .host(let name), .zone(let name), .secondary(let name), .file(let name): name
        case .provider: description
        }
    }
}
