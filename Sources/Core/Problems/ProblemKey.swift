package import Inventory

/// Identifies a problem by code and subject, regardless of its message. Used for muting, and to
/// tell whether a problem is new.
package struct ProblemKey: Codable, Hashable, Comparable, Sendable, CustomStringConvertible {
    /// The name of a `ProblemCode`.
    package let code: String
    /// What the problem is about, as comma-separated words: "pve2", "101", "101,10.0.0.5". A guest
    /// or host comes first. Empty for a problem that the cluster can have only once.
    package let subject: String

    /// The most characters in the subject of a problem's key.
    private static let subjectLimit = 255

    package init(code: String, subject: String) {
        self.code = code
        self.subject = subject
    }

    /// The key of one of a problem's `items`.
    package init(_ code: ProblemCode, _ item: String) {
        let words = item.prefix(Self.subjectLimit).split(separator: " ")
        self.init(code: code.name, subject: words.joined(separator: ","))
    }

    /// The first word of the subject.
    package var head: String { String(subject.prefix { $0 != "," }) }

    /// The guest that the subject begins with, if it begins with one.
    package var vmid: VMID? { VMID(head) }

    /// The key of the same problem after a site has got another name.
    package func renamingSite(_ old: SiteID, to new: SiteID) -> ProblemKey {
        let rest = subject.dropFirst(head.count)
        switch ProblemCode(named: code)?.keyHead {
        case .host, .ownHost:
            let host = HostID(head, usual: .lone)
            guard host.site == old, !head.isEmpty else { return self }
            return ProblemKey(code: code, subject: "\(HostID(host.name, at: new))\(rest)")
        case .guest, .other:
            guard let vmid, vmid.site == old else { return self }
            return ProblemKey(code: code, subject: "\(VMID(vmid.number, at: new))\(rest)")
        case .cluster, .zone, .provider, .secondary, .key, nil: return self
        }
    }

    package var description: String { subject.isEmpty ? code : "\(code) \(subject)" }

    package static func < (left: Self, right: Self) -> Bool {
        (left.code, left.subject) < (right.code, right.subject)
    }
}

extension Problem {
    /// A key for each guest or other thing that the problem is about; never empty.
    package var keys: [ProblemKey] { allItems.map(key) }

    /// The things that the problem affects: `items`, or just its subject if there are none.
    package var allItems: [String] { items.isEmpty ? [subject.words] : items }

    /// The VMIDs of the guests that the problem is about.
    package var guests: [VMID] { guests(in: allItems) }

    /// The VMIDs of the guests that some of its items, or subjects of its keys, are about.
    package func guests(in items: some Sequence<String>) -> [VMID] {
        guard code.keyHead == .guest else {
            if case .guest(let vmid) = subject { return [vmid] }
            return []
        }
        return items.compactMap { ProblemKey(code, $0).vmid }
    }

    /// The key for one affected item, prefixed with the host's name if the problem is per host.
    func key(of item: String) -> ProblemKey {
        ProblemKey(code, host.map { "\($0) \(item)" } ?? item)
    }
}

extension Problem.Subject {
    /// The subject as it appears in a `ProblemKey`; empty if it has no name or number.
    fileprivate var words: String {
        switch self {
        case .agent, .api, .guests: ""
        case .guest(let vmid): "\(vmid)"
        case .host(let name), .zone(let name), .secondary(let name), .file(let name): name
        case .provider: description
        }
    }
}

extension ProblemCode {
    /// What the first word of a `ProblemKey`'s subject identifies, such as a host or a guest.
    package enum KeyHead: Sendable {
        /// Nothing: the cluster has the problem only once.
        case cluster
        /// The host whose agent has the problem.
        case ownHost
        case host, guest, zone, provider, secondary, key
        /// Something that only the problem itself tells, such as a device's address.
        case other
    }

    /// What the first word of the subject identifies in this code's `ProblemKey`s.
    package var keyHead: KeyHead {
        switch self {
        case .siteAway: .other
        case .noQuorum, .homeUnreachable, .twoHomes, .proxmoxNoQuorum, .statesDiffer,
            .settingsWaiting, .noDomain,
            .publishingPaused, .versionsDiffer, .twoHosts, .settingsNotInForce, .upgradeUnfinished:
            .cluster
        case .voterDead, .memberSilent, .leaderSilent, .leaderProblem, .proxmoxHostOffline,
            .removedHostBack, .providersDiffer, .joinWaiting, .networkNotApplied, .apiCallFailed,
            .hostRolledBack, .hostSplitOff, .twoClusters, .hostTooOld, .memberStalled:
            .host
        case .firewallBlocks, .firewallLimits, .zoneWithheld, .keysNotReadable, .apiFailing,
            .apiNotReadYet, .listeningFailed:
            .ownHost
        case .networkDrift, .addressInUseTwice, .tokenMissing, .guestNotListed, .guestTooLarge:
            .guest
        case .updateRefused, .signatureRefused, .updateCovered: .key
        default:
            switch part {
            case .guests: .guest
            case .zones, .signing, .brake: .zone
            case .provider: .provider
            case .secondaries: .secondary
            case .network, .proxmox: .other
            default: .ownHost
            }
        }
    }
}
