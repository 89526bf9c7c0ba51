package import Inventory
import Zones

/// A guest in the replicated state, with what it holds and since when.
package struct GuestEntry: Hashable, Sendable {
    /// Since when a guest has had an address or a name.
    package struct Stamp: Hashable, Sendable {
        /// Greater for a later command; see `ReplicatedState.order`.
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

    /// The guest with the operator's overrides applied. `set` replaces it.
    package internal(set) var guest: Guest
    /// The guest before overrides; `nil` if the operator has set none.
    private var original: Original?
    /// Since when it has claimed each of its names.
    package internal(set) var nameStamps: [DomainName: Stamp] = [:]
    /// Since when it has had each address on its interfaces; by the address as it is published.
    package internal(set) var addressStamps: [ScopedAddress: Stamp] = [:]
    /// When it was proven to be destroyed; `nil` as long as it lives.
    package internal(set) var goneAtSeconds: UInt64?
    /// For a guest from a restored backup that has not been seen since: until when it keeps its
    /// names and addresses, in seconds since 1970.
    package internal(set) var awaitedUntilSeconds: UInt64?
    /// When its claims were last derived, in seconds since 1970.
    package internal(set) var derivedAtSeconds: UInt64 = 0
    /// Why the operator hides it; `nil` if nobody does.
    package internal(set) var hiding: Hiding?
    /// Somebody else has the name that it reports or asks for, so that it claims its name in
    /// Proxmox too.
    var isHostNameTaken = false
    /// The rise to level 3 gave it a name, or may give it one with its next report.
    var isNamedByUpgrade = false
    /// The first labels of its names that the operator has given to something else. They have no
    /// domain, so that the choice outlasts a change of it. From level 7 on.
    var cededLabels: Set<String> = []
    /// What is remembered of its recent past.
    var past = GuestPast()
    /// When its claims have to be derived again though nothing is reported. Not part of snapshots.
    var reviewAtSeconds: UInt64?

    init(_ guest: Guest) {
        self.guest = guest
    }

    /// The guest as it was reported.
    package var reported: Guest {
        guard case .guest(let reported)? = original else { return guest }
        return reported
    }

    mutating func set(_ reported: Guest, _ overrides: GuestOverrides) {
        original = overrides.isEmpty ? nil : .guest(reported)
        guest = overrides.isEmpty ? reported : reported.applying(overrides)
    }

    /// How long a guest of a restored backup may take to come back.
    static let awaitedSeconds: UInt64 = 30 * 86_400

    /// Whether the guest is from a restored backup, and Proxmox does not have it yet.
    package var isMissing: Bool { goneAtSeconds != nil && awaitedUntilSeconds != nil }

    /// When it is removed, in seconds since 1970; `nil` as long as it lives.
    func removalSeconds(grace: UInt64) -> UInt64? {
        goneAtSeconds.map { max($0.adding(grace), awaitedUntilSeconds ?? 0) }
    }

    /// A report under the same VMID is about this guest, made anew from Proxmox's own backup. That
    /// keeps the name, and unless it is told otherwise the MAC addresses.
    func isRestored(as other: Guest) -> Bool {
        let macs = Set(guest.interfaces.compactMap(\.mac))
        let hasMAC = other.interfaces.contains { $0.mac.map(macs.contains) ?? false }
        return guest.name == other.name && (hasMAC || awaitedUntilSeconds != nil)
    }

    /// The addresses on its interfaces, as the guest has them and not as they are published.
    package var usedAddresses: Set<ScopedAddress> { addresses { $0.address.address } }

    /// What `pick` makes of the addresses on its interfaces, each in its routing domain.
    func addresses(_ pick: (GuestAddress) -> IPAddress?) -> Set<ScopedAddress> {
        guest.interfaces.reduce(into: []) { addresses, interface in
            for found in interface.addresses {
                guard let address = pick(found) else { continue }
                addresses.insert(ScopedAddress(address, in: interface.routingDomain))
            }
        }
    }

    /// The guest, with the name that it had if none was reported for a short time.
    private var named: Guest {
        guard guest.name == nil, let name = past.name else { return guest }
        var named = guest
        named.name = name.text
        return named
    }

    /// Whether the guest runs, is stopped or was destroyed. One that is restarting counts as
    /// running.
    func presence(by rules: DerivationRules) -> Presence {
        guard rules.awardsTogether else { return .running }
        if goneAtSeconds != nil { return .gone }
        return guest.runState == .running || past.returnsBySeconds != nil ? .running : .stopped
    }

    /// What the guest claims, before the claims of other guests are considered.
    func publication(under policy: NamingPolicy, _ rules: DerivationRules) -> Publication {
        if let hiding { return Publication(hidden: hiding.comment) }
        return Naming.publication(
            of: named, under: policy, by: rules, nowSeconds: derivedAtSeconds,
            firstSeen: { addressStamps[$0]?.seconds ?? derivedAtSeconds },
            hasMoved: { past.moved[$0] != nil }, isHostNameTaken: isHostNameTaken)
    }

    /// Which of its addresses count, before other guests are considered.
    func verdicts(under policy: NamingPolicy, _ rules: DerivationRules) -> [AddressVerdict] {
        AddressSelection(
            of: named, under: policy, by: rules, nowSeconds: derivedAtSeconds,
            firstSeen: { addressStamps[$0]?.seconds ?? derivedAtSeconds },
            hasMoved: { past.moved[$0] != nil }
        ).verdicts()
    }

    /// Brings the stamps up to date and returns the claims with them.
    mutating func derive(
        under policy: NamingPolicy, _ rules: DerivationRules, nowSeconds: UInt64,
        order: UInt64
    ) -> [StampedClaim] {
        derivedAtSeconds = nowSeconds
        if rules.detectsFloatingAddresses { reviewMoves(under: policy, atSeconds: nowSeconds) }
        past.expire(for: guest, atSeconds: nowSeconds)
        let new = Stamp(order: order, seconds: nowSeconds)
        addressStamps = stamps(
            of: publishedAddresses(under: policy), before: addressStamps, past: \.addresses,
            new: new, by: rules, kind: \.address.bitWidth)
        let publication = publication(under: policy, rules)
        reviewAtSeconds =
            [publication.reviewAtSeconds, past.nextSeconds].compactMap(\.self).min()
        nameStamps = stamps(
            of: Set(publication.claims.map(\.name)), before: nameStamps, past: \.names, new: new,
            by: rules, kind: { _ in 0 })
        let presence = presence(by: rules)
        return publication.claims.map { claim in
            StampedClaim(
                claim, nameOrder: nameStamps[claim.name]?.order ?? order,
                addressOrder: claim.address.flatMap { addressStamps[$0]?.order } ?? 0,
                presence: presence, isAssigned: publication.assignedNames.contains(claim.name))
        }
    }

    /// The stamps of names or addresses that the guest has now.
    private mutating func stamps<Key: Hashable & Comparable>(
        of keys: Set<Key>, before: [Key: Stamp],
        past: WritableKeyPath<GuestPast, [Key: GuestPast.Held]>, new: Stamp,
        by rules: DerivationRules, kind: (Key) -> Int
    ) -> [Key: Stamp] {
        guard rules.remembersGuests else {
            return keys.reduce(into: [:]) { $0[$1] = before[$1] ?? new }
        }
        return GuestPast.stamps(
            of: keys, before: before, past: &self.past[keyPath: past], new: new, kind: kind)
    }

    /// The addresses on its interfaces, as they are published.
    func publishedAddresses(under policy: NamingPolicy) -> Set<ScopedAddress> {
        addresses { policy.selection.published(for: $0.address.address) }
    }
}
