/// The decision whether one address of a guest may be published.
package struct AddressVerdict: Hashable, Sendable {
    /// Whether the address counts, and if not, why.
    package enum Outcome: Hashable, Sendable {
        /// The address may be published under the guest's own name.
        case accepted
        /// The address moves between guests: only a service name may have it.
        case floating(Withholding)
        /// The address is not published, for the given reason.
        case withheld(Withholding)
    }

    /// The key of the NIC on which the address was found, such as `net0`.
    package let interface: String
    /// The address as the guest has it, before NAT translation, with its source.
    package let found: GuestAddress
    /// The address as it would be published: translated, in its routing domain.
    package let address: ScopedAddress
    package let outcome: Outcome

    /// The address may be published under the guest's own name.
    package var isAccepted: Bool { outcome == .accepted }

    var isIPv4: Bool { address.address.isIPv4 }

    /// A copy of the verdict that withholds the address from DNS for this reason.
    func withheld(_ reason: Withholding) -> AddressVerdict {
        AddressVerdict(
            interface: interface, found: found, address: address, outcome: .withheld(reason))
    }
}

/// Why an address or a name is not published. Each case prints as a sentence for the operator.
package enum Withholding: Hashable, Sendable {
    // Addresses.
    case notRoutable
    case selfAssigned
    case tunnel
    case skipped(by: CIDR)
    case unnamedNetwork(String)
    case notAttached
    case linkDown
    case notPrimary(MACAddress)
    case notInUse
    case givenUp
    case overridden(by: IPAddress)
    case notReported
    case virtualRouter(MACAddress)
    case hostRoute
    case movesAbout
    case maturing(untilSeconds: UInt64)
    case onePerPrefix(kept: IPAddress)
    case seenOnSeveralGuests
    case addressHeld(by: GuestID)
    case reverseNameKept(for: MACAddress)
    case noMapping
    case heardInVain(IPAddress)
    case otherNICUnmapped
    case otherNICBesideOwn(in: CIDR)
    case privateInPublicZone(DomainName)

    // Names.
    case template
    case ignored
    case leftOut(GuestFilter.Reason, of: DomainName?)
    case inTransition(lock: String)
    case stopped
    case destroyed
    case noAddress(because: AddressSilence?)
    case tooManyAddresses(count: Int, limit: Int)
    case noName(synthetic: String)
    case illegalName(String, suggestion: String?)
    case tooLong(String)
    case outsideZones(DomainName)
    case rewritten(as: HostLabel)
    case notTrusted(DomainName, zone: DomainName)
    case reserved(DomainName)
    case discoveryName(DomainName)
    case staticName(DomainName)
    case delegated(DomainName, at: DomainName)
    case staticZone(DomainName, zone: DomainName)
    case nameHeld(DomainName, by: GuestID)
    case nameFull(DomainName, limit: Int)
    case aliasWithoutTarget
    case braked(DomainName)
    case badSettings(String)
    case hidden(comment: String)
    case moved(to: VMID)
}

extension Withholding: CustomStringConvertible {
    package var description: String { plainText + commandHint }

    /// The reason without any command, for the page.
    package var plainText: String { addressText ?? guestText ?? nameText }

    /// The end of the description, which names a command.
    private var commandHint: String {
        switch self {
        case .overridden: " with pipamctl guest set"
        case .reverseNameKept: ", or free it with pipamctl address release"
        case .hidden: "; pipamctl guest unhide shows it again"
        case .discoveryName: "; pipamctl guest set gives it"
        case .staticName: "; pipamctl record remove frees the name"
        case .braked: "; pipamctl plan apply --force lets it change"
        default: ""
        }
    }

    /// The wording of a reason that concerns an address; `nil` for other reasons.
    private var addressText: String? {
        switch self {
        case .notRoutable:
            "a loopback, link-local, multicast, broadcast or network address"
        case .selfAssigned: "self-assigned because no DHCP server answered (169.254.0.0/16)"
        case .tunnel: "Teredo tunnel address"
        case .skipped(let network): "inside skip_cidrs \(network)"
        case .unnamedNetwork(let name): "network \(name) is set to give no names"
        case .notAttached: "the interface is attached to no bridge"
        case .linkDown: "its NIC is disconnected in Proxmox (link_down)"
        case .notPrimary(let mac): "the notes name \(mac) as primary_mac"
        case .notInUse: "configured, but not seen in use on the guest"
        case .givenUp: "configured, but the guest was seen to use another address instead"
        case .overridden(let address): "\(address) was set in its place"
        case .notReported: "seen by its host, but the guest does not report it"
        case .virtualRouter(let mac):
            "address of the virtual router \(mac); give its guests a service name"
        case .hostRoute:
            "floating address beside the interface's own; give its guests a service name"
        case .movesAbout:
            "floating address: another running guest had it before; give its guests a service name"
        case .maturing(let until):
            "perhaps a temporary IPv6 address: the guest does not tell which one lasts; it is "
                + "published if it outlives the others, or on \(UTCText.minute(until))"
        case .onePerPrefix(let kept): "\(kept) is published for this prefix"
        case .seenOnSeveralGuests: "in use on several guests; give them a service name"
        case .addressHeld(let guest): "guest \(guest) has this address"
        case .reverseNameKept(let mac):
            "no reverse name, since the address is claimed for \(mac); give the guest another one"
        case .noMapping: "its network has no domain"
        case .heardInVain(let address): "\(address) was heard on its port, and does not count"
        case .otherNICUnmapped:
            "on an interface that is not a Proxmox NIC (netN), and its network has no domain"
        case .otherNICBesideOwn(let network):
            "on an interface that is not a Proxmox NIC (netN), while such a NIC has an address in "
                + "\(network)"
        case .privateInPublicZone(let zone): "private address, and \(zone) is marked public"
        default: nil
        }
    }

    /// The wording of a reason that concerns the whole guest; `nil` for other reasons.
    private var guestText: String? {
        switch self {
        case .template: "a template is never published"
        case .ignored: "the notes say ignore"
        case .leftOut(let reason, nil): "left out: \(reason)"
        case .leftOut(let reason, let domain?): "left out of \(domain): \(reason)"
        case .inTransition(let lock): "locked (\(lock)): not published until that ends"
        case .moved(let vmid): "moved to \(vmid): not published until it is started again"
        case .stopped: "stopped; the settings do not publish stopped guests"
        case .destroyed: "deleted; its records are removed after ten minutes"
        case .noAddress(let reason):
            "no address is known" + (reason.map { ": \($0)" } ?? "")
        case .tooManyAddresses(let count, let limit):
            "it has \(count) addresses; only the first \(limit) are published"
        case .hidden(let comment):
            "hidden by the operator" + (comment.isEmpty ? "" : ": \(comment)")
        case .noName(let synthetic):
            "it has no name (\"\(synthetic)\" is made up by Proxmox); set one in Proxmox"
        default: nil
        }
    }

    /// The wording of a reason that concerns a name; empty for other reasons.
    private var nameText: String {
        switch self {
        case .illegalName(let name, let suggestion):
            "\"\(name)\" is not a legal host name"
                + (suggestion.map { "; \"\($0)\" would be" } ?? "")
        case .tooLong(let name): "\"\(name)\" makes a name of more than 255 bytes"
        case .outsideZones(let name): "\(name) is outside every zone"
        case .rewritten(let label):
            "it is outside every zone, so the guest is named \(label.text)"
        case .notTrusted(let name, let zone):
            "\(name) was chosen by the guest, and \(zone) does not trust its pool or tags"
        case .reserved(let name): "\(name) is reserved"
        case .discoveryName(let name):
            "\(name) needs your consent, since Windows computers send their traffic there"
        case .staticName(let name):
            "\(name) has records of your own"
        case .delegated(let name, let cut): "\(name) is under \(cut), which is delegated"
        case .staticZone(let name, let zone):
            "\(name) is in \(zone), which holds only your own records"
        case .nameHeld(let name, let guest): "\(name) is held by guest \(guest)"
        case .nameFull(let name, let limit): "\(name) has \(limit) records already"
        case .aliasWithoutTarget: "the guest itself has no name that an alias could point at"
        case .braked(let name):
            "the brake keeps \(name) as it was, since too much of its zone would change within an "
                + "hour"
        case .badSettings(let problem): "pipam block in the notes: \(problem)"
        default: ""
        }
    }
}
