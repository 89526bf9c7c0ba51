import ClusterState
import Inventory
import Problems
import TerminalText

/// Whether hosts listen on the ports of virtual machines.
package enum ListeningChoice: Sendable {
    case chosen, declined, undecided
}

/// Says why one guest has no name, and what would give it one.
struct NamelessGuest {
    private let guest: Guest
    private let state: ReplicatedState
    private let listening: ListeningChoice
    private let nameless: MissingName

    /// `nil` if the guest has a name.
    init?(_ guest: Guest, in state: ReplicatedState, listening: ListeningChoice) {
        guard let nameless = state.missingName(of: guest.id) else { return nil }
        self.guest = guest
        self.state = state
        self.listening = listening
        self.nameless = nameless
    }

    /// Whether `NamelessGuests` lists the guest by its cause. Other causes have better notices.
    var isListed: Bool { ![.unmapped, .refused, .noDHCPAnswer].contains(nameless.cause) }

    /// The notice that says why the guest has no name; `nil` if that is intended or it is booting.
    var notice: Problem? {
        guard let code = nameless.cause.code else { return nil }
        return Problem(
            code, .guest(vmid), "\(guest.label) has no name: \(reason)",
            message: "\(nameless.reason)", remedies: remedies())
    }

    /// The ways to give the guest a name, followed by the option to hide it.
    ///
    /// - Parameter count: for a list that begins with this guest, how many guests it has.
    func remedies(forListOf count: Int? = nil) -> [Remedy] {
        var all = remediesOfCause
        if let first = listeningRemedy(count) {
            all = [first, all[0].prefixed("or ")] + all.dropFirst()
        }
        // The page has no button where only a change in Proxmox helps.
        guard !needsProxmox else { return all + [Remedy(steps: Remedy.hide(vmid).steps)] }
        let lacksAddress = lacksAgent || [.noAddress, .locked].contains(nameless.cause)
        return all + (lacksAddress ? [.setAddress(of: vmid)] : []) + [.hide(vmid)]
    }

    private var vmid: VMID { guest.id.vmid }

    /// Proxmox's command for guests of this kind.
    private var program: String { guest.kind == .lxc ? "pct" : "qm" }

    private var lacksAgent: Bool {
        [.noAgent, .agentNotRunning, .agentForbidden].contains(nameless.cause)
    }

    /// Whether only a change in Proxmox helps: the guest is locked, or another has its address.
    private var needsProxmox: Bool {
        if case .inTransition = nameless.reason { true } else { nameless.isDisplaced }
    }

    // MARK: The reason

    private var reason: Phrase {
        switch nameless.reason {
        case _ where lacksAgent && listening == .chosen: "pipam has not seen its address yet"
        case _ where lacksAgent: "no guest agent tells pipam its address"
        case .addressHeld(let other): "\(state.label(of: [other])) has the same address"
        case .seenOnSeveralGuests: "another guest has the same address"
        case .nameHeld(let name, let other):
            "\(state.label(of: [other])) already has \(domain: name)"
        case .staticName(let name): "an entry or record of yours already has \(domain: name)"
        case .notTrusted: "a name with dots needs your consent"
        case .discoveryName(let name):
            "\(domain: name) needs your consent, since Windows computers send their traffic there"
        case .inTransition(let lock): "Proxmox has locked it (\(lock))"
        case .noAddress(let silence): Self.words(for: silence)
        case .noName: "it has none in Proxmox either"
        default: "\(nameless.reason.plainText)"
        }
    }

    private static func words(for silence: AddressSilence?) -> Phrase {
        switch silence {
        case nil: "pipam does not know its address"
        case .notAskedYet?: "pipam has not asked for its address yet"
        case .locked?: "Proxmox has locked it"
        case .stopped?: "it is stopped, and its configuration has no fixed address"
        case .starting?: "\(AddressSilence.starting)"
        case let other?: "pipam does not know its address (\(other))"
        }
    }

    // MARK: The remedies

    /// How listening can find the address of a VM without a guest agent.
    private func listeningRemedy(_ count: Int?) -> Remedy? {
        guard lacksAgent, listening != .declined else { return nil }
        guard listening == .chosen else {
            let setup: ShellCommand = "pipamctl setup --listen-to-guests"
            guard let count else { return "to find its address by listening, run \(setup)" }
            return "listening on their ports would name \(Wording.count(count, "VM")): run \(setup)"
        }
        guard let network = scannableNetwork else {
            return "restart it, or wait for its next DHCP renewal"
        }
        return Remedy(
            "to find its address, run `pipamctl network scan \(network)`",
            "with DHCP, it gets its name at the next renewal or restart")
    }

    /// A network that the guest's host has on the guest's bridge, and can scan.
    private var scannableNetwork: CIDR? {
        let bridges = guest.interfaces.filter { $0.vlan == nil && $0.routingDomain == .global }
            .compactMap(\.bridge)
        return state.links[guest.host]?.links.filter { bridges.contains($0.name) }.flatMap(
            \.addresses
        )
        .compactMap { CIDR($0.address, prefixLength: $0.prefixLength) }.first {
            $0.canBeScanned(in: state)
        }
    }

    /// The remedies specific to the reason why the guest has no name; never empty.
    private var remediesOfCause: [Remedy] {
        switch nameless.cause {
        case .noAddress where guest.runState != .running: ["start it"]
        case .noAddress: ProblemCode.guestNoAddress.remedies
        case .noAgent: [.installGuestAgent(in: "\(vmid.number)")]
        case .agentNotRunning: ProblemCode.guestAgentNotRunning.remedies
        case .agentForbidden:
            [
                """
                run `pipamctl setup --guest-agents`, with which the token can also run commands in \
                VMs
                """
            ]
        case .locked:
            ["if no task runs for it, run `\(program) unlock \(vmid.number)`"]
        case .taken where nameless.isDisplaced: [Remedy(guest.renumbering)]
        case .taken: [renaming("rename it in Proxmox")]
        case .noUsableName where guest.name == nil: [renaming("give it a name in Proxmox")]
        case .noUsableName: [renaming("rename it in Proxmox, with letters, digits and hyphens")]
        case .other: [remedyOfReason]
        case .chosen, .unmapped, .refused, .booting, .noDHCPAnswer:
            ["`pipamctl guest show \(vmid)` says why"]
        }
    }

    private func renaming(_ inProxmox: Phrase) -> Remedy {
        Remedy(inProxmox, "or run `pipamctl guest set \(vmid) --name NEW-NAME`", action: .rename)
    }

    private var remedyOfReason: Remedy {
        if let command = nameless.reason.commandToName(guest.id) { return .allowNames([command]) }
        return switch nameless.reason {
        case .delegated, .staticZone:
            """
            give it a name elsewhere: rename it in Proxmox, or run `pipamctl guest set \(vmid) \
            --name NEW-NAME`
            """
        case .privateInPublicZone:
            "give it a public address, or give its network a domain that is not marked public"
        case .braked: "run `pipamctl plan show`, which lists what is held back"
        default: "give it an address of its own, or a service name in its notes"
        }
    }
}

extension MissingName {
    /// Another guest has its address.
    var isDisplaced: Bool {
        switch reason {
        case .addressHeld, .seenOnSeveralGuests: true
        default: false
        }
    }
}

extension Withholding {
    /// The command that gives a guest the full name that it may not take itself; `nil` for other
    /// reasons.
    func commandToName(_ id: GuestID) -> ShellCommand? {
        switch self {
        case .notTrusted(let name, _), .discoveryName(let name):
            return "pipamctl guest set \(id.vmid) --name \(name)"
        default: return nil
        }
    }
}
