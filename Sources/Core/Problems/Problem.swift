/// Something that is wrong, or that a person should know. Programs go by its code and subject; the
/// texts are for people alone.
package struct Problem: Hashable, Sendable {
    /// What a problem is about.
    package enum Subject: Hashable, Comparable, Sendable {
        /// The part of this host's agent that the code names.
        case agent
        /// Proxmox's API as a whole, the token included.
        case api
        /// A Proxmox host or a member of the cluster, by name.
        case host(String)
        case guest(UInt32)
        /// Several guests, which the message names.
        case guests
        case zone(String)
        /// A provider, or one of its zones.
        case provider(String, zone: String = "")
        /// A secondary name server, by address and port.
        case secondary(String)
        case file(String)
    }

    package let code: ProblemCode
    package let subject: Subject
    /// What is wrong, in words for the operator.
    package let message: String
    /// What a person can do.
    package let remedy: String
    /// The control API operation that fixes the problem; `nil` if there is none.
    package var action: Action?
    /// How many further guests have the same problem.
    package var others = 0
    /// The subjects of its `keys`, where `subject` does not tell them: all guests of a list.
    package var items: [String]
    /// The hosts whose absence causes the problem.
    package var absentHosts: [String]
    /// The host that has the problem, if each can have its own. A `ProblemRegistry` sets this.
    var host: String?
    /// Whether the operator accepts all of it. A `ProblemRegistry` sets this.
    package var isMuted = false
    /// When the problem was raised, in seconds since 1970; `nil` outside a `ProblemRegistry`.
    package var sinceSeconds: UInt64?

    /// Makes a problem. An empty `remedy` and a `nil` `action` default to those that the code
    /// declares.
    package init(
        _ code: ProblemCode, _ subject: Subject = .agent, _ message: String, remedy: String = "",
        action: Action? = nil, items: [String] = [], absentHosts: [String] = []
    ) {
        self.code = code
        self.subject = subject
        self.message = message
        self.remedy = remedy.isEmpty ? code.remedy : remedy
        self.action = action ?? code.action
        self.items = items
        self.absentHosts = absentHosts
    }

    /// Makes a problem from the text of an error, which may give remedies after semicolons. They
    /// leave the message, and come before those that the code declares.
    package init(_ code: ProblemCode, _ subject: Subject, relaying error: String) {
        let clauses = error.split(separator: "; ").map(String.init)
        self.init(
            code, subject, clauses.first ?? error,
            remedy: (clauses.dropFirst() + [code.remedy]).joined(separator: "; "))
    }

    /// The problem with these `items`.
    package func listing(_ items: [String]) -> Problem {
        var problem = self
        problem.items = items
        return problem
    }

    /// Whether the problem fails `pipam health` and `pipamctl status --exit-code`.
    package var isError: Bool { code.severity == .error }
}

extension Problem: Comparable {
    package static func < (left: Self, right: Self) -> Bool {
        (left.subject, left.message, left.remedy) < (right.subject, right.message, right.remedy)
    }
}

extension Problem: CustomStringConvertible {
    /// One line for the log.
    package var description: String { "\(message); \(remedy)" }
}

extension Problem.Subject: CustomStringConvertible {
    /// The subject for display: "node pve2", "guest 101", "powerdns example.com.".
    package var description: String {
        switch self {
        case .agent: "agent"
        case .api: "api"
        case .host(let name): "node \(name)"
        case .guest(let vmid): "guest \(vmid)"
        case .guests: "guests"
        case .zone(let name): "zone \(name)"
        case .provider(let name, let zone): zone.isEmpty ? name : "\(name) \(zone)"
        case .secondary(let endpoint): "secondary \(endpoint)"
        case .file(let path): path
        }
    }
}

extension [Problem] {
    /// The list with identical problems of several guests merged, so that others stay visible.
    package var joiningGuests: [Problem] {
        var joined: [Problem] = []
        var places: [Problem: Int] = [:]
        for problem in self {
            guard case .guest = problem.subject else {
                joined.append(problem)
                continue
            }
            let alike = Problem(problem.code, .guests, problem.message, remedy: problem.remedy)
            if let place = places[alike] {
                joined[place].others += 1
                joined[place].items += problem.allItems
            } else {
                places[alike] = joined.count
                joined.append(problem.listing(problem.allItems))
            }
        }
        return joined
    }
}
