import ClusterState
import Control
import ControlServing
import HostNetwork
import Inventory
import Records
import Testing
import ZonePublishing
import Zones

@testable import AgentStatus
@testable import AgentTestSupport
@testable import Operations
@testable import StateStorage

/// pipam with everything switched on. It is a value, so a check can try things on a copy.
struct Installation {
    /// No other record has this TTL.
    static let keyTTL: UInt32 = 77

    var hosts: ListeningHosts
    var bridges = ListeningBridges()
    private var secrets = SecretStore()
    /// The settings file maps the home's network, as `pipamctl setup` does.
    let isFromSetup: Bool

    init(asks: Bool, isFromSetup: Bool) throws {
        self.isFromSetup = isFromSetup
        hosts = try ListeningHosts(asks: asks)
        try setUp()
    }

    var state: ReplicatedState { hosts.state }

    /// Replaces the cluster by a new one, which has only the settings file and does not run yet.
    mutating func setUp() throws {
        stop()
        let number = state.index
        hosts.state = ReplicatedState()
        secrets = SecretStore()
        secrets.add(try ClusterSecret.make(id: number))
        var settings = ClusterSettings()
        settings.naming.zones = [try #require(DomainName(Rack.domain))]
        settings.networks = [Network(try #require(CIDR("10.0.5.16/30")))]
        if isFromSetup {
            let domain = try #require(DomainName("home.example"))
            settings.reverseNetworks = [try #require(CIDR("192.168.1.0/24"))]
            settings.naming.mappings = [.init(domain: domain, networks: settings.reverseNetworks)]
            settings.naming.zones = (settings.naming.zones + [domain]).sorted()
        }
        try hosts.apply(.found(ClusterID(high: hosts.now.seconds, low: number)))
        try hosts.apply(.configure(settings))
        let all = [
            Host(name: "pve1", addresses: [.lan(2), .rack(Rack.host)]),
            Host(name: "pve2", addresses: [.lan(3)]),
        ]
        try hosts.apply(.reportHosts(all))
        for host in all {
            var bridge = HostLink(name: "vmbr0", kind: .bridge(hasVLANs: true))
            bridge.addresses = host.addresses.compactMap { InterfaceAddress($0, prefixLength: 24) }
            let links = [
                HostLink(name: "eno1", kind: .nic, master: "vmbr0"), bridge,
                HostLink(name: "vmbr1", kind: .bridge(hasVLANs: true)),
            ]
            try hosts.apply(
                .reportLinks(HostLinks(node: host.name, links: links, hasPendingChanges: false)))
        }
    }

    mutating func stop() {
        hosts.stop()
        bridges = ListeningBridges()
    }

    /// Runs operations of the control API as root.
    ///
    /// - Parameter users: who answers a probe.
    @discardableResult
    mutating func operate<Answer>(
        probing users: [IPAddress: [String]] = [:], _ body: (Subjects) async throws -> Answer
    ) async throws -> Answer {
        try hosts.apply(.advance)
        let (store, control) = await open(probing: users)
        let log = ImmediateLog(store, after: state.index)
        await store.attach(log)
        let keeper = AloneKeeper(stateStore: store, log: log)
        let author = ControlAuthor(user: .init(number: 0, name: "root"), request: "model")
        let result: Result<Answer, any Error>
        do {
            result = .success(
                try await ControlAuthor.$current.withValue(author) { try await body(control) })
        } catch {
            result = .failure(error)
        }
        hosts.state = await keeper.stateStore.close()
        return try result.get()
    }

    /// The control API on a copy of the state.
    func open(probing users: [IPAddress: [String]] = [:]) async -> (StateStore, control: Subjects) {
        let now = hosts.now.seconds
        let store = StateStore(
            node: NodeID(high: 1, low: 1), incarnation: state.index, elapsed: { .zero },
            publish: { _ in })
        await store.begin(with: state)
        let parts = PartStatus(startedSeconds: now)
        parts.updateSource { $0.lastSuccessSeconds = now }
        var control = Subjects(stateStore: store, parts: parts, host: "pve1") { now }
        control.signing = SigningServices(secrets: secrets)
        control.network.routers = { [.lan(1)] }
        control.network.askNeighbour = { address, _, _ in
            users[address]?.min().map { .answered(MACAddress($0)) } ?? .silent
        }
        return (store, control)
    }

    // MARK: The world

    mutating func see(_ sign: World.Sign) throws {
        switch sign {
        case .file(let vmid, let guest):
            try hosts.write(vmid, guest.kind == .container ? .lxc : .qemu, guest.settings)
        case .runs(let vmid, let isRunning): try hosts.run(vmid, isRunning)
        case .migrates(let vmid): try hosts.migrate(vmid)
        case .isGone(let vmid): try hosts.destroy(vmid)
        case .frames(let vmid, let nic, let frames): try hosts.send(frames, from: vmid, nic: nic)
        case .macvlan(let vmid, let address): try hosts.sendFromMacvlan(address, in: vmid)
        case .inside(let vmid, let nics): try hosts.look(into: vmid, nics)
        case .arp(let address, let mac):
            if hosts.isListening { try bridges.hear(address, from: mac, on: &hosts) }
        case .advertisement(let preferred):
            let prefixes = try preferred.sorted { $0.key < $1.key }.map {
                RouterAdvertisement.Prefix(
                    try #require(CIDR($0.key)), validSeconds: UInt32(World.validSeconds),
                    preferredSeconds: $0.value)
            }
            let router = try #require(IPAddress("fe80::1"))
            try hosts.advertise([
                RouterAdvertisement(router: router, isDefault: true, prefixes: prefixes)
            ])
        case .update: break
        }
    }

    /// A key replaces or deletes a record set. Returns whether that was accepted.
    mutating func update(
        _ owner: String, _ type: RecordType, to data: [UInt8]?, key: String = "router"
    ) -> Bool {
        guard hosts.isListening, let name = DomainName(owner), let zone = state.zones.apex(of: name)
        else { return false }
        let set = RecordSetKey(owner: name, type: type)
        let steps = [
            ZoneUpdate.Step(.deleteSet, set),
            data.map { .init(.add, set, ttlSeconds: Self.keyTTL, data: $0) },
        ]
        let update = ZoneUpdate(keyName: key, zone: zone, steps: steps.compactMap(\.self))
        return (try? hosts.apply(.keyed(.update(update)))) != nil
    }
}

extension StateStore {
    fileprivate func begin(with state: ReplicatedState) { self.state = state }

    /// Lets go of the log, which holds the store.
    fileprivate func close() -> ReplicatedState {
        log = nil
        return state
    }
}
