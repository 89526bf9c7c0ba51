import AgentStatus
import ClusterMembership
import ClusterState
import ConfigurationFiles
import Control
import Inventory
import Problems

/// How many running guests have a name, and one notice for each reason why others have none.
struct NamelessGuests: Sendable {
    /// How many guests a notice names, and how many characters of each name.
    private static let shown = (guests: 3, characters: 24)

    private(set) var count = StatusAnswer.GuestCount()
    private(set) var notices: [Problem] = []

    init(_ state: borrowing ReplicatedState, listening: ListeningChoice = .declined) {
        var groups: [Namelessness.Cause: [GuestID]] = [:]
        var waiting: [GuestID] = []
        for (id, entry) in state.guests
        where entry.guest.runState == .running && entry.goneAtSeconds == nil {
            count.running += 1
            guard let cause = state.namelessness(of: id)?.cause else {
                count.named += 1
                continue
            }
            if cause != .chosen, state.isNamedAfterUpgrade(id) {
                waiting.append(id)
                continue
            }
            groups[cause, default: []].append(id)
        }
        if !waiting.isEmpty { notices.append(Problem(awaitingUpgrade: waiting.sorted())) }
        count.leftOut = groups[.chosen]?.count ?? 0
        for cause in Namelessness.Cause.allCases {
            guard let code = cause.code, let ids = groups[cause]?.sorted() else { continue }
            let guests = ids.prefix(Self.shown.guests).compactMap { state.guests[$0]?.guest }
            notices.append(Self.notice(code, cause, first: guests, of: ids.count, listening))
        }
    }

    private static func notice(
        _ code: ProblemCode, _ cause: Namelessness.Cause, first guests: [Guest], of count: Int,
        _ listening: ListeningChoice
    ) -> Problem {
        let names = guests.map { guest in
            "\(guest.id)" + (guest.name.map { " (\($0.prefix(shown.characters)))" } ?? "")
        }
        let more = count > names.count ? " and \(count - names.count) more" : ""
        return Problem(
            code, .guests,
            "\(count) without a name, \(cause.words): \(names.joined(separator: ", "))\(more)",
            remedy: listening.advice(for: cause, count: count) + code.remedy
                + "; if it needs no name, pipamctl guest hide VMID")
    }
}

/// Whether hosts listen on the ports of virtual machines.
enum ListeningChoice: Sendable {
    case chosen, declined, undecided

    /// The beginning of the remedy for machines without a name; empty if listening cannot help.
    fileprivate func advice(for cause: Namelessness.Cause, count: Int) -> String {
        guard cause == .noAgent || cause == .agentNotRunning else { return "" }
        switch self {
        case .declined: return ""
        case .chosen:
            return "no usable address was heard on its port: ping it from its network, and see "
                + "pipamctl guest show VMID; or "
        case .undecided:
            let machines = count == 1 ? "1 machine" : "\(count) machines"
            return "listening on their ports would name \(machines): "
                + "run pipamctl setup --listen-to-guests; or "
        }
    }
}

extension AgentControl {
    /// Without an observer there is nothing to choose.
    var listening: ListeningChoice {
        guard parts.current.host != nil else { return .declined }
        return files?.loaded.configuration.listensToGuests.map { $0 ? .chosen : .declined }
            ?? .undecided
    }
}

extension Namelessness {
    /// The notice about one guest; `nil` if somebody chose that it has no name.
    func notice(about guest: Guest, listening: ListeningChoice = .declined) -> Problem? {
        guard let code = cause.code else { return nil }
        let remedy =
            switch cause {
            case .noAddress where guest.runState != .running: "start it"
            case .locked:
                "if no task runs for it, run \(guest.kind == .lxc ? "pct" : "qm") unlock VMID"
            case .other: "correct that"
            case .chosen, .noAgent, .agentNotRunning, .noAddress, .noUsableName, .taken: code.remedy
            }
        return Problem(
            code, .guest(guest.id.vmid), "\(reason)",
            remedy: listening.advice(for: cause, count: 1)
                + "\(remedy); if it needs no name, pipamctl guest hide VMID"
                .replacing("VMID", with: "\(guest.id)"))
    }

    /// The reason in a few words, for a list.
    var words: String {
        switch cause {
        case .noAgent, .agentNotRunning, .locked: cause.words
        case .chosen, .noAddress, .noUsableName, .taken, .other: "\(reason)"
        }
    }
}

extension Namelessness.Cause {
    var code: ProblemCode? {
        switch self {
        case .chosen: nil
        case .noAgent: .guestNoAgent
        case .agentNotRunning: .guestAgentNotRunning
        case .locked: .guestLocked
        case .noAddress: .guestNoAddress
        case .noUsableName: .guestNoUsableName
        case .taken: .guestNameTaken
        case .other: .guestNameWithheld
        }
    }

    fileprivate var words: String {
        switch self {
        case .chosen: "left out"
        case .noAgent: "no guest agent"
        case .agentNotRunning: "guest agent not running"
        case .locked: "locked by Proxmox"
        case .noAddress: "no address known"
        case .noUsableName: "no usable name"
        case .taken: "name or address held by another"
        case .other: "withheld"
        }
    }
}
