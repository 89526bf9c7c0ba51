package import Control
package import Problems

extension ReportedProblem {
    /// The problem as the API shows it.
    ///
    /// - `about`: the label before the message, if not the usual one.
    package init(_ problem: Problem, about: String? = nil) {
        self.init(
            about: about ?? problem.about, message: problem.message, remedy: problem.remedy,
            code: problem.code.name, severity: problem.code.severity.rawValue,
            subject: Subject(problem.subject), since: problem.sinceSeconds)
        action = problem.action.map { Action($0) }
        (title, isMuted) = (problem.code.title, problem.isMuted ? true : nil)
        // Only what a registry has can be muted.
        if problem.sinceSeconds != nil, problem.items.count <= MuteRequest.maximumSubjects {
            subjects = problem.keys.map(\.subject)
        }
    }
}

extension ReportedProblem.Action {
    fileprivate init(_ action: Problem.Action) {
        switch action {
        case .nameNetwork(let proposed):
            self.init(kind: "name_network")
            (network, prefix) = (proposed.name, proposed.prefix)
            (routingDomain, domain) = (proposed.routingDomain, proposed.domain)
        case .setAddress: self.init(kind: "set_address")
        case .rename: self.init(kind: "rename")
        case .hide: self.init(kind: "hide")
        case .approve: self.init(kind: "approve")
        case .reviewPlan: self.init(kind: "review_plan")
        case .forgetMissing: self.init(kind: "forget_missing")
        case .moveEntry(let from, let to, let domain):
            self.init(kind: "move_entry")
            (address, newAddress, routingDomain) = (from, to, domain)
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
        case .guest(let vmid): guest = vmid
        case .zone(let name): zone = name
        case .provider(let name, let part): (provider, zone) = (name, part.isEmpty ? nil : part)
        case .secondary(let endpoint): secondary = endpoint
        case .file(let path): file = path
        }
    }
}

extension Problem {
    /// A problem that the leader reported; `nil` if this version does not know its code.
    package init?(_ reported: ReportedProblem) {
        guard let code = reported.code.flatMap(ProblemCode.init(named:)) else { return nil }
        let reportedSubject = reported.subject ?? .init()
        let subject: Subject? =
            reportedSubject.provider.map { .provider($0, zone: reportedSubject.zone ?? "") }
            ?? reportedSubject.zone.map(
                Subject.zone)
            ?? reportedSubject.host.map(Subject.host)
        self.init(code, subject ?? .agent, reported.message, remedy: reported.remedy)
        sinceSeconds = reported.since
        items = reported.subjects ?? []
        // Without its subjects, only the leader can tell.
        isMuted = items.isEmpty && reported.isMuted == true
    }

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
