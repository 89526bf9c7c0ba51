/// A kind of problem. `ProblemCode.all` declares every one, and the table in
/// docs/operating/troubleshooting.md is made from it.
package struct ProblemCode: Sendable {
    /// How bad a problem is.
    package enum Severity: String, Hashable, Sendable {
        /// `pipam health` and `pipamctl status --exit-code` fail.
        case error
        /// The problem is shown, and fails nothing.
        case notice
    }

    /// The parts that have problems. The raw value is the name of the part's check in
    /// `pipam health`; each provider has a check under its own name.
    package enum Part: String, CaseIterable, Sendable {
        case agent, cluster, settings, configuration, proxmox, host, state
        case nameServer = "name_server"
        case nameServers = "name_servers"
        case dnsOverTLS = "dns_over_tls"
        case metrics
        case smartProxy = "Smart Proxy"
        case controlSocket = "control_socket"
        case secondaries, zones, signing, brake, guests, network, publishing, provider, clock
    }

    /// The identifier for programs, such as `no_quorum`. A released name never changes.
    package let name: String
    package let severity: Severity
    package let part: Part
    /// A heading of a few words, without a full stop.
    package let title: String
    /// What the code means, in one sentence.
    package let meaning: String
    /// The remedies in the manual, and of problems that give none of their own. If they have a
    /// placeholder such as VMID, a problem gives its own, with the real value.
    package let remedies: [Remedy]
    /// The heading in docs/operating/troubleshooting.md that says more; `nil` if none does.
    package let section: String?

    init(
        _ name: String, _ severity: Severity, _ part: Part, title: String, _ meaning: String,
        remedies: Remedy..., see section: String? = nil
    ) {
        self.name = name
        self.severity = severity
        self.part = part
        self.title = title
        self.meaning = meaning
        self.remedies = remedies
        self.section = section
    }

    /// Looks up a code by name; `nil` for a name that this version does not know.
    package init?(named name: String) {
        guard let rank = Self.ranks[name] else { return nil }
        self = Self.all[rank]
    }

    /// Whether only the leader can detect the problem, so that other hosts ask the leader.
    package var isKnownToLeader: Bool {
        part == .provider && ![.providerAbandoned, .providerNotBack].contains(self)
            || self == .proxmoxHostOffline
            || [.resolverFailing, .hostSplitOff, .hostTooOld].contains(self)
            || [.statesDiffer, .memberStalled, .settingsNotInForce].contains(self)
            || [.voterDead, .memberSilent, .zoneNotSigned, .providersDiffer, .removedHostBack]
                .contains(self)
    }

    /// The code's index in `all`; lower means more urgent.
    var rank: Int { Self.ranks[name] ?? Self.all.count }

    private static let ranks = Dictionary(
        uniqueKeysWithValues: all.enumerated().map { ($1.name, $0) })
}

extension ProblemCode: Hashable, CustomStringConvertible {
    package static func == (left: Self, right: Self) -> Bool { left.name == right.name }

    package func hash(into hasher: inout Hasher) { hasher.combine(name) }

    package var description: String { name }
}
