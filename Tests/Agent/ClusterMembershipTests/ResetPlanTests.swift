import ClusterState
import GuardedFiles
import NodeEnrolment
import Testing

@testable import ClusterMembership

/// When `pipam reset` refuses, and what it does otherwise.
@Suite struct ResetPlanTests {
    private static let node = NodeID(high: 1, low: 1)
    private static let silent = ResetSurvey.Other(name: "pve2")

    private static func living(needsIt: Bool = false, shares: Bool = true) -> ResetSurvey.Other {
        var report = MembershipReport(name: "pve3")
        report.standing = .init(isMember: true, hasLeader: true, needsReceiver: needsIt)
        return ResetSurvey.Other(name: "pve3", sharesDirectory: shares, report: report)
    }

    private static func voter(beside others: ResetSurvey.Other...) -> ResetSurvey {
        ResetSurvey(
            name: "pve1", node: node,
            seat: .init(node: node, name: "pve1", addresses: [], isVoter: true), others: others)
    }

    /// The outcome, or the text of the refusal.
    private static func result(_ survey: ResetSurvey, alone: Bool = false, lost: Bool = false)
        -> String
    {
        do {
            return "\(try ResetPlan(survey, isAlone: alone, areOthersLost: lost).outcome)"
        } catch {
            return "\(error)"
        }
    }

    @Test func aMemberThatCanBeSparedTakesItsOwnPlace() throws {
        let survey = Self.voter(beside: Self.living(), Self.living())
        let plan = try ResetPlan(survey, isAlone: false, areOthersLost: false)
        #expect(plan.outcome == .joins && plan.leftBehind == nil)
        #expect(plan.predecessor == Self.node && plan.forgotten == [Self.node])
    }

    @Test func theOthersKeepTheirMajority() {
        for survey in [
            Self.voter(beside: Self.living(needsIt: true)), Self.voter(beside: Self.silent),
        ] {
            let text = Self.result(survey)
            #expect(text.contains("cluster leave") && text.contains("cluster recover"))
        }
    }

    @Test func onlyTheLastMemberBeginsAnew() {
        #expect(Self.result(Self.voter()) == "beginsAnew")
        #expect(Self.result(ResetSurvey(name: "pve1", isRemoved: true)) == "joins")
        #expect(Self.result(ResetSurvey(name: "pve1", others: [Self.silent])) == "joins")
    }

    @Test func aMemberDoesNotJoinThroughADirectoryThatHasLostItsCluster() {
        var survey = Self.voter(beside: Self.living(), Self.living())
        survey.vacantDirectory = "/etc/pve/priv/pipam"
        #expect(Self.result(survey).contains("restore that directory"))
        survey.others = []
        #expect(Self.result(survey) == "beginsAnew")
    }

    @Test func theLastMemberUnderAnotherNameFoundsAClusterOfItsOwn() {
        var survey = Self.voter()
        survey.name = "clone"
        #expect(Self.result(survey) == "founds")
    }

    @Test func noFlagFoundsAClusterBesideALivingMember() {
        var survey = Self.voter(beside: Self.living(), Self.silent)
        #expect(Self.result(survey, alone: true, lost: true).contains("pve3, which runs"))
        survey = ResetSurvey(name: "pve1", canAsk: false, others: [Self.silent])
        #expect(Self.result(survey, alone: true, lost: true).contains("no valid certificate"))
    }

    @Test func nothingIsPutAsideThatCouldNotBeReplaced() {
        let witness = ResetSurvey.Other(name: "w", isWitness: true, report: Self.living().report)
        #expect(Self.result(Self.voter(beside: witness, witness)).contains("the cluster's keys"))
        var survey = ResetSurvey(name: "pve1", canAsk: false, others: [Self.silent])
        survey.damage = .damaged(path: "cluster.json", reason: "not JSON", remedy: "")
        #expect(Self.result(survey).contains("not JSON"))
        #expect(Self.result(survey, alone: true, lost: true) == "founds")
    }

    @Test func aSilentClusterMayGoOnBeyondASplit() throws {
        let other = ResetSurvey.Other(name: "pve2", sharesDirectory: false, isSplitOff: true)
        let plan = try ResetPlan(Self.voter(beside: other), isAlone: true, areOthersLost: true)
        #expect(plan.isBesideOthers && plan.leftBehind == "pve1")
    }

    @Test func silentMembersNeedTheFlag() {
        let survey = Self.voter(beside: Self.silent)
        #expect(Self.result(survey, alone: true).contains("--yes-i-lost-the-others"))
        #expect(Self.result(survey, alone: true, lost: true) == "founds")
    }

    @Test func aSplitOffMemberLeavesOrIsRemoved() throws {
        let needed = Self.voter(beside: Self.living(needsIt: true, shares: false))
        #expect(Self.result(needed, alone: true, lost: true).contains("cluster leave"))
        let plan = try ResetPlan(
            Self.voter(beside: Self.living(shares: false)), isAlone: true, areOthersLost: false)
        #expect(plan.leftBehind == "pve1" && plan.isBesideOthers && plan.predecessor == nil)
    }
}
