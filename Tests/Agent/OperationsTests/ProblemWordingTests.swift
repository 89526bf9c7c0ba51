import ClusterState
import Control
import Problems
import Testing

@testable import Operations

@Suite struct ProblemWordingTests {
    private let wording = ProblemWording(state: ReplicatedState())

    @Test(arguments: [
        (
            Problem(.proxmoxHostOffline, .host("pve3"), "offline: its guests' state is unknown"),
            "Host pve3 is offline: its guests' state is unknown."
        ),
        (Problem(.observerDown, .agent, "it has ended"), "pipam-observer has ended."),
        (
            Problem(.zoneNotSigned, .zone("lab.example."), "cannot be signed: no key"),
            "Zone lab.example cannot be signed: no key."
        ),
        (
            Problem(.apiCallFailed, .host("pve1"), "/nodes/pve1/network: 500"),
            "A request to Proxmox about host pve1 failed: /nodes/pve1/network: 500."
        ),
        (
            Problem(.zoneBrake, .zone("lab.example."), "4 record sets held back: 8 guests removed"),
            "pipam holds back changes in zone lab.example, as a precaution: 8 guests removed."
        ),
        (
            Problem(.apiFailing, .agent, "the API fails: GET https://a/b: no connection: refused"),
            "The API fails: refused."
        ),
        (Problem(.tokenLacksPrivilege, .api, "the token is weak"), "The token is weak."),
        (Problem(.metricsDown, .agent, "the port is taken"), "Metrics down: the port is taken."),
    ])
    func aSummaryStandsAlone(problem: Problem, summary: String) {
        #expect(wording.explanations(of: problem).map(\.summary) == [summary])
    }

    @Test func anErrorsOwnRemedyComesFirst() {
        let problem = Problem(
            .pageUnusable, .agent, relaying: "there is no /a.pem; put it there; or use another")
        #expect(
            wording.explanations(of: problem) == [
                ReportedProblem.Explanation(
                    summary: "There is no /a.pem.",
                    advice: [
                        "Put it there.",
                        "After correcting it, run systemctl restart pipam pipam-web",
                    ], guest: nil)
            ])
        #expect(problem.remedy.contains("or use another"))
    }
}
