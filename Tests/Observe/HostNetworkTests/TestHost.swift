import Foundation
import HostNetwork
import Synchronization
import TestServers
import Testing

/// A host in a network namespace of its own, with containers that are namespaces of their own,
/// files like Proxmox's, and an observer that runs there.
final class TestHost {
    private let root: String
    private let home: Child
    private var containers: [UInt32: Child] = [:]
    private var observer: Child?
    private var version = 0
    /// The node of each guest.
    private var guests: [UInt32: String] = [:]

    /// Throws where no namespace can be made.
    init() throws {
        root =
            FileManager.default.temporaryDirectory
            .appendingPathComponent("pipam-\(UUID().uuidString.prefix(8))").path
        home = try Child.namespace([])
        try write(
            "etc/pve/.members",
            #"{"nodename": "pve1", "version": 1, "cluster": {"name": "lab", "quorate": 1}}"#)
        try list()
    }

    /// Ends the programs that it started, and no others.
    func end() {
        for child in [observer, home].compactMap(\.self) + containers.values { child.end() }
        try? FileManager.default.removeItem(atPath: root)
    }

    // MARK: Programs

    /// Runs a command inside a container, or on the host.
    func run(_ command: String, in vmid: UInt32? = nil) throws {
        let place = vmid.flatMap { containers[$0] } ?? home
        let words = command.split(separator: " ").map(String.init)
        let status = try Child(["nsenter", "-t", "\(place.id)", "-n"] + words).wait()
        try #require(status == 0, "\(command)")
    }

    /// Starts the observer, and listens to it.
    func observe() throws -> Listener {
        let program = Programs.observer.path
        observer = try Child([
            "nsenter", "-t", "\(home.id)", "-n", "sh", "-c",
            #""$0" "$@" & read end; kill -9 $!"#, program, "--socket", socket, "--root", root,
        ])
        return try Listener(path: socket)
    }

    /// Where the observer listens.
    var socket: String { "\(root)/socket" }

    /// Ends the observer as a crash would.
    func kill() throws { try #require(observer).end() }

    // MARK: Guests

    /// Starts a container with one interface; `isPrivileged`: its root user is that of the host.
    func start(_ vmid: UInt32, mac: String, isPrivileged: Bool = true) throws {
        let options = isPrivileged ? [] : ["--user", "--map-root-user"]
        let child = try Child.namespace(options)
        containers[vmid] = child
        try run(
            "ip link add veth\(vmid)i0 type veth peer name eth0 address \(mac) netns "
                + "\(child.id)")
        try run("ip link set veth\(vmid)i0 up")
    }

    func stop(_ vmid: UInt32) throws {
        // Proxmox does the same; the kernel removes the link some time after the namespace.
        try run("ip link delete veth\(vmid)i0")
        try #require(containers[vmid]).end()
        containers[vmid] = nil
    }

    /// Gives a guest a configuration, on this host or another one, or takes it away.
    func configure(_ vmid: UInt32, _ text: String?, on node: String = "pve1") throws {
        guests[vmid] = text == nil ? nil : node
        if let text { try write("etc/pve/nodes/\(node)/lxc/\(vmid).conf", text) }
        try list()
    }

    private func list() throws {
        version += 1
        let ids = guests.map { vmid, node in
            #""\#(vmid)": {"node": "\#(node)", "type": "lxc", "version": \#(version)}"#
        }.joined(separator: ",")
        let listed = guests.isEmpty ? "" : ", \"ids\": {\(ids)}"
        try write("etc/pve/.vmlist", #"{"version": \#(version)\#(listed)}"#)
        try write("etc/pve/.version", #"{"starttime": 1, "clinfo": 1, "vmlist": \#(version)}"#)
    }

    private func write(_ path: String, _ text: String) throws {
        let url = URL(fileURLWithPath: "\(root)/\(path)")
        try FileManager.default.createDirectory(
            at: url.deletingLastPathComponent(), withIntermediateDirectories: true)
        try Data(text.utf8).write(to: url, options: .atomic)
    }
}

/// What the observer reports, as it comes in.
final class Listener: Sendable {
    private final class State: Sendable {
        let picture = Mutex(ObservedHost())
        /// Yields when something was reported; `nil` while nobody waits.
        let bell = Mutex<AsyncStream<Void>.Continuation?>(nil)

        func apply(_ event: ObserverConnection.Event) {
            picture.withLock { picture in
                switch event {
                case .frames(let frames): for frame in frames { _ = picture.apply(frame) }
                case .ended: picture = ObservedHost()
                }
            }
            _ = bell.withLock { $0?.yield() }
        }
    }

    private let state = State()
    private let connection: ObserverConnection

    init(path: String) throws {
        connection = try ObserverConnection(path: path) { [state] in state.apply($0) }
    }

    /// Waits until what was reported is as wanted, and returns it.
    func wait(for isWanted: (ObservedHost) -> Bool) async throws -> ObservedHost {
        let (rings, bell) = AsyncStream.makeStream(
            of: Void.self, bufferingPolicy: .bufferingNewest(1))
        state.bell.withLock { $0 = bell }
        bell.yield()
        for await _ in rings {
            let current = state.picture.withLock { $0 }
            if current.isComplete, isWanted(current) { return current }
        }
        throw CancellationError()
    }
}
