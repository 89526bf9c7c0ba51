package import Inventory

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
        case guest(VMID)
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
    /// What is wrong, in words that stand alone. It has no command, since views wrap it.
    package let summary: Phrase
    /// What to show below the summary, such as an error in its own words.
    package let details: Phrase?
    /// What is wrong, in one line for the log and for pipes, where it follows a label.
    package let message: String
    /// What a person can do, the best first.
    package let remedies: [Remedy]
    /// All remedies in one line.
    package var remedy: String
    /// Tells apart problems with the same code and subject; if `nil`, their remedies do.
    package var variant: String?
    /// How many further guests have the same problem.
    package var others = 0
    /// The individual things affected, such as a list of guests, each of which gets a `ProblemKey`.
    /// Empty if `subject` alone identifies what is affected.
    package var items: [String]
    /// What earlier versions called its only item. While a mute has that key, the problem has too.
    package var formerItem: String?
    /// Whether the summary names each of the `items`.
    package let namesAllItems: Bool
    /// The hosts whose absence causes the problem.
    package var absentHosts: [String]
    /// The host that has the problem, if each can have its own. A `ProblemRegistry` sets this.
    var host: String?
    /// Whether the operator has muted the whole problem. A `ProblemRegistry` sets this.
    package var isMuted = false
    /// When the problem was raised, in seconds since 1970; `nil` outside a `ProblemRegistry`.
    package var sinceSeconds: UInt64?

    /// Makes a problem.
    ///
    /// - Parameter message: by default, the summary and the details.
    /// - Parameter remedies: if empty, those that the code declares.
    package init(
        _ code: ProblemCode, _ subject: Subject = .agent, _ summary: Phrase, details: Phrase? = nil,
        message: String? = nil, remedies: [Remedy] = [], items: [String] = [],
        namesAllItems: Bool = false, absentHosts: [String] = []
    ) {
        self.code = code
        self.subject = subject
        self.summary = summary
        self.details = details
        self.message = message ?? details.map { "\(summary): \($0)" } ?? summary.description
        self.remedies = remedies.isEmpty ? code.remedies : remedies
        remedy = self.remedies.line
        self.items = items
        self.namesAllItems = namesAllItems
        self.absentHosts = absentHosts
    }

    /// The operation of the best remedy that has one.
    package var action: Action? { remedies.compactMap(\.action).first }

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

extension Problem.Subject {
    /// The subject inside a sentence: "host pve2", "zone example.com at provider powerdns".
    package var phrase: Phrase {
        switch self {
        case .agent, .api, .guests, .secondary: "\(prose: description)"
        case .host(let name): "host \(name)"
        case .guest(let vmid): "\(guest: vmid)"
        case .zone(let name): "zone \(domain: name)"
        case .provider(let name, let zone) where zone.isEmpty || zone == name: "provider \(name)"
        case .provider(let name, let zone): "zone \(domain: zone) at provider \(name)"
        case .file(let path): "\(path)"
        }
    }
}

extension [Problem] {
    /// The list with identical problems of several guests merged, so that others stay visible.
    package var joiningGuests: [Problem] {
        var joined: [Problem] = []
        var places: [[String]: Int] = [:]
        for problem in self {
            guard case .guest = problem.subject else {
                joined.append(problem)
                continue
            }
            // The commands may differ, since each names its own guest.
            let advice = problem.remedies.flatMap(\.steps).flatMap(\.parts).filter(\.canWrap)
            let alike = [problem.code.name, problem.message] + advice.map(\.text)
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
