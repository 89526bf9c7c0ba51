import AgentStatus
package import ClusterState
package import Control
import Inventory
package import Problems
import StateStorage
import TerminalText

/// Prepares problems for the terminal, the page and mail. It adds the guests' names, and explains a
/// list of guests without a name one guest at a time.
package struct ProblemExplainer {
    typealias Explanation = ReportedProblem.Explanation

    /// Of a longer list of guests, only the first is explained.
    private static let listedGuests = 5

    let state: ReplicatedState
    let listening: ListeningChoice

    package init(state: ReplicatedState, listening: ListeningChoice = .declined) {
        self.state = state
        self.listening = listening
    }

    /// The problem as the API shows it, with its explanations.
    package func reported(_ problem: Problem) -> ReportedProblem {
        var reported = ReportedProblem(problem)
        reported.explanations = explanations(of: problem)
        return reported
    }

    /// Explains a problem. A short list of guests without a name gets one explanation per guest.
    ///
    /// - Parameter items: those of a list that matter, if not all do.
    func explanations(of problem: Problem, items: [String]? = nil) -> [Explanation] {
        let items = items ?? problem.allItems
        let guests = problem.guests(in: items.prefix(Self.listedGuests)).compactMap {
            state.guest(numbered: $0)?.guest
        }
        let single = guests.compactMap { guest in
            notice(about: guest, listedIn: problem).map { (guest: guest, notice: $0) }
        }
        guard let first = single.first?.notice else {
            let guest = guests.first { problem.subject == .guest($0.id.vmid) } ?? guests.first
            let summary: Phrase? =
                problem.others == 0 ? nil : "\(problem.summary). \(Self.rest(problem.others))"
            return [explanation(of: problem, summary: summary, about: guest)]
        }
        guard items.count > Self.listedGuests else {
            return single.map { explanation(of: $0.notice, about: $0.guest) }
        }
        let rest: Phrase = "\(Self.rest(items.count - 1)): see `pipamctl guest list`"
        return [explanation(of: first), explanation(of: first, summary: rest)]
    }

    private static func rest(_ count: Int) -> Phrase {
        "The same holds for \(Wording.count(count, "more guest"))"
    }

    private func explanation(of problem: Problem, summary: Phrase? = nil, about guest: Guest? = nil)
        -> Explanation
    {
        Explanation(problem, summary: summary, guest: guest.map(handle)) {
            state.guest(numbered: $0)?.guest.label
        }
    }

    /// One guest's own notice; `nil` unless the problem is a list of guests without a name.
    private func notice(about guest: Guest, listedIn problem: Problem) -> Problem? {
        guard problem.subject == .guests,
            let nameless = NamelessGuest(guest, in: state, listening: listening),
            nameless.isListed, let notice = nameless.notice, notice.code == problem.code
        else { return nil }
        return notice
    }

    /// How to refer to a guest in a command: its name if that is a unique host label, else its
    /// VMID.
    private func handle(of guest: Guest) -> String {
        guard let name = guest.name, HostLabel(name) != nil, UInt32(name) == nil,
            state.guestIndex.byLabel[name.asciiLowercased]?.count == 1
        else { return "\(guest.id.vmid)" }
        return name
    }
}

extension ProblemSurvey {
    /// Problems as the API shows them, with their explanations.
    package func explained(_ problems: [Problem]) async -> [ReportedProblem] {
        await store.read {
            problems.map(ProblemExplainer(state: copy $0, listening: diagnosis.listening).reported)
        }
    }
}
