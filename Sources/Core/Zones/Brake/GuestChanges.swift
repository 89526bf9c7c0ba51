import Inventory
import Records

/// What changed since the last commit because guests were seen with other addresses. The brake lets
/// it pass.
struct GuestChanges: Sendable {
    /// Addresses that a running guest is newly seen to use, and those that a guest gave up: another
    /// guest that is seen with one has it to itself now.
    private(set) var fresh: Set<IPAddress> = []
    /// Addresses that a name lost after its guest was seen with later ones: while a network is
    /// renumbered, guests have both.
    private var outdated: [DomainName: Set<IPAddress>] = [:]
    /// The names under which a running guest is newly seen with an address.
    private(set) var seenNames: Set<DomainName> = []
    /// The `seenNames` whose guest previously had no address of the new one's family.
    private(set) var regainedNames: Set<DomainName> = []
    /// The changes caused by addresses whose prefix, lease or link has ended.
    var endings = AddressEndings()

    /// A guest gave up an address under a name after it was seen with a later one there.
    func isOutdated(_ octets: [UInt8], at name: DomainName) -> Bool {
        guard let addresses = outdated[name] else { return false }
        return IPAddress(octets: octets).map(addresses.contains) ?? false
    }

    /// Compares a guest's old and new claims, and records the addresses it newly uses or gave up.
    mutating func recordChange(from former: [StampedClaim], to present: [StampedClaim]) {
        let seen = Self.seenAddresses(of: present)
        let new = seen.subtracting(Self.seenAddresses(of: former))
        fresh.formUnion(new)
        if !new.isEmpty { recordNames(of: new, from: former, to: present) }
        let had = Set(present.compactMap { $0.claim.address?.address })
        let lost = former.filter { claim in
            claim.claim.address.map { !had.contains($0.address) } ?? false
        }
        guard !lost.isEmpty else { return }
        var latest: [RecordSetKey: UInt64] = [:]
        for claim in present {
            guard let address = claim.claim.address?.address, seen.contains(address) else {
                continue
            }
            let key = RecordSetKey(owner: claim.claim.name, type: address.recordType)
            latest[key] = max(latest[key] ?? 0, claim.addressOrder)
        }
        for claim in lost {
            guard let address = claim.claim.address?.address else { continue }
            fresh.insert(address)
            let key = RecordSetKey(owner: claim.claim.name, type: address.recordType)
            guard let order = latest[key], order > claim.addressOrder else { continue }
            outdated[key.owner, default: []].insert(address)
        }
    }

    /// Adds the names of a guest's newly seen addresses to `seenNames` and `regainedNames`.
    private mutating func recordNames(
        of new: Set<IPAddress>, from former: [StampedClaim], to present: [StampedClaim]
    ) {
        let families = Set(former.compactMap { $0.hostAddress?.address.family })
        for claim in present {
            guard let address = claim.claim.address?.address, new.contains(address) else {
                continue
            }
            seenNames.insert(claim.claim.name)
            if !families.contains(address.family) { regainedNames.insert(claim.claim.name) }
        }
    }

    /// The addresses that a guest is seen to use. Only claims to its own names have that evidence;
    /// it counts for its service names, too.
    static func seenAddresses(of claims: [StampedClaim]) -> Set<IPAddress> {
        claims.reduce(into: []) { addresses, claim in
            guard let address = claim.hostAddress, claim.evidence?.isSeen ?? false else { return }
            addresses.insert(address.address)
        }
    }
}
