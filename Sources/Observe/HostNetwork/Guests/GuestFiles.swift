import Inventory
import ProxmoxGuests

/// Follows Proxmox's files: which guests there are, which are this host's, and how those are set
/// up.
///
/// While the files are missing, as for some seconds whenever pve-cluster restarts, everything stays
/// as it was last seen: an empty directory does not mean that there are no guests.
struct GuestFiles {
    struct LocalGuest: Hashable {
        let entry: GuestList.Entry
        let settings: [String: String]
        /// What Proxmox's IPAM gave its interfaces, by key.
        var assigned: [String: [InterfaceAddress]] = [:]
    }

    /// What has changed since the last poll.
    struct Changes: Hashable {
        /// Guests of this host that are new, changed or gone.
        var guests: Set<UInt32> = []
        /// Guests of other hosts that are new, changed or moved, if `poll` was asked for them.
        var remoteGuests: Set<UInt32> = []
        var haveLocationsChanged = false
        var haveZonesChanged = false
        /// The subnets of SDN changed, or the entries of its IPAM.
        var hasSDNChanged = false
    }

    /// The host's name among the nodes; `nil` before it could be read.
    private(set) var node: String?
    /// This host's guests, by VMID.
    private(set) var localGuests: [UInt32: LocalGuest] = [:]
    /// The guests of other hosts, by VMID; `nil` if the last poll was not asked for them.
    private(set) var remoteGuests: [UInt32: GuestList.Entry]?
    private(set) var locations = GuestLocations(nodes: [:], hasQuorum: false)
    private(set) var groups = GuestGroups()
    private var assigned = AssignedAddresses()
    private(set) var sdn = SDNFiles()
    /// Why the files could not be read at the last poll; `nil` if they could.
    private(set) var problem: String?
    /// The last poll could read the configuration of every guest of this host.
    private(set) var isComplete = false

    private var versions: FileVersions?
    /// The last list was older than `versions`.
    private var isListBehind = false
    /// Guests that are missing from the last list only. They count as gone if the next list lacks
    /// them too, since a list made while a file is moved may lack a guest.
    private var missingOnce: Set<UInt32> = []
    /// When Proxmox's IPAM was first seen without addresses that a guest still has here, by VMID.
    private var ipamReleaseTimes: [UInt32: ContinuousClock.Instant] = [:]
    /// Proxmox releases a guest's addresses just before it destroys the guest. They stay this long,
    /// so that such a guest ends with its addresses, as any other does.
    private static let releaseDelay = Duration.seconds(3)

    /// Reads what has changed. If nothing has and the cluster has a quorum, it reads only
    /// `.version`.
    ///
    /// - Parameter withOthers: follow the guests of other hosts too.
    mutating func poll(
        at files: HostFiles, withOthers: Bool = false, now: ContinuousClock.Instant = .now
    ) -> Changes {
        guard let new = files.clusterFile(".version").flatMap({ FileVersions($0) }) else {
            problem = "\(files.clusterRoot) is not mounted; see systemctl status pve-cluster"
            return Changes()
        }
        let isAsIs = problem == nil && withOthers == (remoteGuests != nil)
        // No counter changes when the cluster gets a quorum.
        let isStable =
            isComplete && !isListBehind && missingOnce.isEmpty && ipamReleaseTimes.isEmpty
            && locations.hasQuorum
        guard new != versions || !isStable || !isAsIs else { return Changes() }
        guard let members = files.clusterFile(".members").flatMap({ MemberList($0) }),
            let list = files.clusterFile(".vmlist").flatMap({ GuestList($0) })
        else {
            problem = "\(files.clusterRoot)/.vmlist cannot be read"
            return Changes()
        }
        let networks = files.clusterFile("sdn/.running-config") ?? []
        let addresses = AssignedAddresses.files.lazy.compactMap(files.clusterFile).first ?? []
        let groups = GuestGroups(users: files.clusterFile("user.cfg") ?? [], networks: networks)
        let cache = AssignedAddresses.cacheFiles.lazy.compactMap(files.clusterFile).first ?? []
        let assigned = AssignedAddresses(addresses, cache: cache)
        // A file that cannot be read counts as absent, unless pmxcfs itself is gone by now.
        guard files.clusterFile(".version") != nil else { return Changes() }
        problem = nil
        node = members.node
        // A host that belongs to a cluster and sees none has not reached the others yet.
        let hasQuorum = members.isQuorate ?? !files.belongsToCluster
        let wereMissingOnce = missingOnce
        var changes = Changes()
        let formerSDN = sdn
        sdn.read(networks: networks, addresses: addresses)
        changes.hasSDNChanged = sdn != formerSDN
        changes.haveLocationsChanged = updateLocations(of: list, hasQuorum: hasQuorum)
        // Counters that began anew cannot be compared with the former ones.
        let isRestarted = new.start != versions?.start
        changes.guests = updateLocalGuests(list, on: members.node, files, readsAll: isRestarted)
        changes.remoteGuests = updateRemoteGuests(
            withOthers ? list : nil, besides: members.node, reportsAll: isRestarted)
        changes.guests.formUnion(
            localGuests.keys.filter { groups.pools[$0] != self.groups.pools[$0] })
        changes.haveZonesChanged = groups.zones != self.groups.zones
        let hasNewAddresses = changes.haveZonesChanged || assigned != self.assigned
        self.groups = groups
        self.assigned = assigned
        let waiting = wereMissingOnce.union(ipamReleaseTimes.keys)
        let concerned = hasNewAddresses ? Set(localGuests.keys) : changes.guests.union(waiting)
        ipamReleaseTimes = ipamReleaseTimes.filter { localGuests[$0.key] != nil }
        // A guest that has left the list stays as it was, until it is back or gone.
        for vmid in concerned.subtracting(missingOnce)
        where updateAssigned(of: vmid, isEdited: changes.guests.contains(vmid), at: now) {
            changes.guests.insert(vmid)
        }
        versions = new
        isListBehind = list.isBehind(new)
        return changes
    }

    /// Reads a guest's configuration now, whatever the list says. Returns whether it has changed.
    mutating func readAgain(_ vmid: UInt32, at files: HostFiles) -> Bool {
        guard let known = localGuests[vmid], let text = files.configuration(of: vmid, known.entry),
            !text.isEmpty
        else { return false }
        let settings = GuestConfigurationFile.values(in: text)
        localGuests[vmid] = LocalGuest(
            entry: known.entry, settings: settings,
            assigned: assigned(of: settings, known.entry.kind))
        return settings != known.settings
    }

    /// Updates which node each guest is on, and returns whether that changed. A guest is dropped
    /// only when two lists in a row lack it while the cluster has a quorum.
    private mutating func updateLocations(of list: GuestList, hasQuorum: Bool) -> Bool {
        var nodes = list.entries.mapValues(\.node)
        let missing = Set(locations.nodes.keys.filter { nodes[$0] == nil })
        for vmid in missing where !hasQuorum || !missingOnce.contains(vmid) {
            nodes[vmid] = locations.nodes[vmid]
        }
        missingOnce = hasQuorum ? missing.subtracting(missingOnce) : []
        let new = GuestLocations(nodes: nodes, hasQuorum: hasQuorum)
        defer { locations = new }
        return new != locations
    }

    /// Stores the list entries of other hosts' guests, and returns the VMIDs to report.
    private mutating func updateRemoteGuests(
        _ list: GuestList?, besides node: String, reportsAll: Bool
    ) -> Set<UInt32> {
        let new = list?.entries.filter { $0.value.node != node }
        defer { remoteGuests = new }
        return Set((new ?? [:]).filter { reportsAll || remoteGuests?[$0.key] != $0.value }.keys)
    }

    /// Looks up a guest's addresses in Proxmox's IPAM. Returns whether they changed.
    private mutating func updateAssigned(
        of vmid: UInt32, isEdited: Bool, at now: ContinuousClock.Instant
    ) -> Bool {
        let releasedAt = ipamReleaseTimes.removeValue(forKey: vmid) ?? now
        guard let guest = localGuests[vmid] else { return false }
        let given = assigned(of: guest.settings, guest.entry.kind)
        guard given != guest.assigned else { return false }
        let onlyLoses = given.allSatisfy { Set($1).isSubset(of: guest.assigned[$0] ?? []) }
        if onlyLoses, !isEdited, now < releasedAt + Self.releaseDelay {
            ipamReleaseTimes[vmid] = releasedAt
            return false
        }
        localGuests[vmid]?.assigned = given
        return true
    }

    private func assigned(
        of settings: [String: String], _ kind: Guest.Kind
    ) -> [String: [InterfaceAddress]] {
        assigned.addresses(of: GuestConfiguration(settings, kind: kind)) {
            groups.zones[$0]
        }
    }

    /// Rereads the changed configurations of this host's guests. Returns the new, changed and
    /// departed VMIDs.
    private mutating func updateLocalGuests(
        _ list: GuestList, on node: String, _ files: HostFiles, readsAll: Bool
    ) -> Set<UInt32> {
        var changed: Set<UInt32> = []
        isComplete = true
        for (vmid, entry) in list.entries where entry.node == node {
            let known = localGuests[vmid]
            guard readsAll || known?.entry != entry else { continue }
            guard let text = files.configuration(of: vmid, entry) else {
                // It may have moved since the list was made; the next poll will show.
                isComplete = false
                continue
            }
            // An editor empties the file before it writes it anew, which changes the version again.
            guard !text.isEmpty else { continue }
            let read = LocalGuest(
                entry: entry, settings: GuestConfigurationFile.values(in: text),
                assigned: known?.assigned ?? [:])
            localGuests[vmid] = read
            if known?.settings != read.settings || known?.entry.kind != entry.kind {
                changed.insert(vmid)
            }
        }
        for vmid in localGuests.keys where locations.nodes[vmid] != node {
            localGuests[vmid] = nil
            changed.insert(vmid)
        }
        return changed
    }
}

extension GuestFiles {
    /// The report of a guest of another host; `nil` if the guest is gone. Its configuration is read
    /// for this and not kept.
    func remoteGuestFrame(_ vmid: UInt32, in files: HostFiles) -> HostFrame? {
        guard let entry = remoteGuests?[vmid], let text = files.configuration(of: vmid, entry),
            !text.isEmpty
        else { return nil }
        let settings = GuestConfigurationFile.values(in: text)
        return .remoteGuest(
            node: entry.node,
            HostGuest(
                vmid: vmid, kind: entry.kind, settings: settings, pool: groups.pools[vmid],
                isRunning: false, assigned: assigned(of: settings, entry.kind)))
    }
}
