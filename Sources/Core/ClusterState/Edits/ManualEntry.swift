package import Inventory
import Records
import Zones

/// The operator's entry for an address: a printer, an access point, a note. It lasts until it is
/// removed.
package struct ManualEntry: Hashable, Sendable {
    package var address: ScopedAddress
    /// The entry's DNS name. Its A or AAAA record is an ordinary static record; when that no longer
    /// has the address, the entry has no name.
    package var name: DomainName?
    /// Its further names, each an own CNAME record that leads to `name`; stored sorted. One whose
    /// record is gone or leads elsewhere does not count.
    package var aliases: [DomainName] = []
    /// A second name, which the operator put into its PTR record, and for which pipam made an A or
    /// AAAA record. It counts while both are there.
    package internal(set) var reverseName: DomainName?
    package var mac: MACAddress?
    package var note: String
    /// A link to the device's web interface, see `WebLink`.
    package var link: String?
    /// Since when it has had the address, in seconds since 1970.
    package internal(set) var sinceSeconds: UInt64 = 0
    /// The order of the command that gave it the address.
    var order: UInt64 = 0

    /// The longest note, in bytes.
    package static let noteLimitOctets = 1_000
    /// The most aliases of one entry.
    package static let aliasLimit = 64
    /// The most entries.
    static let limit = 250_000

    package init(
        _ address: ScopedAddress, name: DomainName? = nil, mac: MACAddress? = nil, note: String = ""
    ) {
        self.address = address
        self.name = name
        self.mac = mac
        self.note = note
    }

    /// Whether the entry is only a note: it names no owner, so it may stand beside any holder.
    package var isNote: Bool { name == nil && mac == nil }

    /// Whether both entries are for one device: they agree in name or MAC address, and differ in
    /// neither.
    package func isSameDevice(as other: ManualEntry) -> Bool {
        let names = name.flatMap { name in other.name.map { $0 == name } }
        let macs = mac.flatMap { mac in other.mac.map { $0 == mac } }
        return (names ?? macs) == true && macs != false
    }

    /// Whether it differs from `former`, but not in its address, name or reverse name.
    func changesOnlyDetails(of former: ManualEntry) -> Bool {
        (address, name, reverseName) == (former.address, former.name, former.reverseName)
            && (note, mac, link, aliases) != (former.note, former.mac, former.link, former.aliases)
    }

    /// Its name, aliases, MAC address, link and note in quotes, as far as it has them.
    package var phrases: [String] {
        let quoted = note.isEmpty ? nil : "\"\(note)\""
        let reverse = reverseName.map { "reverse name \($0)" }
        let rest = [reverse, mac?.description, link.map { "link \($0)" }, quoted].compactMap(\.self)
        return (name.map { ["\($0)"] } ?? []) + aliases.map { "alias \($0)" } + rest
    }

    /// Whether the entry fits the guest, by MAC address or else by name. A note fits any guest.
    func matches(_ guest: Guest) -> Bool {
        if let mac { return guest.interfaces.contains { $0.mac == mac } }
        return name.map { guest.isNamed($0.undotted) } ?? true
    }

    /// The key of its A or AAAA record.
    var recordKey: RecordSetKey? {
        name.map { RecordSetKey(owner: $0, type: address.address.recordType) }
    }

    /// The key of the A or AAAA record of its reverse name.
    var reverseNameKey: RecordSetKey? {
        reverseName.map { RecordSetKey(owner: $0, type: address.address.recordType) }
    }
}

/// The entries by address.
struct EntryTable: Sendable {
    private(set) var all: [ScopedAddress: ManualEntry] = [:]
    private var numbers: [AddressSpace: NumberRuns] = [:]
    private var addressesByName: [DomainName: [ScopedAddress]] = [:]

    /// The entries that were given a name, whether or not they still have its record; sorted.
    func named(_ name: DomainName) -> [ManualEntry] {
        (addressesByName[name] ?? []).sorted().compactMap { all[$0] }
    }

    func numbers(in space: AddressSpace) -> NumberRuns { numbers[space] ?? NumberRuns() }

    /// The addresses of the entries in a network, sorted.
    func addresses(in pool: ClaimPool) -> [ScopedAddress] {
        numbers(in: pool.space).addresses(in: pool)
    }

    /// `nil` removes the entry.
    mutating func put(_ entry: ManualEntry?, at address: ScopedAddress) {
        if let name = all[address]?.name {
            let rest = (addressesByName[name] ?? []).filter { $0 != address }
            addressesByName[name] = rest.isEmpty ? nil : rest
        }
        if let name = entry?.name { addressesByName[name, default: []].append(address) }
        all[address] = entry
        if entry == nil {
            numbers[AddressSpace(address)]?.remove(address.address.number)
        } else {
            numbers[AddressSpace(address), default: NumberRuns()].insert(address.address.number)
        }
    }
}

extension ReplicatedState {
    /// The operator's entries, in no particular order.
    package var manualEntries: [ManualEntry] { entries.all.keys.compactMap(manualEntry) }

    /// Whether the operator has made any entry.
    package var hasManualEntries: Bool { !entries.all.isEmpty }

    /// The entries that meet a condition with the names that they were given, whether or not they
    /// still have those; in no particular order.
    package func manualEntries(where isWanted: (ManualEntry) -> Bool) -> [ManualEntry] {
        entries.all.values.filter(isWanted).map(\.address).compactMap(manualEntry)
    }

    /// The operator's entries in a network, in no particular order.
    package func manualEntries(in pool: ClaimPool) -> [ManualEntry] {
        entries.addresses(in: pool).compactMap(manualEntry)
    }

    /// The address of another entry with the same MAC address and IP version.
    package func otherAddress(withMACOf entry: ManualEntry) -> ScopedAddress? {
        entries.all.values.filter { $0.mac == entry.mac }.map(\.address).filter {
            $0 != entry.address && $0.address.family == entry.address.address.family
        }.min()
    }

    /// The operator's entry for an address.
    package func manualEntry(at address: ScopedAddress) -> ManualEntry? {
        guard var entry = entries.all[address] else { return nil }
        let target = entry.name.map { [$0.wire] }
        entry.aliases.removeAll {
            (zones.statics.sets[RecordSetKey(owner: $0, type: .cname)]?.data ?? []) != target
        }
        let set = entry.recordKey.flatMap { zones.statics.sets[$0] }
        if set?.data.contains(address.address.octets) != true { entry.name = nil }
        if let key = entry.reverseNameKey {
            let pointer = RecordSetKey(owner: DomainName(reverseOf: address.address), type: .ptr)
            let hasBothRecords =
                zones.statics.sets[pointer]?.data == [key.owner.wire]
                && zones.statics.sets[key]?.data.contains(address.address.octets) == true
            if !hasBothRecords { entry.reverseName = nil }
        }
        return entry
    }

    /// The operator's entry for an address, for editing. An address that only has a static record
    /// counts as an entry with that record's name.
    package func editableEntry(at address: ScopedAddress) -> ManualEntry? {
        manualEntry(at: address)
            ?? zones.statics.addresses[address].first { $0.type != .ptr }
            .map { ManualEntry(address, name: $0.owner) }
    }

    /// The same for an edit that makes `new` of it. A zone's own record is not renamed when its
    /// address gets a name: the address then counts as an entry without one.
    package func editableEntry(at address: ScopedAddress, becoming new: ManualEntry?)
        -> ManualEntry?
    {
        guard let entry = editableEntry(at: address) else { return nil }
        guard rules.replay.keepsEntryRecords, entries.all[address] == nil, let name = entry.name,
            zones.zones[name] != nil, new?.address == address, let newName = new?.name,
            newName != name
        else { return entry }
        return ManualEntry(address)
    }

    /// The name that an entry has, or will have again when that record leads back to it.
    package func storedName(ofEntryAt address: ScopedAddress) -> DomainName? {
        entries.all[address]?.name
    }

    /// The domain in which an address gets its name; `nil` if its network has none.
    package func domain(of address: ScopedAddress) -> DomainName? {
        domain(of: address, under: settings)
    }

    func domain(of address: ScopedAddress, under settings: ClusterSettings) -> DomainName? {
        if let mapping = settings.naming.mapping(for: publishedAddress(for: address)) {
            return mapping.domain
        }
        let declared = settings.networks.filter { $0.contains(address) }.compactMap(\.domain)
        return declared.compactMap { DomainName($0) }.last { domain in
            settings.naming.zone(of: domain) != nil
                || domain.selfAndAncestors.contains { zones.statics.zones[$0] != nil }
        }
    }

    /// The entries whose record was removed or has lost their address, with their former names; in
    /// no particular order.
    package var entriesWithoutRecord: [ManualEntry] {
        entries.all.values.filter(lacksRecord)
    }

    /// The same for the entries that were given one of these names.
    package func entriesWithoutRecord(named names: Set<DomainName>) -> [ManualEntry] {
        names.flatMap(entries.named).filter(lacksRecord)
    }

    private func lacksRecord(_ entry: ManualEntry) -> Bool {
        guard let key = entry.recordKey else { return false }
        return zones.statics.sets[key]?.data.contains(entry.address.address.octets) != true
    }

    /// Whether an entry fits a guest, also by a name that the guest does not have from Proxmox.
    func matches(_ entry: ManualEntry, _ guest: Guest) -> Bool {
        if entry.matches(guest) { return true }
        guard rules.replay.keepsEntriesWhole, entry.mac == nil, let name = entry.name else {
            return false
        }
        return zones.guests(claiming: name).contains(guest.id)
    }

    /// A guest's own link, or else that of an entry which fits it.
    package func webLink(of guest: Guest) -> String? {
        guest.overrides.link ?? manualEntries(of: guest.id).compactMap(\.link).first
    }

    /// The entries at a guest's addresses that are notes or were made for it, sorted by address.
    package func manualEntries(of id: GuestID) -> [ManualEntry] {
        guard !entries.all.isEmpty, let entry = guests[id] else { return [] }
        return entry.usedAddresses.sorted().compactMap(manualEntry).filter {
            matches($0, entry.guest)
        }
    }
}
