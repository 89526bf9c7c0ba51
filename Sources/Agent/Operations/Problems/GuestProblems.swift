import ClusterState
import Control
import Inventory
import Problems

/// How many running guests have a name, and one notice for each reason why others have none.
struct NamelessGuests: Sendable {
    private(set) var count = StatusAnswer.GuestCount()
    private(set) var notices: [Problem] = []

    /// Counts the running guests, and groups those without a name by cause.
    /// - `path`: the settings file.
    init(_ state: ReplicatedState, listening: ListeningChoice = .declined, path: String = "") {
        var groups: [Namelessness.Cause: [GuestID]] = [:]
        var waiting: [GuestID] = []
        var unmapped = UnmappedNetworks()
        var judge = HearingJudge(state)
        for (id, entry) in state.guests
        where entry.guest.runState == .running && entry.goneAtSeconds == nil {
            count.running += 1
            guard let nameless = state.namelessness(of: id, &judge) else {
                count.named += 1
                continue
            }
            if nameless.cause != .chosen, state.isNamedAfterUpgrade(id) {
                waiting.append(id)
            } else if let network = nameless.network {
                unmapped.add(id, in: network)
            } else {
                groups[nameless.cause, default: []].append(id)
            }
        }
        if !waiting.isEmpty { notices.append(Problem(awaitingUpgrade: waiting.sorted())) }
        count.leftOut = groups[.chosen]?.count ?? 0
        notices += unmapped.notices(in: state, path: path)
        // `HearingProblems` has one notice for each guest that is refused or gets no lease.
        for cause in Namelessness.Cause.allCases where cause != .refused && cause != .noDHCPAnswer {
            guard let code = cause.code, let ids = groups[cause]?.sorted() else { continue }
            notices += state.mutes.split(ids, code).map { ids in
                Problem(
                    code, .guests,
                    "\(ids.count) without a name, \(cause.words): \(state.label(of: ids))",
                    remedy: listening.advice(for: cause, count: ids.count) + cause.remedy
                        + "; if it needs no name, run pipamctl guest hide VMID",
                    items: ids.map(\.description))
            }
        }
    }
}

/// Whether hosts listen on the ports of virtual machines.
enum ListeningChoice: Sendable {
    case chosen, declined, undecided

    /// The beginning of the remedy for VMs without a name; empty if listening cannot help.
    fileprivate func advice(for cause: Namelessness.Cause, count: Int) -> String {
        guard [.noAgent, .agentNotRunning, .agentForbidden].contains(cause) else { return "" }
        switch self {
        case .declined: return ""
        case .chosen:
            return "no usable address was seen on its port: ping it from its network, and see "
                + "pipamctl guest show VMID; or "
        case .undecided:
            let vms = count == 1 ? "1 VM" : "\(count) VMs"
            return "listening on their ports would name \(vms): "
                + "run pipamctl setup --listen-to-guests; or "
        }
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
            case .chosen, .unmapped, .refused, .noAgent, .agentNotRunning, .noAddress,
                .agentForbidden, .noUsableName, .taken, .booting, .noDHCPAnswer:
                cause.remedy
            }
        return Problem(
            code, .guest(guest.id.vmid), "\(reason)",
            remedy: listening.advice(for: cause, count: 1)
                + "\(remedy); if it needs no name, run pipamctl guest hide VMID"
                .replacing("VMID", with: "\(guest.id)"))
    }

    /// The reason in a few words, for a list.
    var words: String {
        switch cause {
        case .noAgent, .agentNotRunning, .agentForbidden, .locked, .booting, .noDHCPAnswer:
            cause.words
        case .chosen, .unmapped, .refused, .noAddress, .noUsableName, .taken, .other: "\(reason)"
        }
    }
}

extension Namelessness.Cause {
    var code: ProblemCode? {
        switch self {
        case .chosen, .booting: nil
        case .noDHCPAnswer: .guestDHCPUnanswered
        case .unmapped: .networkUnmapped
        case .refused: .guestAddressRefused
        case .noAgent: .guestNoAgent
        case .agentNotRunning: .guestAgentNotRunning
        case .locked: .guestLocked
        case .noAddress, .agentForbidden: .guestNoAddress
        case .noUsableName: .guestNoUsableName
        case .taken: .guestNameTaken
        case .other: .guestNameWithheld
        }
    }

    fileprivate var remedy: String {
        guard self == .agentForbidden else { return code?.remedy ?? "" }
        return "run pipamctl setup --guest-agents, with which the token can also run commands in "
            + "VMs"
    }

    fileprivate var words: String {
        switch self {
        case .chosen: "left out"
        case .booting: "starting"
        case .noDHCPAnswer: "no DHCP server answers"
        case .unmapped: "its network has no domain"
        case .refused: "its address does not count"
        case .noAgent: "no guest agent"
        case .agentNotRunning: "guest agent not running"
        case .agentForbidden: "the token may not ask its guest agent"
        case .locked: "locked by Proxmox"
        case .noAddress: "no address known"
        case .noUsableName: "no usable name"
        case .taken: "name or address held by another"
        case .other: "withheld"
        }
    }
}
