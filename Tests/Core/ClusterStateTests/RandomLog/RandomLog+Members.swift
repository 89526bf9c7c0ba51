import ClusterState
import Inventory
import Records
import Testing
import Zones

// Members, their secrets and their clocks.

extension RandomLog {
    func add(log kind: EntryKind.Log) throws {
        var context = MembershipContext(timeSeconds: cluster.time)
        var voters = state.voters
        var learners = state.learners
        switch kind {
        case .join, .replace:
            let former = kind == .replace ? pick(members) : nil
            let number = newNumber()
            let new = ClusterUnderTest.member(
                number, former?.host.name ?? "pve\(number)", level: state.level)
            context.member = new
            context.replaced = former?.node
            learners.append(new.replica)
        case .promote:
            guard let learner = try pick(after: .log(.join), { state.learners }) else { return }
            voters.append(learner)
            learners = state.learners.filter { $0 != learner }
        case .leave:
            let staying = members.first { $0.isVoter }?.replica ?? voters.first
            guard members.count > 1, let gone = pick((voters + learners).filter { $0 != staying })
            else { return }
            voters.removeAll { $0 == gone }
            learners.removeAll { $0 == gone }
        case .soleMember: return try addSoleMember()
        case .repetition:
            guard let last = steps.last, case .proposal = last.entry else { return }
            return try append(last.entry, as: .log(kind))
        }
        let change = try MembershipChange(
            context: context.encoded(), voters: voters, learners: learners)
        try append(.membership(change), as: .log(kind))
    }

    private func addSoleMember() throws {
        let entry = LogEntry.soleMember(
            try #require(pick(members)), replica: UInt64(100 + newNumber()),
            serials: laterSerials(of: half(of: state.zones.zones.keys.sorted())),
            seconds: cluster.time)
        try append(entry, as: .log(.soleMember))
    }

    func command(members kind: EntryKind.Members) throws -> Command.Body? {
        let member = try #require(pick(members))
        switch kind {
        case .found: return .found(StateUnderTest.cluster, founder: member)
        case .report:
            var report = report(of: member)
            report.isUninstalled = oneIn(3)
            report.name = oneIn(2) ? "pve\(newNumber())" : nil
            try submit(.reportMember(report), by: member)
            return nil
        case .requestJoin:
            try submit(.requestJoin(joinRequest(as: member.host.name)))
            return .requestJoin(joinRequest(as: "new"))
        case .allowReplacement: return .allowReplacement(name: member.name)
        case .raiseLevel:
            try hearAll()
            return .raiseLevel(min(lastLevel, state.level + UInt32(number(1...3))))
        case .keepSecret:
            try submit(.reportMember(report(of: member)), by: member)
            return .keepSecret(offer(of: (state.secret?.id ?? 0) + 1))
        case .shareSecret:
            let secret = try pick(after: .members(.keepSecret)) { state.secrets }
            return secret.map { .shareSecret(offer(of: $0.id)) }
        case .advance:
            cluster.time += any(60, 130, 700, 4_000, 4_000, 200_000, 3_000_000)
            try hearAll()
            return .advance
        case .turnClockBack: return try turnClockBack()
        case .addSite:
            try addSite()
            return nil
        case .changeSite:
            try changeSites()
            return nil
        }
    }

    /// All clocks are ahead for a while, and are then corrected.
    private func turnClockBack() throws -> Command.Body {
        cluster.time += 5_000
        try hearAll()
        try submit(.advance)
        try add(any(.sightings(.guests), .claims(.claim), .keys(.update), .sightings(.devices)))
        cluster.time -= 4_500
        try hearAll()
        return .turnClockBack
    }

    /// Every member tells its time and its level.
    private func hearAll() throws {
        for member in members where member.isVoter || member.level < lastLevel {
            try submit(.reportMember(report(of: member)), by: member)
        }
    }

    private func report(of member: Member) -> MemberReport {
        MemberReport(
            node: member.node, version: "2", level: lastLevel, addresses: member.addresses,
            sealingKey: Array(repeating: UInt8(member.node.low), count: Member.sealingKeyOctets))
    }

    private func joinRequest(as name: String) -> JoinRequest {
        JoinRequest(
            node: ClusterUnderTest.node(newNumber()), name: name, kind: any(.full, .witness),
            addresses: ["\(name):8553"], version: "2", level: lastLevel)
    }

    private func offer(of id: UInt64) -> SecretOffer {
        let box = [UInt8](repeating: 9, count: SecretCopy.boxOctets)
        let copies = state.secretReaders.map {
            SecretCopy(node: $0.node, sealingKey: $0.sealingKey, box: box)
        }
        return SecretOffer(id: id, copies: copies)
    }
}
