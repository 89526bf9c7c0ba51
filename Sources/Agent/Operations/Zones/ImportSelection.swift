import ClusterState
import Control
import Imports
import Inventory
import Monitor
import Records
import TerminalText
import Zones

/// Selects the records of a zone file that are imported. It leaves out what guests and hosts
/// publish already, and what belongs to other zones inside this one.
struct ImportSelection {
    /// The record sets to import.
    private(set) var sets: [RecordSetKey: RecordSet]
    /// What was left out, with the reason.
    private(set) var remarks: [RecordRemark] = []

    /// How many record sets are named for each reason; of further ones only the number is given.
    private static let namedSets = 50

    init(_ file: ZoneFileContent, _ request: ZoneImportRequest, _ state: ReplicatedState) {
        // An export has placeholders, which pipam derives.
        sets = file.sets.filter { !$0.value.isPlaceholder }
        if !file.secondNames.lines.isEmpty { addSecondNames(file, request, state) }
        leaveOutInnerZones(file, state)
        leaveOutSigners(file, state)
        leaveOutRedirected(file)
        leaveOutAlias(file)
        leaveOutGuests(file, state)
        leaveOutHosts(file, state)
    }

    /// Adds the operator's present records of the zone, so that the import removes none. Where a
    /// name can have only one record of a type, the present one stays.
    mutating func keepPresentRecords(_ file: ZoneFileContent, _ state: ReplicatedState) {
        let isNew = state.zones.zones[file.apex] == nil
        let present =
            isNew ? state.staticSets(movingTo: file.apex) : state.staticSets(in: file.apex)
        let rivals = present.filter { set in
            [.cname, .dname].contains(set.key.type) && (sets[set.key]?.data ?? set.data) != set.data
        }
        skipWithWarning(rivals.map(\.key), file) {
            """
            \($0): left out, since it already points to another name here; pipamctl record set \
            changes it
            """
        }
        for set in present {
            // A list has no TTLs of its own.
            let ttlSeconds = file.isList ? nil : sets[set.key]?.ttlSeconds
            sets[set.key] = RecordSet(
                owner: set.key.owner, type: set.key.type, ttlSeconds: ttlSeconds ?? set.ttlSeconds,
                data: set.data + (sets[set.key]?.data ?? []))
        }
    }

    /// Finds the DHCP leases among the records, and plans handing them to the update key `key`.
    /// Without a key, skips those that a key already has, and returns `nil`; throws if the rest
    /// would cover a DHCP server's updates.
    mutating func settleLeases(_ file: ZoneFileContent, key: String?, _ state: ReplicatedState)
        throws(ControlError) -> ImportedLeases.Handover?
    {
        let leases = ImportedLeases(Array(sets.values), in: file.apex, state)
        guard let key else {
            try leaveOutLeasesOfKeys(leases, file, state)
            return nil
        }
        let handover: ImportedLeases.Handover
        do { handover = try leases.handover(to: key) } catch { throw ControlError(error) }
        if leases.byName.isEmpty {
            remarks.append(RecordRemark(.warning, "found no DHCP leases to give to key \(key)"))
        }
        warn(of: handover.given, "go to key \(key); what it has written itself stays")
        let zone = handover.forbidden.first { !$0.isAtOrBelow(file.apex) }.flatMap(state.zones.apex)
        warn(
            of: handover.forbidden,
            "stay yours, since key \(key) may not write them; if it lacks their zone, run "
                + "pipamctl key set \(key) --add --zone \(zone ?? file.apex), and import again")
        return handover
    }

    /// Skips the leases that an update key already maintains. Imported as static records, they
    /// could no longer be updated by the DHCP server.
    private mutating func leaveOutLeasesOfKeys(
        _ leases: ImportedLeases, _ file: ZoneFileContent, _ state: ReplicatedState
    ) throws(ControlError) {
        var new: Set<DomainName> = []
        var keys: [DomainName: String] = [:]
        for name in leases.byName.keys
        where !state.zones.statics.sets(at: name).contains(where: \.isLeasePart) {
            keys[name] =
                state.zones.provisioned.keyed.byName[name]?.first(where: \.records.isLeasePart)?
                .keyName
            if keys[name] == nil { new.insert(name) }
        }
        if !file.isBroken { try Self.requireNoDHCPServer(for: new, of: leases, state) }
        skipWithWarning(keys.keys.flatMap { leases.byName[$0] ?? [] }.map(\.key), file) {
            "\($0): not imported, since the update key \(keys[$0.owner] ?? "") has this lease"
        }
        warn(
            of: leases.byName.keys.filter { keys[$0] == nil }.sorted(),
            "become your records, which no DHCP server can update; to give them to its key, "
                + "import with --key KEY")
    }

    /// Throws if a DHCP server's key may write some of these leases. As the operator's records,
    /// their names would keep the file's addresses after the server has given those to others.
    private static func requireNoDHCPServer(
        for names: Set<DomainName>, of leases: ImportedLeases, _ state: ReplicatedState
    ) throws(ControlError) {
        guard !names.isEmpty else { return }
        let servers = state.updateKeys.values.filter { $0.client == UpdateClient.kea.rawValue }
        var keys: [String] = []
        var given: Set<DomainName> = []
        for key in servers.map(\.name).sorted() {
            let writable = names.intersection((try? leases.handover(to: key))?.given ?? [])
            if !writable.isEmpty { keys.append(key) }
            given.formUnion(writable)
        }
        guard !keys.isEmpty else { return }
        let options = keys.map { "--key \($0)" }.joined(separator: " or ")
        throw .conflict(
            """
            the file has DHCP leases at \(Wording.count(given.count, "name")) \
            (\(given.sorted().sample())), which your DHCP server could no longer update
            """,
            remedy: "to give them to its update key, add \(options)")
    }

    /// Leaves out the sets that update keys publish already, as in an exported zone. As the
    /// operator's records, they would stay when the keys' clients change them.
    ///
    /// - Parameter own: the sets that would become the operator's.
    /// - Returns: those of `own` that remain.
    mutating func leaveOutCopies(among own: [RecordSet], _ file: ZoneFileContent, _ zones: ZoneSet)
        -> [RecordSet]
    {
        guard zones.zones[file.apex] != nil else { return own }
        var writers: [RecordSetKey: String] = [:]
        for set in own where zones.statics.sets[set.key] == nil {
            let published = zones.keyedSets(at: set.key.owner)
                .filter { $0.cover == nil && $0.set.records.key == set.key }.map { $0.set }
            guard zones.place(of: set.key, in: file.apex).outer == nil,
                Set(published.flatMap(\.records.data)) == Set(set.data)
            else { continue }
            writers[set.key] = published.first?.keyName
        }
        // A name's addresses have one owner, so the file's A record would cover a key's AAAA.
        let types: Set<RecordType> = [.a, .aaaa, .cname]
        let taken = Set(
            own.map(\.key).filter { writers[$0] == nil && types.contains($0.type) }.map(\.owner))
        let copies = writers.filter {
            !taken.contains($0.key.owner) || !types.contains($0.key.type)
        }
        skipWithWarning(Array(copies.keys), file) {
            "\($0): not imported, since the update key \(copies[$0] ?? "") has it already"
        }
        return own.filter { copies[$0.key] == nil }
    }

    /// Warns of new static records that repeat some of an update key's, and differ in the rest. The
    /// key's client cannot remove the copies.
    mutating func warnOfCopies(among own: [RecordSet], _ zones: ZoneSet) {
        let copies = own.filter { set in
            zones.provisioned.keyed[set.key].flatMap(\.records.data).contains {
                set.data.contains($0) && zones.statics.sets[set.key]?.data.contains($0) != true
            }
        }
        guard !copies.isEmpty else { return }
        let names = Set(copies.map(\.key.owner)).sorted().sample()
        remarks.append(
            RecordRemark(
                .warning,
                "records of keys at \(names) become yours too, and stay when their clients change "
                    + "them; to avoid that, take them out of the file"))
    }

    private mutating func warn(of leases: [DomainName], _ fate: String) {
        guard !leases.isEmpty else { return }
        let count = Wording.count(leases.count, "name")
        remarks.append(
            RecordRemark(.warning, "DHCP leases at \(count) (\(leases.sample())) \(fate)"))
    }

    /// Adds the names of a table's second name column. If only one of a row's two names is free,
    /// the other is skipped rather than failing the import or being taken from a guest.
    private mutating func addSecondNames(
        _ file: ZoneFileContent, _ request: ZoneImportRequest, _ state: ReplicatedState
    ) {
        let second = file.secondNames
        let present = state.zones.statics.sets
        let isTaken = { (set: RecordSet) -> Bool in
            let name = set.key.owner
            let alias = RecordSetKey(owner: set.key.owner, type: .cname)
            guard present[set.key] == nil else { return false }
            if file.sets[alias] != nil || request.merge && present[alias] != nil { return true }
            return name != file.apex && state.zones.obstacle(at: name) == .reserved(name)
                || !state.zones.occupants(of: name, losingTo: set.key.type).isEmpty
        }
        // A name of the first column leads only to its own rows, in both IP versions.
        let hostNames = Set(file.sets.keys.filter { [.a, .aaaa].contains($0.type) }.map(\.owner))
        let offered = (second.own + second.shared.filter { present[$0.key] != nil })
            .filter { !hostNames.contains($0.key.owner) }
        let added = offered.filter { !isTaken($0) }
        let named = Set(added.flatMap(\.data))
        let yielding =
            request.replace ? [] : file.sets.values.filter { named.isSuperset(of: $0.data) }
        skipWithWarning((offered + yielding).filter(isTaken).map(\.key), file) {
            "\($0): left out, since the name is in use"
        }
        for set in added { sets[set.key] = set }
        let new = Set(added.map(\.key).filter { present[$0] == nil }.map(\.owner))
        guard !new.isEmpty, !file.isBroken else { return }
        remarks.append(
            RecordRemark(
                .warning,
                "two columns have names, so the zone also gets \(new.sorted().sample()); "
                    + "--column TITLE=name reads only one of them"))
    }

    /// Leaves out records of zones inside this one, except delegations and glue.
    private mutating func leaveOutInnerZones(_ file: ZoneFileContent, _ state: ReplicatedState) {
        let servers = file.sets.values.filter { $0.key.type == .ns }.flatMap(\.data)
        let targets = Set(servers.compactMap { DomainName(wire: $0) })
        var foreignKeys: [DomainName: [RecordSetKey]] = [:]
        for key in sets.keys where state.zones.place(of: key, in: file.apex).outer != nil {
            guard let inner = state.zones.apex(of: key.owner) else { continue }
            let isGlue = (key.type == .a || key.type == .aaaa) && targets.contains(key.owner)
            let isDelegation =
                (key.type == .ns || key.type == .ds) && key.owner == inner
                && state.zones.outerZone(of: inner).map(file.apex.isAtOrBelow) ?? true
            if !isGlue, !isDelegation { foreignKeys[inner, default: []].append(key) }
        }
        for (inner, keys) in foreignKeys.sorted(by: { $0.key < $1.key }) {
            skipWithWarning(keys, file) {
                "\($0): left out, since \(inner) is a zone of its own here"
            }
        }
    }

    /// Leaves out DS records without a delegation, which hosters export but nobody asks for.
    private mutating func leaveOutSigners(_ file: ZoneFileContent, _ state: ReplicatedState) {
        let idle = sets.keys.filter { key in
            let delegation = RecordSetKey(owner: key.owner, type: .ns)
            let isCut = sets[delegation] != nil || state.zones.zones[key.owner] != nil
            return key.type == .ds && (key.owner == file.apex || !isCut)
        }
        skipWithWarning(idle, file) { key in
            key.owner == file.apex
                ? "\(key): left out, since the DS records of a zone belong to the zone above it"
                : "\(key): left out, since there are no NS records of a delegation"
        }
    }

    /// Leaves out what no query reaches: a DNAME record answers for all names below it (RFC 6672
    /// section 2.4), unless its own name is delegated.
    private mutating func leaveOutRedirected(_ file: ZoneFileContent) {
        let redirections = sets.keys.filter { $0.type == .dname }
        guard !redirections.isEmpty else { return }
        let delegated = redirections.filter { key in
            key.owner != file.apex && sets[RecordSetKey(owner: key.owner, type: .ns)] != nil
        }
        skipWithWarning(delegated, file) {
            "\($0): left out, since NS records delegate the same name"
        }
        let owners = Set(redirections.map(\.owner)).subtracting(delegated.map(\.owner))
        let hidden = sets.keys.filter { $0.owner.ancestors.contains(where: owners.contains) }
        skipWithWarning(hidden, file) {
            "\($0): left out, since a DNAME record answers for names there"
        }
    }

    /// Leaves out a CNAME of the zone's own name, which Cloudflare and others export: they answer
    /// with the addresses of its target.
    private mutating func leaveOutAlias(_ file: ZoneFileContent) {
        let key = RecordSetKey(owner: file.apex, type: .cname)
        guard let data = sets[key]?.data.first, let target = DomainName(wire: data) else { return }
        skipWithWarning([key], file) { key in
            """
            \(key): left out, since a zone's apex cannot have a CNAME; add the addresses of \
            \(target) instead: pipamctl record add \(file.apex) A ADDRESS
            """
        }
    }

    /// Leaves out what guests publish already. A new zone has no guests yet.
    private mutating func leaveOutGuests(_ file: ZoneFileContent, _ state: ReplicatedState) {
        guard state.zones.zones[file.apex] != nil else { return }
        var guests: [RecordSetKey: String] = [:]
        for (key, set) in sets where state.zones.place(of: key, in: file.apex).outer == nil {
            guests[key] = state.zones.guest(saying: set).map { state.label(of: [$0]) }
        }
        skipWithWarning(Array(guests.keys), file) { key in
            "\(key): not imported, since \(guests[key] ?? "") has it already"
        }
    }

    /// Leaves out the hosts' records: imported, they would stay when the hosts' addresses change.
    private mutating func leaveOutHosts(_ file: ZoneFileContent, _ state: ReplicatedState) {
        guard state.zones.zones[file.apex] != nil else { return }
        var whole: [RecordSetKey] = []
        for (key, set) in sets where state.zones.place(of: key, in: file.apex).outer == nil {
            let rest = state.zones.remainder(of: set)
            if rest == nil { whole.append(key) } else { sets[key] = rest }
        }
        skipWithWarning(whole, file) { "\($0): not imported, since the hosts have it already" }
    }

    private mutating func skipWithWarning(
        _ keys: [RecordSetKey], _ file: ZoneFileContent, _ text: (RecordSetKey) -> String
    ) {
        for key in keys { sets[key] = nil }
        let ordered = keys.sorted { (file.lines[$0] ?? 0, $0) < (file.lines[$1] ?? 0, $1) }
        remarks += ordered.prefix(Self.namedSets).map { key in
            RecordRemark(.warning, line: file.lines[key] ?? file.secondNames.lines[key], text(key))
        }
        let rest = ordered.count - Self.namedSets
        if rest > 0 {
            remarks.append(
                RecordRemark(.warning, "the same applies to \(Wording.count(rest, "further set"))"))
        }
    }
}
