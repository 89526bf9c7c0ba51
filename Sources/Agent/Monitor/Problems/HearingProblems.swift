import ClusterState
package import Inventory
import Problems
import TerminalText

/// Notices about VMs whose observed traffic, or lack of it, contradicts their DNS records.
struct HearingProblems {
    let state: ReplicatedState
    /// Whether hosts may probe VMs for their address; `nil` if the setting is not set.
    let asks: Bool?
    /// The current time in seconds since 1970, used to delay the advice to set an address by
    /// `listeningSeconds`; `nil` to give that advice at once.
    var nowSeconds: UInt64?

    /// How long to wait for a VM's own traffic after an address was seen only in its ARP replies.
    private static let listeningSeconds: UInt64 = 120

    /// Whether time alone may change a notice.
    var isUnsettled: Bool {
        let validator = HeardAddressValidator(state)
        return state.unusualGuests.contains { entry in
            entry.guest.interfaces.contains { nic in
                nic.addresses(of: .ipv4).isEmpty
                    && validator.replyOnlyAddresses(on: nic).contains(where: isFresh)
            }
        }
    }

    /// The notices about all running guests, limited in number for each kind.
    var notices: [Problem] {
        var validator = HeardAddressValidator(state)
        let heard = state.unusualGuests.filter { entry in
            entry.guest.runState == .running && entry.goneAtSeconds == nil
                && entry.guest.interfaces.contains {
                    !$0.heard.isEmpty || !$0.silent.isEmpty || $0.lacksDHCPAnswer
                        || $0.addresses.isEmpty
                }
        }
        return heard.map(\.guest).sorted { $0.id < $1.id }.compactMap {
            notice(about: $0, &validator)
        }
        .limitedByCode(state.mutes)
    }

    /// The notice about one guest; `nil` if its traffic does not contradict what is published.
    func notice(about guest: Guest, _ validator: inout HeardAddressValidator) -> Problem? {
        guard state.hasName(guest.id) else {
            let nameless = state.missingName(of: guest.id, &validator)
            if nameless?.cause == .noDHCPAnswer {
                return guest.interfaces.first(where: \.lacksDHCPAnswer).map {
                    notice(about: guest, unanswered: $0, at: nil)
                }
            }
            return nameless?.refused.map { notice(about: guest, $0) }
        }
        for nic in guest.interfaces {
            let isPublished = { (address: IPAddress) in
                state.isPublished(address, on: nic, of: guest)
            }
            if let change = nic.unconfirmedChange, isPublished(change.old) {
                return notice(about: guest, change, on: nic)
            }
            if nic.lacksDHCPAnswer,
                let address = nic.addresses(of: .ipv4).map(\.address.address).first(
                    where: isPublished)
            {
                return notice(about: guest, unanswered: nic, at: address)
            }
            if let address = nic.silent.first(where: isPublished) {
                return notice(about: guest, silent: address, on: nic)
            }
            if let (known, other) = validator.ambiguousAddresses(on: nic, of: guest),
                isPublished(known)
            {
                return notice(about: guest, published: known, or: other, on: nic)
            }
        }
        return validator.refusedAddress(of: guest, isNamed: true).map { notice(about: guest, $0) }
    }

    func notice(
        about guest: Guest, _ change: UnconfirmedAddressChange, on interface: GuestInterface
    ) -> Problem {
        let ending: Phrase =
            interface.isConfigured(change.old)
            ? """
            correct ipconfig\(interface.key.dropFirst(3)) in its cloud-init settings, or install \
            the QEMU guest agent in it
            """
            : "\(askingAdvice)install the QEMU guest agent in it, or wait five minutes"
        return Problem(
            .guestAddressDoubted, .guest(guest.id.vmid),
            """
            \(guest.label) is published with \(change.old), but since \
            \(UTCText.minute(change.sinceSeconds)) its \(interface.key) has been seen with \
            \(change.new) and not with that address
            """,
            remedies: [
                Remedy(
                    "if it still has \(change.old), ping that address from its network",
                    "if not, \(ending)"), .setAddress(of: guest.id.vmid),
            ])
    }

    func notice(
        about guest: Guest, published known: IPAddress, or other: IPAddress, on nic: GuestInterface
    ) -> Problem {
        // Addresses that are set take the place of those that were found.
        let kept = guest.interfaces.filter { !$0.isOtherNIC }.flatMap { $0.addresses(of: .ipv4) }
            .map(\.address.address).filter { $0 != known && $0.isUsable }
        let setting = command(setting: kept + [other], of: guest)
        return Problem(
            .guestAddressDoubted, .guest(guest.id.vmid),
            """
            \(guest.label) is published with \(known), but its \(nic.key) uses \(other) too, and \
            its traffic does not show which is its own
            """,
            remedies: [
                Remedy("if \(other) is its own, run \(setting)", action: .setAddress),
                "if \(known) is, ping an unused address of that network from the VM",
            ])
    }

    func notice(about guest: Guest, unanswered nic: GuestInterface, at address: IPAddress?)
        -> Problem
    {
        let effect = address.map { "its name still leads to \($0)" } ?? "it has no name"
        return Problem(
            .guestDHCPUnanswered, .guest(guest.id.vmid),
            """
            \(guest.label) asks for a lease on \(nic.placedKey), and no DHCP server answers; \
            \(effect)
            """
        )
    }

    func notice(about guest: Guest, silent address: IPAddress, on nic: GuestInterface)
        -> Problem
    {
        let isOfCloudInit = nic.addresses.contains {
            $0.origin == .cloudInit && $0.address.address == address
        }
        let (cause, remedy) =
            if address.isIPv6, !nic.isConfigured(address) {
                ("no longer answers there, and has no other address", "check its network settings")
            } else if nic.lease(of: address) != nil {
                (
                    "has not renewed that lease, and does not answer there",
                    "restart the DHCP client in it"
                )
            } else if isOfCloudInit {
                (
                    "has not taken that address from cloud-init",
                    "install cloud-init in it, or correct ipconfig\(nic.key.dropFirst(3))"
                )
            } else {
                (
                    "has not fetched that address from Proxmox's SDN",
                    "turn on \(address.isIPv4 ? "DHCP" : "DHCPv6") in it, or remove the "
                        + "entry in Proxmox's IPAM"
                )
            }
        return Problem(
            .guestAddressSilent, .guest(guest.id.vmid),
            "\(guest.label) is published with \(address), but \(cause)",
            remedies: [
                Remedy(
                    "if it has \(address), ping that address from its network", "if not, \(remedy)")
            ])
    }

    /// Advice to let hosts probe VMs, to begin a remedy; empty if they do already.
    private var askingAdvice: Phrase {
        switch asks {
        case true?: ""
        case false?: "set ask = true in [listening] so that its host probes it, or "
        case nil: "run `pipamctl setup --listen-to-guests` so that its host probes it, or "
        }
    }

    func notice(about guest: Guest, _ refused: RefusedAddress) -> Problem {
        let verb = refused.heard.evidence >= .lease ? "was leased" : "uses"
        var reason = "\(refused.objection)"
        if case .held(let use) = refused.objection, let other = use.guest {
            let isStopped = state.guests[other]?.guest.runState == .stopped
            reason =
                "\(state.label(of: [other]))\(isStopped ? ", which is stopped," : "") has it"
        }
        let setting = commandToSet(refused, of: guest)
        return Problem(
            .guestAddressRefused, .guest(guest.id.vmid),
            """
            \(guest.label) \(verb) \(refused.heard.address) on \(refused.interface.key) and has no \
            name for it: \(reason)
            """,
            remedies: remedies(for: refused, of: guest, setting: setting))
    }

    /// The command that permanently sets an address that pipam saw but did not accept; `nil` if the
    /// address is a DHCP lease, or if further traffic may still show that it is one.
    private func commandToSet(_ refused: RefusedAddress, of guest: Guest) -> ShellCommand? {
        var addresses = [(refused.heard.address, refused.interface)]
        if refused.objection == .onlyReply {
            // Addresses that are set take the place of those that were found.
            addresses += guest.interfaces.flatMap { nic in
                nic.addresses(of: .ipv4).map { ($0.address.address, nic) }
            }
        }
        guard !addresses.contains(where: HeardAddressValidator(state).isFromDHCP),
            !isFresh(refused.heard)
        else { return nil }
        return command(setting: addresses.map(\.0), of: guest)
    }

    private func command(setting addresses: [IPAddress], of guest: Guest) -> ShellCommand {
        let options = Set(addresses).sorted().flatMap { ["--address", "\($0)"] }
        return "pipamctl guest set \(guest.id.vmid) \(words: options)"
    }

    /// Whether the address is known only from ARP replies, for less than `listeningSeconds`.
    private func isFresh(_ heard: HeardAddress) -> Bool {
        heard.evidence == .reply
            && (nowSeconds ?? .max) < heard.sinceSeconds &+ Self.listeningSeconds
    }

    private func remedies(for refused: RefusedAddress, of guest: Guest, setting: ShellCommand?)
        -> [Remedy]
    {
        let address = refused.heard.address
        let key = refused.interface.key
        let agent = "install the QEMU guest agent in it"
        switch refused.objection {
        case .held(let use):
            return remedies(
                for: address, in: refused.interface.routingDomain, heldBy: use, guest,
                setting: setting)
        case .vlanNotCarried(let tag):
            return [
                """
                remove the VLAN tag in the guest, or let \(key) carry VLAN \(tag): remove its own \
                tag in Proxmox, and list \(tag) in trunks if it has that option
                """
            ]
        case .otherNetwork:
            let tag = refused.heard.tag ?? refused.interface.vlan
            let port =
                [refused.interface.bridge ?? "BRIDGE"] + (tag.map { ["--vlan", "\($0)"] } ?? [])
            return [
                "correct the guest's address, bridge or VLAN",
                """
                if that network is on this port too, run `pipamctl network set NETWORK --bridge \
                \(words: port)` (network add for a new one)
                """,
            ]
        case .gateway:
            return [
                Remedy(
                    "if the VM is the gateway, ping another device from it",
                    "if not, give it another address")
            ]
        case .otherMAC(let mac):
            return [
                """
                if \(mac) is a bridge or bond in the VM, \(askingAdvice)give it the MAC address of \
                \(key), or \(agent)
                """
            ]
        case .onlyReply:
            let fixed = setting.map {
                Remedy("if the address is not from DHCP, run \($0)", action: .setAddress)
            }
            return [
                Remedy(
                    "run `ping -c 1 \(address)` in its network, and wait ten seconds",
                    "or ping another device from the VM, or \(agent)"),
                "with DHCP, it gets its name at the next renewal",
            ] + [fixed].compactMap(\.self)
        case .announcedByOthers, .notFromMAC, .unmapped, .prefixEnded, .formerLink:
            return ["if the address is its own, ping another device from the VM, or \(agent)"]
        }
    }

    private func remedies(
        for address: IPAddress, in domain: RoutingDomain, heldBy use: AddressUse, _ guest: Guest,
        setting: ShellCommand?
    ) -> [Remedy] {
        guard let other = use.guest else {
            guard use.canBeReleased else {
                return ["give the guest another address, and keep \(address) out of the DHCP pool"]
            }
            let claim = use.claim ?? state.claim(on: ScopedAddress(address, in: domain))
            return claim.map { [remedy(against: $0, setting: setting)] } ?? []
        }
        guard state.guests[other]?.guest.runState == .stopped else {
            return [
                Remedy(guest.renumbering),
                "if guest \(other) has given it up, ping its new address",
            ]
        }
        let former = state.label(of: [other])
        let takeOver: Phrase =
            setting.map { "run `\($0) --replace`" }
            ?? "restart it, so that its host hears the DHCP server's answer"
        return [
            Remedy(
                "if it takes the place of \(former), \(takeOver)",
                "if both are to stay, \(guest.renumbering)",
                action: setting == nil ? nil : .setAddress)
        ]
    }

    /// How a guest gets its name for an address that a claim has. Where the key is not for every
    /// reader, setting the address does that without it.
    private func remedy(against claim: Claim, setting: ShellCommand?) -> Remedy {
        guard !claim.key.isPublic, let setting else {
            return claim.release(after: "give the guest another address, or")
        }
        return Remedy(
            "give the guest another address, or let it have this one with `\(setting) --replace`",
            action: .setAddress)
    }
}

extension GuestInterface {
    /// The NIC for a message: "net0 (vmbr0, VLAN 20)".
    var placedKey: String {
        "\(key) (\(bridge ?? "its bridge")\(vlan.map { ", VLAN \($0)" } ?? ""))"
    }
}

extension ReplicatedState {
    /// How many guests a notice names.
    static let labelledGuests = 3

    /// Whether a guest has a name for an address of one of its NICs.
    func isPublished(_ address: IPAddress, on nic: GuestInterface, of guest: Guest) -> Bool {
        name(
            of: publishedAddress(for: ScopedAddress(address, in: nic.routingDomain)), for: guest.id)
            != nil
    }

    /// Lists guests for a message: "web (CT 101), db (VM 102), VM 103 and 4 more".
    package func label(of ids: [GuestID]) -> String {
        let names = ids.prefix(Self.labelledGuests).map { guests[$0]?.guest.label ?? "guest \($0)" }
        let more = ids.count > names.count ? " and \(ids.count - names.count) more" : ""
        return names.joined(separator: ", ") + more
    }
}

extension [Problem] {
    /// The first ten notices about guests of each code, and one that counts the rest.
    func limitedByCode(_ mutes: Mutes) -> [Problem] {
        Dictionary(grouping: self, by: \.code).sorted { $0.key.name < $1.key.name }.flatMap {
            code, some in
            mutes.problems(some, code, shown: 10, items: \.allItems, each: \.self) { count in
                Problem(
                    code, .guests, "the same problem affects \(Wording.count(count, "more guest"))",
                    remedies: [.fixListedFirst(action: some.last?.action)])
            }
        }
    }
}
