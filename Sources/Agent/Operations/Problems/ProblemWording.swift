import AgentStatus
import ClusterState
import Control
import Inventory
import Problems
import TerminalText

/// Words problems for the terminal, the page and mail: what is wrong with which guest, and the one
/// best remedy. Message and remedy keep all details.
struct ProblemWording {
    typealias Explanation = ReportedProblem.Explanation

    /// Of a longer list of guests, only the first is explained.
    private static let listedGuests = 5
    /// A remedy has its best advice first, and others after semicolons. A clause that begins with
    /// one of these belongs to the advice before it.
    private static let continuations = [
        "then", "if not", "otherwise", "if it is right", "on the one",
        "if the address has changed",
    ]
    /// A clause that begins with this belongs to the best advice, wherever it stands.
    private static let lastStep = "after correcting"
    /// A clause that begins with one of these is no advice by itself.
    private static let preliminaries = ["see ", "pipam tries again", "pipam-observer needs"]

    let state: ReplicatedState
    var listening = ListeningChoice.declined
    /// Whether the problem's title is shown above the explanations, so that they need not have it.
    var isBelowTitle = false

    /// The problem as the API shows it, with its explanations.
    func reported(_ problem: Problem) -> ReportedProblem {
        var reported = ReportedProblem(problem)
        reported.explanations = explanations(of: problem)
        return reported
    }

    /// - `items`: those of a list that matter, if not all do.
    func explanations(of problem: Problem, items: [String]? = nil) -> [Explanation] {
        let items = items ?? problem.allItems
        let guests = problem.vmids(in: items.prefix(Self.listedGuests)).compactMap {
            state.guest(numbered: $0)?.guest
        }
        let nameless = guests.compactMap { explanation(ofNameless: $0, problem.code) }
        guard let first = nameless.first else {
            let guest = guests.first { problem.subject == .guest($0.id.vmid) } ?? guests.first
            // The brake's remedy first tells its cause.
            let isWhole = problem.code == .zoneBrake
            let summary = ProblemSummary(problem, in: state).text(isBelowTitle: isBelowTitle)
            return [explanation(summary, remedy: problem.remedy, guest, isWhole: isWhole)]
        }
        guard items.count > Self.listedGuests else { return nameless }
        let rest = Wording.count(items.count - 1, "more guest")
        return [first.summary, "The same holds for \(rest): see pipamctl guest list"].map {
            Explanation(summary: $0, advice: first.advice, guest: nil)
        }
    }

    private func explanation(
        _ summary: String, remedy: String, _ guest: Guest?, isWhole: Bool = false
    ) -> Explanation {
        let remedy = guest.map { remedy.replacing("VMID", with: "\($0.id.vmid)") } ?? remedy
        let clauses = remedy.split(separator: "; ").map(String.init)
        let further = zip(clauses, clauses.dropFirst()).prefix { former, clause in
            isWhole || Self.preliminaries.contains(where: former.hasPrefix)
                || Self.continuations.contains(where: clause.hasPrefix)
        }
        let last = clauses.dropFirst(further.count + 1).filter { $0.hasPrefix(Self.lastStep) }
        return Explanation(
            summary: Prose.sentence(Prose.undottingNames(in: summary)),
            advice: (clauses.prefix(further.count + 1) + last).flatMap(Prose.sentences),
            guest: guest.map(handle))
    }

    /// `nil` unless the code says why the guest has no name, and its message does so for a list.
    private func explanation(ofNameless guest: Guest, _ code: ProblemCode) -> Explanation? {
        guard let nameless = state.namelessness(of: guest.id), nameless.cause.code == code,
            ![.unmapped, .refused, .noDHCPAnswer].contains(nameless.cause),
            let notice = Problem(nameless: guest, in: state, listening: .declined),
            notice.code == code
        else { return nil }
        let rename = "rename it in Proxmox, or run pipamctl guest set VMID --name NEW-NAME"
        let isUnseen = [.noAgent, .agentNotRunning, .agentForbidden].contains(nameless.cause)
        let (reason, remedy) =
            switch nameless.reason {
            case _ where isUnseen && listening == .chosen:
                ("pipam has not seen its address yet", ListeningChoice.pingAdvice)
            case _ where isUnseen:
                (
                    "no guest agent tells pipam its address",
                    listening == .declined
                        ? notice.remedy
                        : "to find it by listening, run pipamctl setup --listen-to-guests"
                )
            case .addressHeld(let other):
                ("\(state.label(of: [other])) has the same address", notice.remedy)
            case .seenOnSeveralGuests: ("another guest has the same address", notice.remedy)
            case .nameHeld(let name, let other):
                ("\(state.label(of: [other])) already has \(name)", rename)
            case .staticName(let name): ("an entry or record of yours already has \(name)", rename)
            case .notTrusted: ("a name with dots needs your consent", notice.remedy)
            case .inTransition(let lock): ("Proxmox has locked it (\(lock))", notice.remedy)
            case .noAddress(let silence): (Self.words(for: silence), notice.remedy)
            case .noName: ("it has none in Proxmox either", "give it one in Proxmox")
            default: (notice.message, notice.remedy)
            }
        return explanation("\(guest.label) has no name: \(reason)", remedy: remedy, guest)
    }

    private static func words(for silence: AddressSilence?) -> String {
        switch silence {
        case nil: "pipam does not know its address"
        case .notAskedYet?: "pipam has not asked for its address yet"
        case .locked?: "Proxmox has locked it"
        case .stopped?: "it is stopped, and its configuration has no fixed address"
        case .starting?: "\(AddressSilence.starting)"
        case let other?: "pipam does not know its address (\(other))"
        }
    }

    /// What to type for a guest: its name, unless that is odd or another guest has it too.
    private func handle(of guest: Guest) -> String {
        guard let name = guest.name, HostLabel(name) != nil, UInt32(name) == nil,
            state.guestsByLabel[name.asciiLowercased]?.count == 1
        else { return "\(guest.id.vmid)" }
        return name
    }
}

extension Problem {
    /// The guests that some of its items are about.
    func vmids(in items: some Sequence<String>) -> [UInt32] {
        guard code.keyHead == .guest else {
            if case .guest(let vmid) = subject { return [vmid] }
            return []
        }
        return items.compactMap { UInt32($0.prefix { $0 != " " && $0 != "," }) }
    }
}

extension Guest {
    /// How to give it another address. One that is set in pipam would change only DNS.
    var renumbering: String {
        let hasCloudInit = interfaces.flatMap(\.addresses).contains {
            $0.origin == .cloudInit || $0.isAlsoConfigured
        }
        let place =
            kind == .lxc
            ? "in Proxmox, under Network"
            : hasCloudInit
                ? "in Proxmox, under Cloud-Init, and restart it"
                : "inside the VM, at its console in Proxmox"
        return "give \(label) another address \(place)"
    }
}

extension ProblemSurvey {
    /// Problems as the API shows them, with their explanations.
    func explained(_ problems: [Problem]) async -> [ReportedProblem] {
        await store.read {
            problems.map(ProblemWording(state: copy $0, listening: diagnosis.listening).reported)
        }
    }
}
