package import Inventory
import Zones

/// A guest in the replicated state, with the time at which it got each name and address.
package struct GuestEntry: Hashable, Sendable {
    /// Since when a guest has had an address or a name.
    package struct Stamp: Hashable, Sendable {
        /// The position of the command that added the name or address. It is greater for a later
        /// command; see `ReplicatedState.order`.
        package var order: UInt64
        /// The time of that command, in seconds since 1970.
        package var seconds: UInt64

        func notLater(than now: UInt64) -> Stamp { Stamp(order: order, seconds: min(seconds, now)) }
    }

    /// The operator's decision not to publish a guest.
    package struct Hiding: Hashable, Sendable {
        /// The operator's reason for hiding the guest.
        package let comment: String
        /// When the guest was hidden, in seconds since 1970.
        package let sinceSeconds: UInt64
    }

    /// The guest as reported, before overrides. Stored out of line, since few guests have any.
    private indirect enum Original: Hashable {
        case guest(Guest)
    }

    /// The guest with the operator's overrides applied. `update` replaces it.
    package internal(set) var guest: Guest
    /// The guest before overrides; `nil` if the operator has set none.
    private var original: Original?
    /// Since when it has claimed each of its names.
    package internal(set) var nameStamps: [DomainName: Stamp] = [:]
    /// When the guest got each address on its NICs, keyed by the published (translated) address.
    package internal(set) var addressStamps: [ScopedAddress: Stamp] = [:]
    /// When the guest was confirmed to be destroyed; `nil` while it exists.
    package internal(set) var goneAtSeconds: UInt64?
    /// For a guest from a restored backup that has not been seen since: until when it keeps its
    /// names and addresses, in seconds since 1970.
    package internal(set) var awaitedUntilSeconds: UInt64?
    /// When its claims were last derived, in seconds since 1970.
    package internal(set) var derivedAtSeconds: UInt64 = 0
    /// Why the operator hides it; `nil` if nobody does.
    package internal(set) var hiding: Hiding?
    /// Whether the name that the guest reports or requests is in use by something else. If so, the
    /// guest also claims its Proxmox name as a fallback.
    var isHostNameTaken = false
    /// The names that it would have, but that another site had first.
    var yieldedNames: Set<DomainName> = []
    /// The names that it has while their guest at another site, whose copy it is, does not run.
    var borrowedNames: Set<DomainName> = []
    /// The guest that has taken its place. It claims nothing then, until it is started again.
    package internal(set) var movedTo: GuestID?
    /// Whether it comes from another site by a migration.
    var arrival = Arrival()
    /// Whether its site has been silent for so long that nobody knows if it runs. This is not
    /// stored in snapshots.
    var isSiteAway = false
    /// Whether an upgrade may have given the guest names that providers have not approved.
    package var isNamedByUpgrade = false
    /// The first labels of the guest's names that the operator has reassigned to something else.
    /// They are stored without the domain, so that they survive a domain change.
    package var reassignedLabels: Set<String> = []
    /// The guest's recent history, such as its former names and addresses.
    var history = GuestHistory()
    /// When the guest stopped; `nil` if it runs, or if that was more than a restart's time ago.
    package var recentStopSeconds: UInt64? { history.stoppedSeconds }
    /// When the guest's claims must be derived again even without a new report. This is not stored
    /// in snapshots.
    var recheckAtSeconds: UInt64?

    init(_ guest: Guest) {
        self.guest = guest
    }

    /// The guest as it was reported.
    package var reported: Guest {
        guard case .guest(let reported)? = original else { return guest }
        return reported
    }

    mutating func update(_ reported: Guest, _ overrides: GuestOverrides) {
        original = overrides.isEmpty ? nil : .guest(reported)
        guest = overrides.isEmpty ? reported : reported.applying(overrides)
    }

    /// Whether the operator has set anything for the guest, or hidden it.
    package var isEdited: Bool { !guest.overrides.isEmpty || hiding != nil }

    /// A report from which another state learns all that this one knows of the guest's addresses.
    package func report(under rules: DerivationRules) -> GuestReport {
        var guest = reported
        guest.withholdComment(by: rules)
        let isSeen = guest.hasBeenObserved && guest.runState == .running
        var report = GuestReport(
            guest: guest,
            addresses: isSeen ? .observed : .unknown(reason: guest.addressProblem ?? .stopped))
        report.isChosen = true
        return report
    }

    /// How long a guest of a restored backup may take to come back.
    static let restoreWaitSeconds: UInt64 = 30 * 86_400

    /// Whether the guest is from a restored backup, and Proxmox does not have it yet.
    package var isMissing: Bool { goneAtSeconds != nil && awaitedUntilSeconds != nil }

    /// Returns when a destroyed guest's entry is removed, in seconds since 1970; `nil` while the
    /// guest exists.
    func removalSeconds(grace: UInt64) -> UInt64? {
        goneAtSeconds.map { max($0.adding(grace), awaitedUntilSeconds ?? 0) }
    }

    /// Whether `other`, which has the same VMID, is this guest restored from a Proxmox backup. Such
    /// a restore keeps the name and, by default, the MAC addresses.
    func isRestored(as other: Guest) -> Bool {
        let macs = Set(guest.interfaces.compactMap(\.mac))
        let hasMAC = other.interfaces.contains { $0.mac.map(macs.contains) ?? false }
        return guest.name == other.name && (hasMAC || awaitedUntilSeconds != nil)
    }

    /// The addresses on its interfaces, as the guest has them and not as they are published.
    package var usedAddresses: Set<ScopedAddress> { addresses { $0.address.address } }

    /// Maps the addresses on the guest's NICs with `transform`, and scopes each non-nil result to
    /// its NIC's routing domain.
    func addresses(_ transform: (GuestAddress) -> IPAddress?) -> Set<ScopedAddress> {
        guest.interfaces.reduce(into: []) { addresses, interface in
            for found in interface.addresses {
                guard let address = transform(found) else { continue }
                addresses.insert(ScopedAddress(address, in: interface.routingDomain))
            }
        }
    }

    /// The guest, with its last known name filled in while reports briefly lack one.
    var guestWithLastName: Guest {
        guard guest.name == nil, let name = history.formerName else { return guest }
        var named = guest
        named.name = name.text
        return named
    }

    /// The names that its site keeps from other sites, though the guest does not have them now: its
    /// last ones while it has none, and its own while the operator has given it another.
    var dormantNames: [DomainName: Stamp] {
        guard guest.id.site != .lone else { return [:] }
        return history.lostNames.filter { nameStamps.isEmpty || guest.hasSetAside($0.key) }
            .mapValues(\.stamp)
    }

    /// Gives up `dormantNames` if the guest would not get them again.
    mutating func releaseDormantNames(ifRenamedFrom former: Guest) {
        guard let name = guest.name, name != former.name ?? name, !dormantNames.isEmpty else {
            return
        }
        history.lostNames = [:]
    }

    /// Whether the guest runs, is stopped or was destroyed. One that is restarting counts as
    /// running.
    var presence: Presence {
        if goneAtSeconds != nil { return .gone }
        if isSiteAway { return .stopped }
        return guest.runState == .running || history.restartDeadlineSeconds != nil
            ? .running : .stopped
    }

    /// What the guest claims, before the claims of other guests are considered.
    func publication(under policy: NamingPolicy, _ rules: DerivationRules) -> Publication {
        if let movedTo { return Publication(withheld: .moved(to: movedTo.vmid)) }
        if arrival.source != nil { return Publication(withheld: .inTransition(lock: Arrival.lock)) }
        if let hiding { return Publication(withheld: .hidden(comment: hiding.comment)) }
        return Naming.publication(
            of: guestWithLastName, under: policy, by: rules, nowSeconds: derivedAtSeconds,
            firstSeen: { addressStamps[$0]?.seconds ?? derivedAtSeconds },
            hasMoved: { history.floating[$0] != nil }, isHostNameTaken: isHostNameTaken,
            yielding: YieldedNames(yieldedNames) { [nameStamps] in nameStamps[$0] != nil })
    }

    /// Decides which of the guest's addresses may be published, ignoring conflicts with others.
    func verdicts(under policy: NamingPolicy) -> [AddressVerdict] {
        selection(under: policy).verdicts()
    }

    func selection(under policy: NamingPolicy) -> AddressSelection {
        AddressSelection(
            of: guestWithLastName, under: policy, nowSeconds: derivedAtSeconds,
            firstSeen: { addressStamps[$0]?.seconds ?? derivedAtSeconds },
            hasMoved: { history.floating[$0] != nil })
    }

    /// Derives the guest's claims, each stamped with when the guest got its name and address. Also
    /// updates the stored stamps and the time of the next review.
    mutating func deriveClaims(
        under policy: NamingPolicy, _ rules: DerivationRules, nowSeconds: UInt64,
        order: UInt64
    ) -> [StampedClaim] {
        derivedAtSeconds = nowSeconds
        refreshFloatingAddresses(under: policy, atSeconds: nowSeconds)
        let wasDormant = !dormantNames.isEmpty
        history.expire(for: guest, keepsNames: wasDormant, atSeconds: nowSeconds)
        let new = Stamp(order: order, seconds: nowSeconds)
        addressStamps = updatedStamps(
            of: publishedAddresses(under: policy), before: addressStamps, past: \.lostAddresses,
            new: new, kind: \.address.bitWidth)
        let publication = publication(under: policy, rules)
        yieldedNames = publication.yieldedNames
        recheckAtSeconds =
            [publication.reviewAtSeconds, history.nextExpirySeconds].compactMap(\.self).min()
        nameStamps = updatedStamps(
            of: Set(publication.claims.map(\.name)), before: nameStamps, past: \.lostNames,
            new: new,
            kind: { [guest] in guest.hasSetAside($0) ? 1 : 0 })
        if wasDormant, dormantNames.isEmpty {
            history.expire(for: guest, keepsNames: false, atSeconds: nowSeconds)
        }
        let presence = presence
        if !borrowedNames.isEmpty { borrowedNames.formIntersection(nameStamps.keys) }
        return publication.claims.map { claim in
            var stamped = StampedClaim(
                claim, nameOrder: nameStamps[claim.name]?.order ?? order,
                addressOrder: claim.address.flatMap { addressStamps[$0]?.order } ?? 0,
                presence: presence, isAssigned: publication.assignedNames.contains(claim.name))
            stamped.isBorrowed = borrowedNames.contains(claim.name)
            return stamped
        }
    }

    /// The stamps of names or addresses that the guest has now.
    private mutating func updatedStamps<Key: Hashable & Comparable>(
        of keys: Set<Key>, before: [Key: Stamp],
        past: WritableKeyPath<GuestHistory, [Key: GuestHistory.RetainedStamp]>, new: Stamp,
        kind: (Key) -> Int
    ) -> [Key: Stamp] {
        GuestHistory.updatedStamps(
            of: keys, before: before, past: &self.history[keyPath: past], new: new, kind: kind)
    }

    /// The addresses on its interfaces, as they are published.
    func publishedAddresses(under policy: NamingPolicy) -> Set<ScopedAddress> {
        addresses { policy.selection.published(for: $0.address.address) }
    }
}

extension Guest {
    /// Whether this is its name from Proxmox, which it gets back when the operator's edit is
    /// undone. That matters only among sites.
    fileprivate func hasSetAside(_ published: DomainName) -> Bool {
        id.site != .lone && overrides.name != nil && published.firstLabelText == name?.lowercased()
    }
}
