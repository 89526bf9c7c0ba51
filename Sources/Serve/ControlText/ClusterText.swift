package import Control
import TerminalText

extension ClusterStatusAnswer {
    package var text: String {
        guard let id else {
            return "\(node.name) belongs to no cluster yet: \(membershipLine)".printable + "\n"
                + section("Not settled", unsettled)
        }
        let title = name.map { "cluster \($0) (\(id))" } ?? "cluster \(id)"
        let lines = [
            title, "node \(node.name) (\(node.id)): \(membershipLine)", leaderLine, quorumLine,
            "level \(level)" + levelNote, logLine, digestLine,
        ]
        return lines.map { $0.printable + "\n" }.joined() + digestTable
            + section("Not settled", unsettled)
            + (isSettled ? settledLine : "")
    }

    /// One line for each cluster problem and each pending item, without duplicates.
    private var unsettled: [String] {
        let shown = Set(pending.compactMap(\.code))
        let rest = Set(clusterCodes).subtracting(shown)
        return problems.filter { $0.code.map(rest.contains) ?? false }.map(\.line)
            + pending.map { $0.line(now: time) }
    }

    private var settledLine: String {
        guard !problems.isEmpty else { return "\nEverything is settled.\n" }
        return "\nEverything is settled among the members, but pipamctl status lists "
            + "\(Wording.count(problems.count, "other problem")).\n"
    }

    /// Whether another host can be upgraded or restarted now.
    private var isSettled: Bool {
        pending.isEmpty && !needsAttention
            && quorum.reachable.map { $0 >= quorum.voters } ?? true
    }

    /// Whether a person has to do something.
    package var needsAttention: Bool {
        standing != .member || !quorum.isHeld || digests?.isEqual == false
            || pending.contains { $0.remedy != nil } || !clusterCodes.isEmpty
    }

    private var membershipLine: String {
        switch standing {
        case .unjoined: "waiting for pipamctl cluster join"
        case .joining: "joining"
        case .awaitingReplace:
            "a member has its name; pipamctl cluster replace \(node.name) on a member lets this "
                + "host take its place"
        case .member: role.map(Wording.words) ?? "member"
        case .removed: "removed; it has to join again"
        }
    }

    private var leaderLine: String {
        "\(leader.map { "leader \($0.name)" } ?? "no leader"), term \(term), agreed "
            + "\(commitIndex), applied \(appliedIndex)"
    }

    private var quorumLine: String {
        let voters = Wording.count(quorum.voters, "voter")
        let reachable = quorum.reachable.map { ", \($0) reachable" } ?? ""
        guard quorum.isHeld else {
            return "\(voters)\(reachable): no quorum, changes are not possible, DNS still answers"
        }
        let spare = quorum.spare.map { $0 == 0 ? "can lose none" : "can lose \($0) more" }
        return "\(voters)\(reachable): \(spare ?? "quorum is held")"
    }

    /// A note if all members support a higher feature level than the active one; otherwise empty.
    private var levelNote: String {
        highestLevel > level ? ", all members support level \(highestLevel)" : ""
    }

    private var logLine: String {
        let snapshot =
            snapshot.map { snapshot in
                let age = snapshot.takenAt.map { ", \(Wording.past($0, now: time))" } ?? ""
                let size = Wording.size(snapshot.sizeOctets)
                return "snapshot at \(snapshot.index) of \(size)\(age)"
            } ?? "no snapshot yet"
        return
            "log \(log.firstIndex) to \(log.lastIndex), \(Wording.size(log.sizeOctets)); "
            + snapshot
    }

    /// Says whether all nodes have the same zones, according to their digests.
    private var digestLine: String {
        guard let digests else { return "zones have not been compared yet" }
        guard digests.nodes.count(where: { $0.digest != nil }) > 1 else {
            return "zones could not be compared at \(digests.index): no other node answered"
        }
        return digests.isEqual
            ? "zones are equal on all nodes that answered, at \(digests.index)"
            : "ZONES DIFFER between nodes at \(digests.index); report this with the logs of all "
                + "nodes"
    }

    private var digestTable: String {
        guard let digests, !digests.isEqual else { return "" }
        var table = TextTable("  NODE", "DIGEST")
        for node in digests.nodes {
            table.append("  \(node.node.name)", node.digest)
        }
        return table.text
    }
}

extension ClusterStatusAnswer.Pending {
    fileprivate func line(now: UInt64) -> String {
        let subject = node.map { " \($0.name)" } ?? ""
        let age = since.map { " since \(Wording.span(seconds: now - min($0, now)))" } ?? ""
        let remedy = remedy.map { "; \($0)" } ?? ""
        return "\(Wording.words(kind))\(subject)\(age): \(message)\(remedy)"
    }
}

extension ClusterMembersAnswer: TabularAnswer {
    package static let headings = [
        "NAME", "NODE", "KIND", "VOTE", "STATE", "ADDRESSES", "VERSION", "LEVEL", "MATCH", "LAG",
    ]

    package var text: String {
        var table = TextTable(
            Self.headings,
            minor: ["MATCH", "LEVEL", "VERSION", "NODE", "KIND", "LAG"],
            whole: ["NAME", "ADDRESSES"])
        for member in members {
            table.append(
                member.name, String(member.id.prefix(Self.shortID)), Wording.words(member.kind),
                member.isVoter ? "voter" : "learner", member.stateText(now: time),
                Wording.list(member.addresses),
                member.version.isEmpty ? Wording.nothing : member.version, "\(member.level)",
                member.matchIndex.map(String.init), member.lag.map(String.init))
        }
        return table.text + "\nAs of log entry \(index).\n"
    }

    /// How many leading characters of a node's UUID are shown, enough to distinguish a few nodes.
    private static let shortID = 8
}

extension ClusterMember {
    fileprivate func stateText(now: UInt64) -> String {
        let age = since.map { " since \(Wording.span(seconds: now - min($0, now)))" } ?? ""
        return Wording.words(state) + age
    }
}
