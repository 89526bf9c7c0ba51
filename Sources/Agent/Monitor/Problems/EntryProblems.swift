import ClusterState
import Inventory
import Problems
import Records
import Zones

/// Notices about outdated entries and records of the operator's: the device has moved, the name
/// points elsewhere, or the zone or target is gone.
struct EntryProblems {
    let state: ReplicatedState

    private var zones: ZoneSet { state.zones }

    var notices: [Problem] {
        let outside = state.zones.staticOwnersOutsideZones.sorted()
        let mutes = state.mutes
        var notices = mutes.bounded(moves, .entryMoved, \.value) { "\($0.key)" }
        notices += mutes.bounded(splits, .entrySplit, \.value) { "\($0.key)" }
        notices += mutes.bounded(outside, .recordOutsideZones, notice(outside:)) { "\($0)" }
        notices += mutes.bounded(zones.links(where: isBroken), .recordTargetMissing, notice) {
            "\(zones.apex(of: $0.key.owner) ?? .root) \($0.key.owner) \($0.target)"
        }
        return notices
    }

    private func objection(toMoving entry: ManualEntry, to address: IPAddress) -> AddressUse? {
        var moved = entry
        moved.address = ScopedAddress(address, in: entry.address.routingDomain)
        return state.blockingUse(for: moved, after: entry)
    }

    /// A notice for each address whose device or whole network seems to have moved, sorted.
    private var moves: [(key: ScopedAddress, value: Problem)] {
        var notices: [ScopedAddress: Problem] = [:]
        for left in RecordsInOldNetwork.all(in: state) { notices[left.address] = notice(left) }
        for device in MovedDevice.all(in: state) { notices[device.entry.address] = notice(device) }
        return notices.sorted { $0.key < $1.key }
    }

    private func notice(_ left: RecordsInOldNetwork) -> Problem {
        let name = state.manualEntry(at: left.address)?.name ?? left.records.first?.owner ?? .root
        return .networkMoved(
            name, others: left.records.count - 1, at: left.address, to: "\(left.newNetwork)")
    }

    private func notice(_ device: MovedDevice) -> Problem {
        let new = device.seen.address
        return .deviceMoved(
            device.entry.name ?? .root, mac: device.seen.mac, from: device.entry.address, to: new,
            successor: device.successor.map { "\($0)" },
            obstacle: objection(toMoving: device.entry, to: new)?.phrase)
    }

    // MARK: Entries and PTR records without their names

    /// A notice for each address whose entry or PTR record has a name that does not resolve to it,
    /// sorted.
    private var splits: [(key: ScopedAddress, value: Problem)] {
        var notices: [ScopedAddress: Problem] = [:]
        let zones = zones
        for set in zones.statics.pointersInDoubt where zones.holds(set.key.owner) {
            let key = set.key
            guard let address = IPAddress(reverseName: key.owner),
                let name = set.data.compactMap({ DomainName(wire: $0) })
                    .first(where: { zones.addresses(behind: $0)?.contains(address) == false })
            else { continue }
            notices[ScopedAddress(address)] = .pointerSplit(key.owner, at: address, to: name)
        }
        for entry in state.entriesWithoutRecord {
            if let notice = notice(leftBehind: entry) { notices[entry.address] = notice }
        }
        return notices.sorted { $0.key < $1.key }
    }

    /// The notice about an entry whose record now points elsewhere; `nil` unless that record has
    /// one address, to which the entry could move.
    private func notice(leftBehind entry: ManualEntry) -> Problem? {
        let type = entry.address.address.recordType
        guard let name = entry.name,
            let data = zones.statics.sets[RecordSetKey(owner: name, type: type)]?.data,
            data.count == 1, let new = IPAddress(octets: data[0]), new.isUsable,
            objection(toMoving: entry, to: new) == nil
        else { return nil }
        return .entrySplit(name, at: entry.address, leadsTo: new)
    }

    // MARK: Records

    private func notice(outside name: DomainName) -> Problem {
        let sets = zones.statics.sets(at: name)
        let entry = sets.flatMap(\.data).compactMap { IPAddress(octets: $0) }
            .compactMap { state.manualEntry(at: state.scoped($0, in: nil)) }.first {
                $0.name == name
            }
        let types = sets.map { "\($0.key.type)" }.joined(separator: ", ")
        return .recordOutsideZones(
            name, types: types, entry: entry.map { ($0.address, label(for: $0)) })
    }

    /// The first label of an entry's name if that is free in its network's domain, else "NAME".
    private func label(for entry: ManualEntry) -> String {
        let label = String("\(entry.name ?? .root)".prefix { $0 != "." })
        let name = state.domain(of: entry.address).flatMap { HostLabel(label)?.name(in: $0) }
        return name.map(zones.leadsNowhere) == true ? label : "NAME"
    }

    private func isBroken(_ key: RecordSetKey, target: DomainName) -> Bool {
        guard key.type == .cname else { return zones.addresses(behind: target) == [] }
        // The former names of a site's guests end with their zone.
        guard zones.apex(of: key.owner).flatMap({ zones.statics.zones[$0] })?.endsAtSeconds == nil
        else { return false }
        // The targets of ACME challenges and of reverse names (RFC 2317) come and go.
        let isChallenge = key.owner.labels.first?.elementsEqual("_acme-challenge".utf8) == true
        return !isChallenge && !key.owner.isReverse && zones.leadsNowhere(target)
    }

    private func notice(_ link: RecordLink) -> Problem {
        .recordTargetMissing(
            link.key, data: link.text, target: link.target,
            in: zones.apex(of: link.key.owner) ?? .root)
    }
}
