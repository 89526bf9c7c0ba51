import ClusterState
import Control
import Inventory
package import Problems
import Records
import StateStorage
import Zones

/// How many running guests have a name, and one notice for each reason why others have none.
struct NamelessGuests: Sendable {
    /// The most commands in one remedy, which equals the number of guests that a notice names.
    private static let shownCommands = 3

    private(set) var count = StatusAnswer.GuestCount()
    private(set) var notices: [Problem] = []
    /// The guests that have no name because they are called `wpad` or `isatap`.
    private var discovery: Set<GuestID> = []

    /// Counts the running guests, and groups those without a name by cause.
    init(
        _ state: ReplicatedState, listening: ListeningChoice = .declined,
        file: LocalNetworkSettings = LocalNetworkSettings()
    ) {
        var groups: [MissingName.Cause: [GuestID]] = [:]
        var displaced = Set<GuestID>()
        var untrusted: [GuestID: ShellCommand] = [:]
        var ofNamed: [Problem] = []
        var unmapped = UnmappedNetworks()
        var validator = HeardAddressValidator(state)
        count.running = state.guestIndex.runningCount
        count.named = count.running
        for entry in state.guestsThatMayLackRecords
        where entry.guest.runState == .running && entry.goneAtSeconds == nil {
            let id = entry.guest.id
            guard let nameless = state.missingName(of: id, &validator) else {
                if let network = MissingIPv4(of: id, in: state)?.network {
                    unmapped.add(id, in: network)
                }
                ofNamed += [Problem(named: entry.guest, in: state, &validator)].compactMap(\.self)
                continue
            }
            count.named -= 1
            if let network = nameless.network {
                unmapped.add(id, in: network)
            } else {
                groups[nameless.cause, default: []].append(id)
                if nameless.isDisplaced { displaced.insert(id) }
                untrusted[id] = nameless.reason.commandToName(id)
                if case .discoveryName = nameless.reason { discovery.insert(id) }
            }
        }
        let domains = Set(state.settings.naming.mappings.map(\.domain))
        if domains.count == 1 { count.domain = domains.first.map(\.undotted) }
        count.leftOut = groups[.chosen]?.count ?? 0
        notices +=
            unmapped.notices(in: state, file: file) + ofNamed.sorted().limitedByCode(state.mutes)
        addNotices(about: groups, displaced: displaced, untrusted: untrusted, state, listening)
    }

    /// Adds the notices that list guests without a name, grouped by cause.
    ///
    /// - Parameter displaced: the guests whose address another guest has.
    /// - Parameter untrusted: for each guest with a full name, the command that allows it.
    private mutating func addNotices(
        about groups: [MissingName.Cause: [GuestID]], displaced: Set<GuestID>,
        untrusted: [GuestID: ShellCommand],
        _ state: ReplicatedState, _ listening: ListeningChoice
    ) {
        // `HearingProblems` has one notice for each guest that is refused or gets no lease.
        for cause in MissingName.Cause.allCases where cause != .refused && cause != .noDHCPAnswer {
            guard let code = cause.code, let ids = groups[cause]?.sorted() else { continue }
            let isApart = { (id: GuestID) in displaced.contains(id) || untrusted[id] != nil }
            let parts = [
                ids.filter { !isApart($0) }, ids.filter { isApart($0) && !discovery.contains($0) },
                ids.filter(discovery.contains),
            ]
            notices += parts.flatMap { state.mutes.split($0, code) }.map { ids in
                let commands = ids.prefix(Self.shownCommands).compactMap { untrusted[$0] }
                let first = state.guests[ids[0]].flatMap {
                    NamelessGuest($0.guest, in: state, listening: listening)
                }
                var remedies = first?.remedies(forListOf: ids.count) ?? []
                if !commands.isEmpty { remedies = [.allowNames(commands)] + remedies.dropFirst() }
                let isDiscovery = discovery.contains(ids[0])
                let consent =
                    isDiscovery
                    ? "wpad and isatap get Windows computers' traffic and need your consent"
                    : "a full name needs your consent"
                let words = commands.isEmpty ? cause.words : consent
                var notice = Problem(
                    code, .guests, "\(ids.count) without a name, \(words): \(state.label(of: ids))",
                    remedies: remedies, items: ids.map(\.description),
                    namesAllItems: ids.count <= ReplicatedState.labelledGuests)
                // The remedies are those of the first guest, but the problem outlasts that one.
                notice.variant = isDiscovery ? "discovery" : "\(cause) \(isApart(ids[0]))"
                return notice
            }
        }
    }
}

extension Problem {
    /// The notice about a guest that has a name, but not for all of its addresses or not for IPv4;
    /// `nil` if nothing is wrong, or if `UnmappedNetworks` or `HearingProblems` reports it.
    init?(named guest: Guest, in state: ReplicatedState, _ validator: inout HeardAddressValidator) {
        switch MissingIPv4(of: guest.id, in: state) {
        case .noAddress(let nic) where validator.refusedAddress(of: guest, isNamed: true) == nil:
            self.init(guest, withoutIPv4On: nic, in: state)
        case .lost(let lost, let nic)
        where validator.refusedAddress(of: guest, isNamed: true) == nil:
            self.init(
                .guestNoAddress, .guest(guest.id.vmid),
                """
                \(state.label(of: [guest.id])) has no A record: its \(nic.placedKey) has lost \
                \(lost), and has no other IPv4 address
                """,
                remedies: [
                    "check its network settings",
                    "if it needs no IPv4, mute this notice, which ends after a week",
                ])
        default: self.init(covered: guest.id, in: state)
        }
    }

    /// The notice that a NIC has no IPv4 address, though it is configured for one or asks for a
    /// lease.
    private init(_ guest: Guest, withoutIPv4On nic: GuestInterface, in state: ReplicatedState) {
        let isSeen = guest.hasBeenObserved && guest.addressProblem == nil
        let start: Phrase = "\(state.label(of: [guest.id])) has no A record: its \(nic.placedKey) "
        if nic.lacksDHCPAnswer
            || isSeen && nic.addresses(of: .ipv4).allSatisfy({ !$0.origin.isConfigured })
        {
            self.init(
                .guestDHCPUnanswered, .guest(guest.id.vmid),
                "\(start)gets no IPv4 address from a DHCP server")
        } else {
            let vmid = guest.id.vmid
            let first: Remedy =
                isSeen ? "check its network settings" : .installGuestAgent(in: "\(vmid.number)")
            self.init(
                .guestNoAddress, .guest(guest.id.vmid),
                "\(start)is configured for IPv4, but was not seen with such an address",
                remedies: nic.usesDHCP ? [first] : [first, .setAddress(of: vmid)])
        }
    }

    /// The notice that a guest's name does not resolve to one of its addresses because a record or
    /// another guest has the name, as when an A record leaves it only IPv6; otherwise `nil`.
    private init?(covered id: GuestID, in state: ReplicatedState) {
        let zones = state.zones
        let covered = zones.hostClaims(of: id).first { claim in
            let set = zones.set(RecordSetKey(owner: claim.name, type: claim.address.recordType))
            guard set?.data.contains(claim.address.octets) != true,
                let entry = state.guests[id], let status = state.publicationStatus(of: id)
            else { return false }
            // Its name in Proxmox stands in for one that it chose, but not for the operator's.
            let hasOther = status.published.contains { $0.address?.address == claim.address }
            // Even if it was given away, a name must not lead to two machines by IP version.
            let isSplit = status.published.contains { $0.name == claim.name }
            return (!hasOther || entry.guest.overrides.name != nil)
                && status.findings.contains {
                    switch $0.reason {
                    case .staticName(claim.name), .nameHeld(claim.name, _):
                        isSplit || ReassignedName($0.reason, of: entry, in: state) == nil
                    default: false
                    }
                }
        }
        guard let covered else { return nil }
        self.init(
            .guestNameTaken, .guest(id.vmid),
            """
            \(state.label(of: [id])) has \(covered.address), but \(domain: covered.name) does not \
            lead there: another guest or a record of yours has that name
            """,
            remedies: [
                Remedy("rename one of the two", action: .rename),
                "`pipamctl search \(covered.name)` shows both",
            ])
    }
}

extension MissingName {
    /// The reason in a few words, for a list.
    package var words: String {
        switch cause {
        case .noAgent, .agentNotRunning, .agentForbidden, .locked, .booting, .noDHCPAnswer:
            cause.words
        case .chosen, .unmapped, .refused, .noAddress, .noUsableName, .taken, .other:
            reason.textForCaller
        }
    }
}

extension MissingName.Cause {
    package var code: ProblemCode? {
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
        case .taken: "something else has the name or address"
        case .other: "withheld"
        }
    }
}
