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
        "then", "if not", "otherwise", "if it is right", "on the one", "else",
        "if the address has changed",
    ]
    /// A clause that begins with one of these is no advice by itself.
    private static let preliminaries = ["see ", "pipam tries again", "pipam-observer needs"]

    let state: ReplicatedState
    var listening = ListeningChoice.declined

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
            return [
                explanation(summary(of: problem), remedy: problem.remedy, guest, isWhole: isWhole)
            ]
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
        return Explanation(
            summary: Prose.sentence(summary),
            advice: clauses.prefix(further.count + 1).map(Prose.sentence),
            guest: guest.map(handle))
    }

    /// The message, after its subject unless it names that itself.
    private func summary(of problem: Problem) -> String {
        let message = Self.withoutRequests(problem.message)
        let undotted = { (zone: String) in zone.hasSuffix(".") ? String(zone.dropLast()) : zone }
        switch problem.subject {
        case .guest(let vmid):
            let label = state.guest(numbered: vmid)?.guest.label ?? "guest \(vmid)"
            let others = problem.others > 0 ? " and \(problem.others) more" : ""
            return message.contains(label) ? message : "\(label)\(others): \(message)"
        case .host(let name):
            return message.hasPrefix(name)
                ? "host \(message)"
                : message.contains(" \(name)") ? message : "host \(name): \(message)"
        case .zone(let name):
            return message.contains(undotted(name)) ? message : "zone \(undotted(name)): \(message)"
        case .provider(let name, let zone):
            let part = ["", name].contains(zone) ? "" : ", zone \(undotted(zone))"
            return "provider \(name)\(part): \(message)"
        case .secondary: return "\(problem.subject): \(message)"
        case .agent, .api, .guests, .file:
            let isPlain = [.guests, .network, .cluster, .agent].contains(problem.code.part)
            let isRepeated = problem.code.title.split(separator: " ").suffix(2).contains {
                $0.count > 2 && message.lowercased().contains($0.lowercased())
            }
            return isPlain || isRepeated ? message : "\(problem.code.title): \(message)"
        }
    }

    /// The message with the first reason why a request failed, in place of all URLs and reasons.
    private static func withoutRequests(_ message: String) -> String {
        guard let request = message.firstRange(of: ": GET http") else { return message }
        let reason = message[request.upperBound...].drop { $0 != " " }.prefix { $0 != ";" }
        return "\(message[..<request.lowerBound]):\(reason)"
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
            default: (notice.message, notice.remedy)
            }
        return explanation("\(guest.label) has no name: \(reason)", remedy: remedy, guest)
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
