import Inventory
import Problems
import Testing

/// A host whose clock a test moves, and whose mail server accepts everything.
private struct Host {
    var role = MailPolicy.Role.leader
    var policy = MailPolicy()
    var ledger = MailLedger()
    var now: UInt64 = 1_800_000_000
    var muted: Set<String> = []
    var isChecked = true

    /// Has these problems for some minutes. Returns the messages as "minute: +new -ended".
    mutating func run(_ minutes: Int, _ problems: Problem...) -> [String] {
        (0..<minutes).compactMap { minute in
            defer { now += 60 }
            policy.observe(problems, as: role, atSeconds: now)
            let action = policy.action(
                after: ledger, isMuted: { muted.contains("\($0)") }, isChecked: { _ in isChecked })
            ledger.record(action, atSeconds: now)
            let words = action.new.flatMap(\.keys).map { "+\($0)" } + action.ended.map { "-\($0)" }
            return words.isEmpty ? nil : "\(minute): " + words.joined(separator: " ")
        }
    }

    /// Another member that has heard from this one.
    func peer(_ role: MailPolicy.Role) -> Host {
        var peer = Host(role: role, now: now)
        peer.ledger.merge(ledger, atSeconds: now)
        return peer
    }
}

@Suite struct MailPolicyTests {
    private let dead = Problem(.voterDead, .host("pve2"), "")
    private let own = Problem(.metricsDown, .agent, "")
    private let quorum = Problem(.noQuorum, .agent, "")

    private func locked(_ guests: ClosedRange<Int>) -> Problem {
        Problem(.guestLocked, .guests, "", items: guests.map { "\($0)" })
    }

    @Test func problemsAreGatheredAndOnlyErrorsEnd() {
        var host = Host()
        #expect(host.run(1, dead) == [])
        #expect(host.run(3_000, dead, locked(1...1)) == ["5: +voter_dead pve2 +guest_locked 1"])
        #expect(host.run(30, locked(1...2)) == ["4: -voter_dead pve2", "19: +guest_locked 2"])
        #expect(host.run(30) == [])
        host.now += 30 * 86_400
        #expect(host.run(30, locked(1...1)) == ["5: +guest_locked 1"])
    }

    @Test func aFlappingProblemIsSentOnceAtMost() {
        var host = Host()
        #expect((0..<20).flatMap { _ in host.run(4, dead) + host.run(1) } == [])
        #expect((0..<20).flatMap { _ in host.run(6, dead) + host.run(3) }.count == 1)
    }

    @Test func noticesLeaveRoomForErrors() {
        var host = Host()
        #expect((1...20).flatMap { host.run(15, locked(1...$0)) }.count == 5)
        #expect((1...20).flatMap { _ in host.run(15, dead) + host.run(15) }.count == 5)
        host = host.peer(.follower)
        #expect(host.run(600, own) == ["545: +metrics_down"])
        host = Host()
        #expect(host.run(4, locked(1...1)) == [])
        #expect(host.run(9, own, locked(1...1)) == ["5: +metrics_down +guest_locked 1"])
    }

    @Test func aRestartOrAnElectionRepeatsAndEndsNothing() {
        var host = Host()
        #expect(host.run(30, dead, own).count == 1)
        host.policy = MailPolicy()
        #expect(host.run(9) + host.run(60, dead, own) == [])
        var next = host.peer(.follower)
        #expect(next.run(30, own, locked(1...1)) == ["5: +metrics_down"])
        next.role = .leader
        #expect(next.run(9, own, locked(1...1)) == ["0: +guest_locked 1"])
        #expect(next.run(60, own, dead) == [])
        next.isChecked = false
        #expect(next.run(60, own) == [])
        next.isChecked = true
        #expect(next.run(1, own) == ["0: -voter_dead pve2"])
        next.ledger.merge(host.ledger, atSeconds: next.now)
        #expect(next.run(60, own) == [])
    }

    @Test func oneHostReportsALostQuorumAndTheLeaderItsEnd() {
        var host = Host(role: .leaderless)
        #expect(host.run(30, quorum, dead) == ["5: +no_quorum"])
        var other = host.peer(.leaderless)
        #expect(other.run(30, quorum, Problem(.guestsNotRecorded, .agent, "")) == [])
        host.role = .follower
        other.role = .leader
        #expect(host.run(30) + other.run(30) == ["10: -no_quorum"])
    }

    @Test func mutedProblemsAreNeitherSentNorEnded() {
        var host = Host(muted: ["guest_locked 1"])
        #expect(host.run(30, dead, locked(1...2)) == ["5: +voter_dead pve2 +guest_locked 2"])
        host.muted = ["voter_dead pve2"]
        #expect(host.run(30, dead) + host.run(30) + host.run(30, dead) == [])
        host.muted = []
        #expect(host.run(1, dead) == ["0: +voter_dead pve2"])
        var accepted = dead
        accepted.isMuted = true
        #expect(host.run(1, accepted) + host.run(30) + host.run(30, accepted) == [])
    }

    @Test func aClockThatIsSetBackSilencesAndRepeatsNothing() {
        var host = Host()
        #expect(host.run(6, dead) + host.run(1, dead, own) == ["5: +voter_dead pve2"])
        host.now -= 365 * 86_400
        #expect(host.run(30, dead, own) == ["5: +metrics_down"])
    }

    @Test func veryManyGuestsCountAsOne() {
        var host = Host()
        #expect(host.run(6, locked(1...5_000)) == ["5: +guest_locked (many)"])
        #expect(host.run(30, locked(9...6_000)) == [])
    }

    @Test(arguments: [
        ProblemCode.updateRefused, .addressUsedByDevice, .tooManyDevices, .entryMoved,
        .guestAddressDoubted, .guestAddressRefused, .guestAddressContradicted,
        .guestAddressReused, .guestDHCPUnanswered, .guestPrefixEnded,
    ])
    func whatPacketsCanCauseIsNotSent(code: ProblemCode) {
        var host = Host()
        #expect(host.run(30, Problem(code, .guest(101), "")) == [])
    }
}
