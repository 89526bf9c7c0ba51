package import Control
package import Inventory
package import Problems

extension ReportedProblem {
    /// The problem as the API shows it.
    ///
    /// - Parameter about: the label before the message, if not the usual one.
    package init(_ problem: Problem, about: String? = nil) {
        self.init(
            about: about ?? problem.about, message: problem.message, remedy: problem.remedy,
            code: problem.code.name, severity: problem.code.severity.rawValue,
            subject: Subject(problem.subject), since: problem.sinceSeconds)
        action = problem.action.map { Action($0) }
        title = problem.code.title
        isMuted = problem.isMuted ? true : nil
        // Only what a registry has can be muted.
        if problem.sinceSeconds != nil, problem.items.count <= MuteRequest.maximumSubjects {
            subjects = problem.keys.map(\.subject)
        }
    }
}

extension ReportedProblem.Explanation {
    /// A problem in sentences.
    ///
    /// - Parameter summary: what to say in place of the problem's own summary.
    /// - Parameter label: what to call the guest with a VMID.
    package init(
        _ problem: Problem, summary: Phrase? = nil, guest: String?, label: (VMID) -> String?
    ) {
        let remedies = problem.remedies.map { remedy in
            ProblemRemedy(
                steps: remedy.steps.map { ProblemSentence($0.sentence(label: label)) },
                action: remedy.action.map { ReportedProblem.Action($0) })
        }
        self.init(
            summary: (summary ?? problem.summary).sentence(label: label).description,
            advice: remedies.first?.steps.map(\.text) ?? [], guest: guest, remedies: remedies)
        details = problem.details.map { ProblemSentence($0.sentence(label: label)) }
    }
}

extension ProblemSentence {
    /// A phrase as the API shows it. Neighbouring parts that can wrap become one.
    package init(_ phrase: Phrase) {
        var parts: [Part] = []
        for part in phrase.parts {
            if case .command(let command) = part {
                parts.append(Part(text: part.text, command: command.words, isUnbroken: true))
            } else if part.canWrap, let last = parts.indices.last, parts[last].isUnbroken == nil {
                parts[last].text += part.text
            } else {
                parts.append(Part(text: part.text, isUnbroken: part.canWrap ? nil : true))
            }
        }
        self.init(parts: parts)
    }
}

extension ReportedProblem.Action {
    fileprivate init(_ action: Problem.Action) {
        switch action {
        case .nameNetwork(let proposed):
            self.init(kind: "name_network")
            network = proposed.name
            prefix = proposed.prefix
            routingDomain = proposed.routingDomain
            domain = proposed.domain
        case .setAddress: self.init(kind: "set_address")
        case .rename: self.init(kind: "rename")
        case .hide: self.init(kind: "hide")
        case .approve: self.init(kind: "approve")
        case .reviewPlan: self.init(kind: "review_plan")
        case .forgetMissing: self.init(kind: "forget_missing")
        case .moveGuest(let from, let to):
            self.init(kind: "move_guest")
            guest = from
            newGuest = to
        case .moveEntry(let from, let to, let domain):
            self.init(kind: "move_entry")
            address = from
            newAddress = to
            routingDomain = domain
        case .configureResolver(let name):
            self.init(kind: "configure_resolver")
            recipe = name
        }
    }
}

extension ReportedProblem.Subject {
    /// The subject as the API shows it.
    package init(_ subject: Problem.Subject) {
        self.init()
        switch subject {
        case .agent, .api, .guests: break
        case .host(let name): host = name
        case .guest(let vmid):
            guest = vmid.number
            site = vmid.site.key
        case .zone(let name): zone = name
        case .provider(let name, let part):
            provider = name
            zone = part.isEmpty ? nil : part
        case .secondary(let endpoint): secondary = endpoint
        case .file(let path): file = path
        }
    }
}

extension Problem {
    /// The label before the message in `pipamctl status`, which scripts may match.
    package var about: String {
        switch code.part {
        case .cluster, .settings: "cluster"
        case .host: "pipam-observer"
        case .nameServer: "name server"
        case .nameServers: "name servers"
        case .dnsOverTLS: "DNS over TLS"
        case .controlSocket: "control socket"
        case .proxmox where subject != .agent:
            "proxmox \(subject)" + (others > 0 ? " and \(others) more" : "")
        case .provider, .secondaries, .zones, .signing, .brake: "\(subject)"
        case .agent, .configuration, .proxmox, .state, .metrics, .smartProxy, .guests, .network,
            .publishing, .clock:
            code.part.rawValue
        }
    }
}
