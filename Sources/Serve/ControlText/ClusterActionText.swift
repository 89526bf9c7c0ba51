package import Control
import TerminalText

extension ClusterTokenAnswer {
    /// The text for the operator. The token is alone on the first line, which is all that `pipamctl
    /// cluster join -` reads.
    package var text: String {
        let witness = isWitness ? " as a witness" : ""
        return token.printable + "\n\n"
            + "One host can join with it\(witness), once, until \(Wording.time(expiresAt)).\n"
            + "It is a secret and is not shown again. On that host:\n"
            + "  pipamctl cluster join -\n"
    }
}

extension ClusterJoinAnswer {
    package var text: String {
        let title = name.map { "\($0) (\(id))" } ?? id
        let head = "\(node.name) (\(node.id)): cluster \(title)".printable + "\n"
        switch standing {
        case .member: return head + "It is a member.\n"
        case .awaitingReplace:
            return head
                + "A member has its name; on a member, pipamctl cluster replace \(node.name) lets "
                .printable + "it in.\n"
        case .joining, .unjoined, .removed:
            return head + "It is joining; pipamctl cluster status shows the progress.\n"
        }
    }

    /// Whether the operator has to continue.
    package var needsAttention: Bool { standing == .awaitingReplace }
}

extension MembershipAnswer {
    package var text: String {
        let gone = "\(node.name) (\(node.id)) is not a member any more.".printable + "\n"
        guard voters > 0 else { return gone + "It was the last one; the cluster has ended.\n" }
        if TableLayout.current.isTerminal {
            let waiting = learners == 0 ? "" : ", and \(learners) without one"
            let lead = leader.map { "\($0.name) is the leader." } ?? "They are electing a leader."
            return gone
                + Prose.paragraph(
                    "The cluster has \(Wording.count(voters, "host")) with a vote\(waiting). "
                        + lead
                )
        }
        let leader = leader.map { "\($0.name) leads" } ?? "nobody leads yet"
        return gone + "\(leader); \(Wording.count(voters, "voter")), ".printable
            + "\(Wording.count(learners, "learner"))\n"
    }

    /// The text on the host that has left, with what remains to do.
    package var leavingText: String {
        let steps = [
            "Take \(node.name) out of your resolvers and secondaries: it learns no new names.",
            "To retire it, then run: apt remove pipam",
            "To let it join again: pipam reset",
            "If it has left the Proxmox cluster and goes on alone: pipam reset --alone",
        ]
        return text + section("To do", steps)
    }
}

extension ClusterReplaceAnswer {
    package var text: String {
        "\(new.name) (\(new.id)) takes the place of \(old.id).".printable + "\n"
    }
}

extension ClusterTransferAnswer {
    package var text: String {
        "\(leader.name) leads in term \(term); before it was \(previous.name).".printable + "\n"
    }
}

extension ClusterRecoverAnswer {
    /// Explains the consequences of `pipamctl cluster recover` before it is done.
    package static let explanation = """
        Use this only if the majority of the voters is lost for good. This node then continues
        alone. Changes that only the other nodes had are lost. The other members must not come back
        as they are: reinstall each of them, or run pipam reset there, and let it join again. Run
        it on one node only, the one whose log ends last in pipamctl cluster status.
        """

    package var text: String {
        "\(node.name) (\(node.id)) goes on alone as cluster \(id), from index \(index).".printable
            + "\n" + section("Hosts that must join again", lost.map { "\($0.name) (\($0.id))" })
    }
}
