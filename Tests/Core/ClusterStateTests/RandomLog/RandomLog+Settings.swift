import ClusterState
import Inventory
import Records
import Testing
import Zones

// Settings, networks, backups, and what is owed to providers and IPAM servers.

extension RandomLog {
    func command(settings kind: EntryKind.Settings) throws -> Command.Body? {
        switch kind {
        case .configure:
            return .configure(
                try settings(), ConfigureConditions(isApproved: steps.isEmpty || !oneIn(4)))
        case .settle:
            if state.pendingSettings == nil {
                var poorer = state.fileSettings
                poorer.reverseNetworks = []
                poorer.naming.withdrawsStopped = true
                try submit(.configure(poorer))
            }
            return state.pendingSettings.map {
                .settleSettings(version: $0.version, isApproved: oneIn(3))
            }
        case .changeNetwork: return .changeNetwork(try networkChange())
        case .adopt:
            try submit(.adopt(.request))
            guard state.adoptionIndex != nil else { return nil }
            for command in state.adoptingCommands(as: UInt64(newNumber())) { try submit(command) }
            return nil
        case .stageBackup: return try restoringCommands().first
        case .restoreBackup:
            for command in try restoringCommands() { try submit(command) }
            return nil
        }
    }

    private func settings() throws -> ClusterSettings {
        var settings = RandomCommands.settings(&random)
        settings.naming.mappings[0].trustsAll = !oneIn(5)
        settings.graceSeconds = any(0, 600)
        settings.zones.catalog = oneIn(3) ? DomainName("catalog.invalid") : nil
        settings.providers["powerdns"] = oneIn(4) ? nil : ProviderSettings(address: any("a", "b"))
        settings.providers["powerdns"]?.getsAddedZones = true
        if oneIn(2) {
            var view = ProviderView(zones: [try StateUnderTest.name("example.com")])
            view.hasPrivateAddresses = oneIn(2)
            if oneIn(2) { view.filter = GuestFilter(onlyTags: ["trusted"]) }
            settings.providers["outside"] = ProviderSettings(address: "c", view: view)
        }
        if !oneIn(4) {
            settings.ipamServers["netbox"] = ProviderSettings(isAutomaticallyApproved: oneIn(2))
        }
        if oneIn(3) { settings.networks = [try network("10.0.5.0/24")] }
        return state.rules.compatibleSettings(settings)
    }

    private func network(_ prefix: String) throws -> Network {
        var network = Network(try #require(CIDR(prefix)))
        guard network.prefix.contains(address()) else { return network }
        network.gateways = oneIn(2) ? [address()] : []
        network.dhcpRanges = half(of: [try #require(AddressRange(text: "10.0.5.15-10.0.5.20"))])
        return network
    }

    private func networkChange() throws -> NetworkChange {
        let (name, prefix) = any(
            ("lan", "10.0.5.0/27"), ("dmz", "10.0.6.0/24"), ("v6", "fd00::/64"))
        let former = state.configuredSettings.addedNetworks.first { $0.name == name }
        guard former == nil || !oneIn(3) else { return NetworkChange(from: former, to: nil) }
        var network = try network(prefix)
        network.name = name
        let domain = try StateUnderTest.name(any("example.com", "dmz.example.com", "home.test"))
        let names: AddedNetwork.Names = any(
            .unspecified, .leftOut, .inDomain(domain), .inDomain(domain))
        return NetworkChange(from: former, to: AddedNetwork(network, names: names))
    }

    /// The commands that restore a backup of an earlier state, which this cluster would accept.
    private func restoringCommands() throws -> [Command.Body] {
        let usable = steps.map(\.state).filter { state.refusal(ofRestoring: $0) == nil }
        var backup = usable.first ?? state
        backup.trimForBackup()
        backup = try ReplicatedState(anySnapshot: backup.snapshot())
        backup.prepareRestore(into: StateUnderTest.cluster, keys: [:])
        return backup.restoringCommands(as: UInt64(newNumber()))
    }

    func command(publishing kind: EntryKind.Publishing) throws -> Command.Body? {
        let provider = pick(state.providers.keys.sorted()) ?? "powerdns"
        let zone = any("example.com.", "10.in-addr.arpa.", "home.test.")
        let keys = half(of: state.zones.contents.map(\.key).sorted())
        let guests = half(of: state.guests.keys.sorted())
        let planned = state.index - UInt64(number(0...2))
        switch kind {
        case .recordWrites:
            let done = state.providers[provider]?.pending.keys.sorted().filter { _ in !oneIn(8) }
            return .recordWrites(
                WriteReport(
                    provider: provider, zone: zone, plannedAtIndex: planned, done: done ?? [],
                    counted: number(0...9)))
        case .markPending: return .markPending(provider: provider, keys: keys)
        case .approve: return .approve(provider: any(provider, "netbox"), zone: zone)
        case .releaseZones: return .releaseBrake(.zones)
        case .releaseProvider: return .releaseBrake(.provider(any(provider, "netbox"), zone: zone))
        case .pause: return .pausePublishing(oneIn(2))
        case .keepMarks:
            let marks = keys.prefix(3).map { StoredMark($0, text: any("ours", "ours", "")) }
            return .keepMarks(provider: provider, marks)
        case .forgetProvider: return .forgetProvider(any("powerdns", "else", "outside"))
        case .markGuestsPending: return .markGuestsPending(server: "netbox", guests)
        case .recordGuests:
            return .recordGuests(
                IPAMWriteReport(
                    server: "netbox", plannedAtIndex: planned, done: guests, counted: number(0...9))
            )
        }
    }
}
