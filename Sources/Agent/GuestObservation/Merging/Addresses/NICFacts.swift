import HostNetwork
import Inventory

/// The part of `AddressFacts` that is about one NIC.
struct NICFacts {
    let guest: AddressFacts
    /// The NIC as its sources have it now.
    let reported: GuestInterface
    /// The NIC as the cluster state has it.
    let stored: GuestInterface?
    let port: HeardPort

    fileprivate init(_ reported: GuestInterface, of guest: AddressFacts) {
        self.guest = guest
        self.reported = reported
        stored = guest.stored?.interfaces.first(where: reported.isSameNIC)
        port = guest.ports?[reported.key] ?? HeardPort()
    }

    /// The guest agent or the kernel sees the guest's addresses now.
    var isObserved: Bool { guest.report.addresses == .observed }

    /// The VM's guest agent is switched off, or does not run.
    var lacksAgent: Bool {
        [.agentDisabled, .agentNotRunning].contains {
            guest.report.addresses == .unknown(reason: $0)
        }
    }

    /// Whether the NIC has a tap interface to learn from: it is a netN of a VM that is not ignored.
    var hasTap: Bool {
        guest.report.guest.kind == .qemu && !guest.report.guest.settings.isIgnored
            && !reported.isOtherNIC
    }

    /// The guest runs, and was last known to be stopped.
    var hasJustStarted: Bool {
        guest.stored?.runState == .stopped && guest.report.guest.runState == .running
    }

    var isCaptured: Bool { hasTap && guest.ports != nil }

    /// The addresses that the port reports now, merged with the stored ones, which may predate a
    /// restart of the observer or the guest.
    var heard: [HeardAddress] {
        guard isCaptured else { return [] }
        let earlier = stored?.heard ?? []
        return port.addresses.map { now in
            earlier.first { $0.address == now.address }.map(now.merged) ?? now
        }
            + earlier.filter { port[$0.address] == nil }
    }

    /// The stored addresses to carry forward: those that are neither configured nor observed now,
    /// and whose source is still enabled. While the guest's addresses cannot be read, this includes
    /// those whose prefix has ended, since the prefix may return.
    var carriedOver: [GuestAddress] {
        guard let stored else { return [] }
        let seen = Set(reported.addresses.filter(\.origin.isObserved).map(\.address.address))
        let ended = stored.ended.filter { !isObserved && $0.cause == .prefixEnded }
        return (stored.addresses + ended.map(\.found)).filter { found in
            guard !seen.contains(found.address.address) else { return false }
            return switch found.origin {
            case .agent, .host: true
            case .heard: isCaptured
            case .neighbour: hasTap && guest.neighbourAddresses != nil
            case .cloudInit, .configured, .assigned: false
            }
        }
    }

    /// The families of the configured addresses that a starting guest has not set yet.
    var pendingConfiguredFamilies: [AddressFacts.Family] {
        guard isObserved, guest.stored?.hasBeenObserved == false, !guest.report.guest.isInTransition
        else { return [] }
        return reported.addresses.filter {
            $0.origin.isConfigured && reported.sightings(of: $0.address.address.family).isEmpty
        }.map(family)
    }

    func family(of found: GuestAddress) -> AddressFacts.Family {
        .init(interface: reported.key, kind: found.kind)
    }

    /// Whether configuration changes override observed addresses. They do if the guest applies them
    /// at this start or the next, or if its guest agent is disabled.
    var followsConfiguration: Bool {
        guard !isObserved || !pendingConfiguredFamilies.isEmpty else { return false }
        return isAgentDisabled
            || [guest.stored?.runState, guest.report.guest.runState].contains(.stopped)
    }

    private var isAgentDisabled: Bool { guest.report.addresses == .unknown(reason: .agentDisabled) }

    /// The configured addresses that are new. Once the guest agent is switched off, so are those
    /// that it never saw, and that nothing heard has contradicted.
    var newlyConfigured: [IPAddress] {
        guard followsConfiguration else { return [] }
        let known = (stored?.addresses ?? []).filter {
            !isAgentDisabled || !$0.origin.isConfigured || $0.isGivenUp
        }
        return reported.addresses.filter(\.origin.isConfigured).map(\.address.address).filter {
            address in
            !known.contains { $0.address.address == address }
        }
    }

    /// Whether the VM has just booted without duplicate address detection for this IPv6 address,
    /// which it would run for one of its own. False if the port's list is full, since the address
    /// may have been evicted.
    func hasBootedWithout(_ address: IPAddress) -> Bool {
        guest.boot == .justFinished && port[address] == nil
            && (1..<HeardAddress.limit).contains(port.addresses.count)
            && port.addresses.count { $0.address.isIPv6 } < HeardAddress.ipv6Limit
    }

    /// Whether the VM has answered an ARP check for the address since its last new lease.
    func hasAnsweredARP(for address: IPAddress) -> Bool {
        guard let result = port.arpResults.last(where: { $0.old == address }) else {
            return port.checks[address] == .answered
        }
        return result.answer == .old || result.answer == .both
    }
}

extension AddressFacts {
    /// The facts for each NIC, sorted by key. Known NICs outside the Proxmox configuration are
    /// added back, since sources report those only while they have an address.
    var nics: [NICFacts] {
        var nics = report.guest.interfaces
        for var nic in stored?.interfaces ?? []
        where nic.isOtherNIC && !nics.contains(where: { $0.key == nic.key }) {
            nic.addresses = []
            nics.append(nic)
        }
        return nics.sorted { $0.key < $1.key }.map { NICFacts($0, of: self) }
    }
}

extension GuestAddress {
    var kind: AddressKind { AddressKind(of: address.address) }
}

extension HeardAddress {
    /// Merges in the stored evidence and time, so that they survive an observer or guest restart.
    fileprivate func merged(with earlier: HeardAddress) -> HeardAddress {
        var joined = earlier.weight > weight ? earlier : self
        joined.sinceSeconds = evidence >= .lease ? sinceSeconds : earlier.sinceSeconds
        joined.prefixLength = prefixLength ?? earlier.prefixLength
        joined.isAnnounced = isAnnounced || earlier.isAnnounced
        return joined
    }
}

extension GuestInterface {
    var hasIPv6Lease: Bool { leases.contains { $0.address.isIPv6 } }
}
