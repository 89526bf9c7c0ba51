import ClusterState
import Inventory
import Problems
import Records
import TerminalText
import Zones

/// Notices about entries and own records that have come apart from what they belong to.
struct EntryProblems {
    let state: ReplicatedState

    private var zones: ZoneSet { state.zones }

    var notices: [Problem] {
        let outside = zones.statics.owners.filter { !zones.holds($0) }.sorted()
        let mutes = state.mutes
        var notices = mutes.bounded(moves, .entryMoved, \.value) { "\($0.key)" }
        notices += mutes.bounded(splits, .entrySplit, \.value) { "\($0.key)" }
        notices += mutes.bounded(outside, .recordOutsideZones, notice(outside:)) { "\($0)" }
        notices += mutes.bounded(zones.links(where: isBroken), .recordTargetMissing, notice) {
            "\(zones.apex(of: $0.key.owner) ?? .root) \($0.key.owner) \($0.target)"
        }
        return notices
    }

    /// The beginning of a command that changes the entry at an address.
    private func edit(_ address: ScopedAddress) -> String {
        "pipamctl address set \(address.address)\(address.domainOption)"
    }

    private func objection(toMoving entry: OwnEntry, to address: IPAddress) -> AddressUse? {
        var moved = entry
        moved.address = ScopedAddress(address, in: entry.address.routingDomain)
        return state.objection(to: moved, after: entry)
    }

    /// One notice for each address, sorted.
    private var moves: [(key: ScopedAddress, value: Problem)] {
        var notices: [ScopedAddress: Problem] = [:]
        for left in StrandedAddress.all(in: state) { notices[left.address] = notice(left) }
        for device in MovedDevice.all(in: state) { notices[device.entry.address] = notice(device) }
        return notices.sorted { $0.key < $1.key }
    }

    private func notice(_ left: StrandedAddress) -> Problem {
        let name = state.ownEntry(at: left.address)?.name ?? left.records.first?.owner ?? .root
        let rest = left.records.count - 1
        return Problem(
            .entryMoved, .agent,
            "\(name) \(rest > 0 ? "and \(rest) more lead" : "leads") to \(left.address), but that "
                + "network's devices seem to have moved to \(left.successor)",
            remedy: "run pipamctl record set \(name.shellWord) A NEW-ADDRESS"
                + (rest > 0 ? "; pipamctl search \(left.address.address) lists the others" : ""))
    }

    private func notice(_ device: MovedDevice) -> Problem {
        let (old, new) = (device.entry.address, device.seen.address)
        let message =
            "\(device.entry.name ?? .root) leads to \(old)"
            + (device.successor.map { ", which \($0) uses" } ?? "")
            + ", but its device \(device.seen.mac) was seen at \(new)"
        let command = "run \(edit(old)) --address \(new)"
        if let use = objection(toMoving: device.entry, to: new) {
            return Problem(
                .entryMoved, .agent, message,
                remedy: "\(new) \(use.phrase); free that address, then \(command)")
        }
        return Problem(
            .entryMoved, .agent, message,
            remedy: "if it has moved, \(command); a reservation at the DHCP server keeps it there",
            action: .moveEntry(
                from: "\(old.address)", to: "\(new)", routingDomain: old.routingDomain.name))
    }

    // MARK: Entries and PTR records without their names

    /// One notice for each address, sorted.
    private var splits: [(key: ScopedAddress, value: Problem)] {
        var notices: [ScopedAddress: Problem] = [:]
        for (key, set) in zones.statics.sets where key.type == .ptr && zones.holds(key.owner) {
            guard let address = IPAddress(reverseName: key.owner),
                let name = set.data.compactMap({ DomainName(wire: $0) })
                    .first(where: { zones.addresses(behind: $0)?.contains(address) == false })
            else { continue }
            notices[ScopedAddress(address)] = Problem(
                .entrySplit, .agent,
                "your PTR record for \(address) is \(name), but that name does not lead there",
                remedy: "give the name that address, or run pipamctl record remove \(key.owner) "
                    + "PTR \(name)")
        }
        for entry in state.entriesWithoutRecord {
            if let notice = notice(leftBehind: entry) { notices[entry.address] = notice }
        }
        return notices.sorted { $0.key < $1.key }
    }

    /// `nil` unless the entry's former name has one address, to which the entry could move.
    private func notice(leftBehind entry: OwnEntry) -> Problem? {
        let type = entry.address.address.recordType
        guard let name = entry.name,
            let data = zones.statics.sets[RecordSetKey(owner: name, type: type)]?.data,
            data.count == 1, let new = IPAddress(octets: data[0]), new.isUsable,
            objection(toMoving: entry, to: new) == nil
        else { return nil }
        return Problem(
            .entrySplit, .agent, "\(name) leads to \(new), but its entry is at \(entry.address)",
            remedy: "run \(edit(entry.address)) --name \(name) --address \(new); to keep them "
                + "apart, run \(edit(entry.address)) --name none")
    }

    // MARK: Records

    private func notice(outside name: DomainName) -> Problem {
        let sets = zones.statics.sets(at: name)
        let entry = sets.flatMap(\.data).compactMap { IPAddress(octets: $0) }
            .compactMap { state.ownEntry(at: state.scoped($0, in: nil)) }.first { $0.name == name }
        let types = sets.map { "\($0.key.type)" }.joined(separator: ", ")
        let other = entry.map {
            "rename its entry with \(edit($0.address)) --name \(label(for: $0))"
        }
        return Problem(
            .recordOutsideZones, .agent,
            "your record \(name) \(types) is in none of the zones, so DNS does not answer with it",
            remedy: "\(other ?? "add its zone again"), or run pipamctl record remove "
                + name.shellWord)
    }

    /// The first label of an entry's name if that is free in its network's domain, else "NAME".
    private func label(for entry: OwnEntry) -> String {
        let label = String("\(entry.name ?? .root)".prefix { $0 != "." })
        let name = state.domain(of: entry.address).flatMap { HostLabel(label)?.name(in: $0) }
        return name.map(zones.leadsNowhere) == true ? label : "NAME"
    }

    private func isBroken(_ key: RecordSetKey, target: DomainName) -> Bool {
        guard key.type == .cname else { return zones.addresses(behind: target) == [] }
        // The targets of ACME challenges and of reverse names (RFC 2317) come and go.
        let isChallenge = key.owner.labels.first?.elementsEqual("_acme-challenge".utf8) == true
        return !isChallenge && !key.owner.isReverse && zones.leadsNowhere(target)
    }

    private func notice(_ link: RecordLink) -> Problem {
        Problem(
            .recordTargetMissing, .zone("\(zones.apex(of: link.key.owner) ?? .root)"),
            "your record \(link.key) leads to \(link.target), which has no address",
            remedy:
                "give it another target with pipamctl record set, or run pipamctl record remove "
                + "\(link.key.owner.shellWord) \(link.key.type) \(link.text)")
    }
}
