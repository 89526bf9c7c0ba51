import Bridging
import AgentStatus
import ConfigurationFiles
import Inventory
import Logging
import StateStorage

@testable import AgentTestSupport
@testable import GuestObservation
@testable import HostNetwork

/// A host as its observer and its agent see it, with recorded events of links and files as Proxmox
/// writes them. All hosts share one state.
struct MovingHost: ~Copyable {
    let name: String
    private let directory: TemporaryDirectory
    let view = HostView()
    private let watch: HostWatch
    private var progress = HostWatch.LoopState()
    private var model = HostModel()
    private var events: ArraySlice<String>
    private var version = 0

    /// The output of `ip monitor link` for a virtual machine that was started and stopped,
    /// shortened. An interface that leaves its bridge looks there like one that is removed.
    static let started = [
        "tap105i0: <BROADCAST,MULTICAST> qdisc noop state DOWN",
        "tap105i0: <NO-CARRIER,BROADCAST,MULTICAST,PROMISC,UP> qdisc fq_codel state DOWN",
        "tap105i0: <NO-CARRIER,BROADCAST,MULTICAST,PROMISC,UP> qdisc fq_codel master vmbr0",
        "tap105i0: <NO-CARRIER,BROADCAST,MULTICAST,PROMISC,UP> master vmbr0 state DOWN",
    ]
    static let stopped = [
        "Deleted tap105i0: <NO-CARRIER,BROADCAST,MULTICAST,PROMISC,UP> master vmbr0 state DOWN",
        "tap105i0: <NO-CARRIER,BROADCAST,MULTICAST,PROMISC,UP> qdisc fq_codel state DOWN",
        "tap105i0: <BROADCAST,MULTICAST,PROMISC> qdisc fq_codel state DOWN",
        "Deleted tap105i0: <BROADCAST,MULTICAST,PROMISC> qdisc noop state DOWN",
    ]

    /// - Parameter events: the events that are still to come.
    init(
        _ name: String, _ stateStore: StateStore, cluster: ClusterID, events: [String],
        hasAPI: Bool = false
    ) throws {
        directory = try Self.makeDirectory()
        self.name = name
        self.events = events[...]
        var configuration = Configuration()
        if hasAPI { configuration.proxmox.urls = ["https://192.0.2.1:8006"] }
        let proposer = GuestProposer(
            GuestMerge(configuration, site: .lone), stateStore: stateStore)
        watch = HostWatch(
            view: view, configuration: configuration, proposer: proposer, stateStore: stateStore,
            parts: PartStatus(startedSeconds: 0), logger: Logger(label: "test"))
        view.apply(.frames([.begin(node: name), .complete]))
    }

    private static func makeDirectory() throws -> TemporaryDirectory {
        let directory = try TemporaryDirectory()
        for folder in ["etc", "etc/pve", "etc/pve/nodes"] { try directory.makeDirectory(folder) }
        for node in ["pve1", "pve2"] {
            try directory.makeDirectory("etc/pve/nodes/\(node)")
            try directory.makeDirectory("etc/pve/nodes/\(node)/qemu-server")
        }
        return directory
    }

    // MARK: Events

    /// Applies the next event; returns `false` if there is none.
    mutating func applyEvent() async throws -> Bool {
        guard let event = events.popFirst() else { return false }
        let hasMaster = event.contains("master vmbr0")
        // The first "Deleted" of a port says that it left the bridge.
        try await have(tap: event.hasPrefix("Deleted") && !hasMaster ? nil : hasMaster)
        return true
    }

    /// Puts the guest's interface on its bridge or on none; `nil` removes the interface.
    mutating func have(tap isOnBridge: Bool?) async throws {
        var links = [
            Link(index: 1, name: "vmbr0", kind: .bridge(isFiltering: false, defaultVLAN: 1)),
            Link(index: 2, name: "eno1", master: 1),
        ]
        if let isOnBridge {
            links.append(
                Link(index: 3, name: "tap105i0", kind: .tap, master: isOnBridge ? 1 : 0))
        }
        _ = model.apply(LinkTable(links, vlans: [:]))
        try await sendReport()
    }

    /// Changes this host's copy of /etc/pve: the guest is on this node; `nil`: on none.
    mutating func read(owner: String?) async throws {
        version += 1
        let members = #"{"nodename": "\#(name)", "cluster": {"quorate": 1}}"#
        let ids = owner.map {
            #", "ids": {"105": {"node": "\#($0)", "type": "qemu", "version": \#(version)}}"#
        }
        try directory.write(Array(members.utf8), to: "etc/pve/.members")
        try directory.write(
            Array("{\"version\": \(version)\(ids ?? "")}".utf8), to: "etc/pve/.vmlist")
        if let owner {
            let text = "name: web\nnet0: virtio=BC:24:11:00:00:69,bridge=vmbr0\n"
            try directory.write(
                Array(text.utf8), to: "etc/pve/nodes/\(owner)/qemu-server/105.conf")
        }
        try directory.write(
            Array(#"{"starttime": 1, "vmlist": \#(version)}"#.utf8), to: "etc/pve/.version")
        _ = model.files.poll(at: HostFiles(root: directory.path))
        try await sendReport()
    }

    /// Passes the observer's report to the agent, which acts on it.
    private mutating func sendReport() async throws {
        _ = model.runStates.record(
            105, hasProcesses: false, hasInterfaces: model.hasInterfaces(105), at: .now)
        view.apply(
            .frames([
                model.guest(105).map(HostFrame.guest) ?? .departed(vmid: 105),
                .locations(model.files.locations),
            ]))
        _ = await watch.reportChanges(&progress)
    }

    /// Lets the agent go on without an observer, whose last report was long ago.
    mutating func loseObserver() async {
        view.withValues { $0.apply(.frames([]), at: .now - HostView.Values.timeout) }
        view.apply(.ended(reason: "it does not run"))
        _ = await watch.reportChanges(&progress)
    }

    /// Lets the agent review its guests, as after half a minute without changes.
    mutating func review() async {
        progress.nextLocationCheck = .now
        _ = await watch.reportChanges(&progress)
    }
}
