package import Inventory
import Records
import Zones

extension ReplicatedState {
    /// The settings of the file that are in force.
    package var fileSettings: ClusterSettings { configuredSettings.filePart }

    /// The settings of the file that wait for approval, else those in force.
    package var latestFileSettings: ClusterSettings { latestSettings.filePart }

    /// As `configuredSettings`, but those that wait for approval, if any do.
    package var latestSettings: ClusterSettings { pendingSettings?.settings ?? configuredSettings }

    /// Replaces the settings of the file, or keeps them pending if published names would go.
    mutating func configure(_ file: ClusterSettings, _ conditions: ConfigureConditions)
        -> CommandResult
    {
        let latest = pendingSettings?.version ?? settingsVersion
        if let base = conditions.base, base != latest {
            return (.refused(.settingsConflict(version: latest)), [])
        }
        awaitedProviders.subtract(file.providerNames)
        var new = file
        new.addedNetworks = latestSettings.addedNetworks
        new.naming.sites = latestSettings.naming.sites.filter { $0.key != sites.home }
        // A run without an agent approves its file unseen, so the brake still applies.
        return replaceSettings(by: new, mayWait: !conditions.isApproved)
    }

    /// Adds, changes or removes networks, or keeps the changes pending if published names would go.
    /// Changes that remove no name do not wait for other settings that do.
    mutating func apply(_ changes: [NetworkChange], undoing revision: Revision? = nil)
        -> CommandResult
    {
        if let refusal = changes.compactMap(refusal).first { return (.refused(refusal), []) }
        let pending = pendingSettings
        let given = configuredSettings
        let result = replaceSettings(
            by: changes.reduce(given) { $0.applying($1) }, mayWait: revision == nil,
            as: revision == nil ? .unreviewed : .approved, undoing: revision)
        guard let pending, result.outcome.refusal == nil else { return result }
        let isHeld = pendingSettings != nil
        let rebased = changes.map {
            rules.replay.rebasesNetworkChanges
                ? $0.rebased(onto: pending.settings, from: given) : $0
        }
        let rest = replaceSettings(by: rebased.reduce(pending.settings) { $0.applying($1) })
        return (isHeld ? rest.outcome : result.outcome, result.changes + rest.changes)
    }

    /// Takes the change of a network out of the settings that wait for approval.
    mutating func withdrawPending(by reversal: NetworkChange) -> CommandResult {
        if let rest = pendingSettings?.settings.applying(reversal), rest != configuredSettings {
            return replaceSettings(by: rest)
        }
        pendingSettings = nil
        return (.done, [])
    }

    func refusal(of change: NetworkChange) -> Refusal? {
        let added = configuredSettings.addedNetworks
        guard configuredSettings.addedNetwork(changedBy: change) == change.former
        else { return .networkChanged(name: change.name) }
        guard let new = change.new else { return nil }
        if let other = added.first(where: { $0 != change.former && new.clashes(with: $0.network) })
        {
            return .networkChanged(name: other.name)
        }
        let isFull = change.former == nil && added.count >= Network.limit
        return isFull ? .tooMany(.networks) : nil
    }

    /// Puts new settings in force or, with `mayWait`, holds them for approval if they would remove
    /// published names.
    ///
    /// - Parameter new: as `configuredSettings`.
    mutating func replaceSettings(
        by new: ClusterSettings, mayWait: Bool = true, as change: SettingsChange = .unreviewed,
        undoing revision: Revision? = nil
    ) -> CommandResult {
        let resolved: ZoneSettings
        do {
            resolved = try new.withAddedNetworksMerged.resolvedZones(by: rules)
        } catch {
            return (.refused(.settingsUnusable(error)), [])
        }
        let reach = SettingsReach(of: new.withAddedNetworksMerged, in: self)
        let losses = mayWait ? lostNames(under: new.withAddedNetworksMerged, resolved, reach) : [:]
        lastSettingsVersion += 1
        guard losses.isEmpty else {
            let pending = PendingSettings(
                version: lastSettingsVersion, settings: new, sinceSeconds: clockSeconds,
                losing: losses)
            pendingSettings = pending
            return (
                .settings(version: pending.version, heldNames: UInt64(pending.count)), []
            )
        }
        pendingSettings = nil
        return activateSettings(
            new, resolved, reach, version: lastSettingsVersion, as: change, undoing: revision)
    }

    /// Puts the pending settings in force, or drops them.
    mutating func resolvePendingSettings(version: UInt64, isApproved: Bool) -> CommandResult {
        guard let pending = pendingSettings, pending.version == version else {
            return (.refused(.nothingPending(version: version)), [])
        }
        pendingSettings = nil
        guard isApproved else { return (.done, []) }
        do {
            let joined = pending.settings.withAddedNetworksMerged
            return activateSettings(
                pending.settings, try joined.resolvedZones(by: rules),
                SettingsReach(of: joined, in: self), version: version, as: .approved)
        } catch {
            return (.refused(.settingsUnusable(error)), [])
        }
    }

    /// Puts settings in force, and updates the entries, claims, zones and pending writes to match.
    private mutating func activateSettings(
        _ new: ClusterSettings, _ resolved: ZoneSettings, _ reach: SettingsReach, version: UInt64,
        as change: SettingsChange, undoing revision: Revision? = nil
    ) -> CommandResult {
        let former = settings.providers
        let formerServers = settings.ipamServers
        let formerPTRs = translatedPTRKeys(affectedBy: new.withAddedNetworksMerged.providers)
        requireApprovalOfAddedZones(under: new)
        markLeavingZones(under: new, resolved)
        let formerNetworks = settings.networks + sdn.networks
        let renamings = EditPlan(
            following: new.withAddedNetworksMerged, at: reach.entries, undoing: revision, self
        ).steps
        applySideEffects(renamings, by: nil)
        updateHostDomain(under: new.withAddedNetworksMerged)
        configuredSettings = new
        moveClaims(since: formerNetworks)
        sites.followNetworks(from: formerNetworks, to: settings.networks + sdn.networks)
        settingsVersion = version
        syncIPAMLedgers()
        // The settings decide which guests IPAM servers show, and with which names.
        markPendingForIPAM(
            settings.ipamServers == formerServers ? reach.guests : Array(guests.keys))
        let changes = rederive(resolved, reach, after: change)
        markViewsPending(since: former)
        markFormerPTRsPending(formerPTRs)
        for name in settings.providers.keys.sorted() { pruneLeavingZones(at: name) }
        return (.settings(version: version, heldNames: 0), changes)
    }

    /// Derives every guest and zone again.
    mutating func rederive() -> [ZoneChange] {
        rederive(resolvedSettings, SettingsReach(allOf: self))
    }

    /// Updates the zones after the hosts have changed.
    mutating func rederiveForHosts() -> [ZoneChange] {
        rederive(resolvedSettings, SettingsReach(of: settings, in: self))
    }

    private mutating func rederive(
        _ resolved: ZoneSettings, _ reach: SettingsReach, after change: SettingsChange? = nil
    ) -> [ZoneChange] {
        for id in reach.guests {
            deriveClaims(id)
        }
        doubtHostNames()
        updateSubstituteNames()
        updateHostAddresses()
        processChangedAddresses()
        reassignStaticsToZones(under: resolved)
        let before = zones.zones
        let changes = zones.configure(
            resolved, hosts: hostNames(under: settings),
            after: change, deriving: reach.extent, atSeconds: clockSeconds)
        markPending(changes, since: before)
        return changes
    }
}

// MARK: - The hosts' domain

extension ReplicatedState {
    /// The domain to propose where none is given: that of guests in the hosts' zone, else another
    /// one of guests, else that zone.
    package var mainDomain: DomainName? {
        let hostsDomain = hostDomain(under: settings)
        let mapped = settings.naming.mappings.map(\.domain)
        return mapped.first { $0 == hostsDomain } ?? mapped.first {
            $0.isAtOrBelow(hostsDomain ?? .root)
        }
            ?? mapped.first ?? hostsDomain
    }

    /// The hosts with their names in our zones.
    func hostNames(under new: ClusterSettings) -> [ZoneSettings.NameServer] {
        hosts.compactMap { host in
            hostName(of: host, under: new).map {
                .init(name: $0, addresses: host.addresses, isAnswering: host.isNameServer)
            }
        }
    }

    /// A host's name in the domain that its first mapped address belongs to, else in `hostDomain`.
    func hostName(of host: Host, under new: ClusterSettings) -> DomainName? {
        let mapped = host.addresses.lazy.compactMap { address in
            new.naming.mapping(for: ScopedAddress(address))?.domain
        }
        return (mapped.first ?? hostDomain(under: new)).flatMap { host.label?.name(in: $0) }
    }

    /// The domain for hosts outside mapped networks under new settings. It stays the same while a
    /// zone holds it; otherwise it becomes its networks' new domain, or the file's first zone.
    private func hostDomain(under new: ClusterSettings) -> DomainName? {
        guard rules.replay.keepsHostDomain else { return new.naming.zones.first }
        if let hostDomain, new.naming.zone(of: hostDomain) != nil { return hostDomain }
        let networks = settings.naming.mappings.filter { $0.domain == hostDomain }.flatMap(
            \.networks)
        let successor = new.naming.mappings.first { $0.networks.contains(where: networks.contains) }
        return successor?.domain ?? new.firstZone ?? new.naming.zones.first
    }

    /// Updates `hostDomain`. Called before new settings take effect, and when the level has risen.
    mutating func updateHostDomain(under new: ClusterSettings) {
        guard rules.replay.keepsHostDomain else { return }
        hostDomain = hostDomain ?? settings.naming.zones.first
        hostDomain = hostDomain(under: new)
    }
}

// MARK: - Settings that wait

extension ReplicatedState {
    /// The names that guests and entries with these names would get by the settings that wait for
    /// approval. A name is missing if none of them has it, or if its holder would get no other.
    package func pendingRenames(of names: Set<DomainName>) -> [DomainName: DomainName] {
        guard let new = pendingSettings?.settings.withAddedNetworksMerged else { return [:] }
        var renames: [DomainName: DomainName] = [:]
        let renaming = EditPlan(following: new, at: SettingsReach(of: new, in: self).entries, self)
        for (next, key) in renaming.renamedFrom where names.contains(key.owner) {
            renames[key.owner] = next.owner
        }
        for (id, entry) in guests where entry.nameStamps.keys.contains(where: names.contains) {
            let next = entry.publication(under: new.naming, rules).claims.map(\.name)
            // Another guest may claim the name too, and does not have it.
            for name in entry.nameStamps.keys
            where names.contains(name) && zones.occupants(of: name).contains(id) {
                renames[name] =
                    next.first { $0.labels.first == name.labels.first } ?? next.first
            }
        }
        return renames
    }

    /// The guest's name and address behind a reverse name, if the settings that await approval
    /// would keep the name but remove that address from it; otherwise `nil`.
    package func lostAddress(of reverseName: DomainName) -> (name: DomainName, address: IPAddress)?
    {
        guard let naming = pendingSettings?.settings.withAddedNetworksMerged.naming,
            let address = zones.address(ofPointer: reverseName),
            let entry = zones.occupants(of: reverseName).first.flatMap({ guests[$0] }),
            let name = entry.publication(under: settings.naming, rules).claims
                .first(where: { $0.address?.address == address })?.name
        else { return nil }
        let next = entry.publication(under: naming, rules).claims.filter { $0.name == name }
        let isLost = !next.isEmpty && !next.contains { $0.address?.address == address }
        return isLost ? (name, address) : nil
    }
}

extension PendingSettings {
    fileprivate init(
        version: UInt64, settings: ClusterSettings, sinceSeconds: UInt64,
        losing losses: [DomainName: [DomainName]]
    ) {
        self.init(
            version: version, settings: settings, sinceSeconds: sinceSeconds,
            losses: losses.sorted { $0.key < $1.key }.prefix(Self.zoneLimit).map { apex, names in
                Loss(apex: apex, count: names.count, names: Array(names.prefix(Self.nameLimit)))
            },
            count: losses.values.reduce(0) { $0 + $1.count })
    }
}
