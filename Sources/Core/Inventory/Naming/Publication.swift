/// The names and addresses that one guest would get if there were no other guests. `ZoneSet`
/// decides between the claims of several guests.
package struct Publication: Hashable, Sendable {
    /// How a guest came by a name.
    package enum NameOrigin: Hashable, Sendable {
        /// The name is set in Proxmox.
        case given
        /// The name is set in the notes, or by the operator.
        case notes
        /// The host name inside the guest, which differs from the name in Proxmox.
        case inside
        /// The guest's host name, where the operator has all VMs named so. Displaces no holder.
        case reported
        /// Derived from a name outside the zones, or used as a fallback. Displaces no holder.
        case derived

        /// The guest gets its name in Proxmox if somebody else has this one.
        package var hasFallBack: Bool { self == .notes || self == .inside || self == .reported }

        /// The origin to use when this name is itself the fallback for a name in the notes, and so
        /// has no further fallback.
        var withoutFallBack: Self { self == .inside ? .given : self == .reported ? .derived : self }
    }

    /// What supports a guest's claim on a name and address, when another guest claims one too.
    package struct Evidence: Hashable, Sendable {
        /// The MAC address of the interface that has the address.
        package let mac: MACAddress?
        package let isRunning: Bool
        /// The operator gave the guest this address in Proxmox.
        package let isConfigured: Bool
        /// The interface's virtual cable is plugged in.
        package let isPluggedIn: Bool
        /// The guest uses the address now, see `Guest.hasInUse`; also if it runs and was heard with
        /// it.
        package let isSeen: Bool
        /// The address is on a NIC that Proxmox does not know, or was only heard on the guest's
        /// port. It displaces no holder, unless it is leased.
        package let isWeak: Bool
        /// A DHCP server was heard to grant the address to the guest.
        package let isLeased: Bool
        package let nameOrigin: NameOrigin
        /// The operator has set the address for the guest, which overrides all other evidence.
        package let isAssigned: Bool
        /// Whether the NIC's traffic can leave its host; see `GuestInterface.hasUplink`.
        package let hasUplink: Bool?

        package init(
            mac: MACAddress?, isRunning: Bool, isConfigured: Bool, isPluggedIn: Bool = true,
            isSeen: Bool = false, isWeak: Bool = false, isLeased: Bool = false,
            nameOrigin: NameOrigin = .given, isAssigned: Bool = false, hasUplink: Bool? = nil
        ) {
            self.mac = mac
            self.isRunning = isRunning
            self.isConfigured = isConfigured
            self.isPluggedIn = isPluggedIn
            self.isSeen = isSeen
            self.isWeak = isWeak
            self.isLeased = isLeased
            self.nameOrigin = nameOrigin
            self.isAssigned = isAssigned
            self.hasUplink = hasUplink
        }
    }

    /// One claim on a name.
    package enum Claim: Hashable, Sendable {
        /// The guest's own name for one of its addresses, with a PTR record if `hasReverse`.
        case host(
            name: DomainName, address: ScopedAddress, hasReverse: Bool, evidence: Evidence)
        /// Another name for one of the guest's own (CNAME).
        case alias(name: DomainName, target: DomainName)
        /// A name that several guests may answer for.
        case service(name: DomainName, address: ScopedAddress)

        /// The name claimed.
        package var name: DomainName {
            switch self {
            case .host(let name, _, _, _), .alias(let name, _), .service(let name, _): name
            }
        }

        /// Whether the claim is for the guest's own name, not an alias or service.
        package var isHost: Bool {
            if case .host = self { true } else { false }
        }

        /// The name that an alias points at; `nil` for other claims.
        package var target: DomainName? {
            switch self {
            case .alias(_, let target): target
            case .host, .service: nil
            }
        }

        /// The address claimed with the name; `nil` for an alias.
        package var address: ScopedAddress? {
            switch self {
            case .host(_, let address, _, _), .service(_, let address): address
            case .alias: nil
            }
        }
    }

    /// Something of the guest that is not published, and why.
    package struct Finding: Hashable, Sendable {
        /// What is withheld: an address, a name, or the guest itself ("guest").
        package let subject: String
        package let reason: Withholding

        package init(subject: String, reason: Withholding) {
            self.subject = subject
            self.reason = reason
        }
    }

    /// The records that the guest claims, in the order of NICs and addresses; no duplicates.
    package var claims: [Claim] = []
    /// The claimed names that the operator has set.
    package var assignedNames: Set<DomainName> = []
    /// The names that the guest leaves to another site, and has with its own site in them.
    package internal(set) var yieldedNames: Set<DomainName> = []
    /// What is not published, in the order in which it was found.
    package var findings: [Finding] = []
    /// When time alone changes the verdict on an address, in seconds since 1970; `nil` for never.
    package var reviewAtSeconds: UInt64?

    package init() {}

    /// The publication of a guest that claims nothing, with the reason.
    package init(withheld reason: Withholding) {
        findings = [Finding(subject: "guest", reason: reason)]
    }
}
