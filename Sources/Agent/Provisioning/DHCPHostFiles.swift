import ClusterState
import GuardedFiles
import ServiceLifecycle
package import StateStorage
package import Threads

/// Writes reservations to files that this host's dnsmasq reads. Each address has its own file, so
/// that a change writes little.
package struct DHCPHostFiles: Service {
    /// Files without this prefix belong to somebody else, and are left alone.
    private static let prefix = "pipam-"
    private static let maximumFiles = 1_000_000
    private static let maximumOctets = 4_096
    private static let retryInterval = Duration.seconds(10)
    /// The pause when nothing is due; a change ends it.
    private static let restInterval = Duration.seconds(3_600)

    /// The directory of dnsmasq's `dhcp-hostsdir`.
    let hostsDirectory: String
    /// The directory of dnsmasq's `dhcp-optsdir`; `nil` if no host boots over the network.
    let optionsDirectory: String?
    let stateStore: StateStore
    /// Opens when the state is loaded. Before that, every file would be removed.
    let loading: Latch
    /// Sent when reservations may have changed.
    let changed: Signal
    /// Called with the problem after a failure, and with `nil` after a success.
    let report: @Sendable ((any Error)?) -> Void

    /// Creates the service. No file is written before `run`.
    package init(
        hostsDirectory: String, optionsDirectory: String?, stateStore: StateStore, loading: Latch,
        changed: Signal, report: @escaping @Sendable ((any Error)?) -> Void
    ) {
        self.hostsDirectory = hostsDirectory
        self.optionsDirectory = optionsDirectory
        self.stateStore = stateStore
        self.loading = loading
        self.changed = changed
        self.report = report
    }

    package func run() async throws {
        await cancelWhenGracefulShutdown {
            guard await loading.wait() else { return }
            var schedule: DHCPHostSchedule?
            var servers = BootServers()
            // A failure to read is reported below, when the files are read again.
            var names = Set(((try? read(open(hostsDirectory))) ?? [:]).keys)
            while !Task.isCancelled {
                let hasOptions = optionsDirectory != nil
                let reservations = await stateStore.read { Array($0.reservations) }
                if hasOptions { await servers.resolve(for: reservations, in: stateStore) }
                let lines = DHCPHostLines.all(
                    for: reservations, hasOptions: hasOptions, servers: servers.addresses,
                    former: names)
                names = Set(lines.map(\.name))
                var pause = Self.retryInterval
                do throws(OperationError) {
                    if let optionsDirectory { try writeOptions(lines, in: optionsDirectory) }
                    let due = try writeHosts(lines, &schedule)
                    pause = due.map { .seconds($0) } ?? Self.restInterval
                    pause = min(pause, servers.nextCheck ?? pause)
                    report(servers.problem)
                } catch {
                    // The files may have changed partly, so they are read again.
                    schedule = nil
                    report(error)
                }
                await changed.wait(until: .now + pause)
            }
        }
    }

    /// Syncs the files of DHCP boot options. Call it before `writeHosts`, so that no host boots
    /// without its options.
    private func writeOptions(
        _ lines: [DHCPHostLines], in path: String
    ) throws(OperationError) {
        let directory = try open(path)
        let present = try read(directory)
        let wanted = Self.texts(lines.filter { !$0.options.isEmpty }, \.options)
        for name in present.keys.sorted() where wanted[name] == nil {
            try directory.remove(Self.prefix + name)
        }
        for (name, text) in wanted where present[name] != text {
            try write(text, as: name, in: directory)
        }
    }

    /// Writes and removes the `dhcp-host` files that are due. Returns in how many seconds there is
    /// more to do; `nil` if nothing is due.
    private func writeHosts(
        _ lines: [DHCPHostLines], _ schedule: inout DHCPHostSchedule?
    ) throws(OperationError) -> UInt64? {
        let directory = try open(hostsDirectory)
        var next: DHCPHostSchedule
        if let schedule { next = schedule } else { next = .init(present: try read(directory)) }
        let now = WallClock.nowSeconds()
        let step = next.next(wanted: Self.texts(lines, \.host), nowSeconds: now)
        for name in step.removed { try directory.remove(Self.prefix + name) }
        for (name, text) in step.written.sorted(by: { $0.key < $1.key }) {
            try write(text, as: name, in: directory)
        }
        schedule = next
        return step.dueSeconds.map { $0 > now ? $0 - now : 1 }
    }

    private static func texts(
        _ lines: [DHCPHostLines], _ text: (DHCPHostLines) -> String
    ) -> [String: String] {
        Dictionary(lines.map { ($0.name, text($0)) }, uniquingKeysWith: { $1 })
    }

    private func open(_ path: String) throws(OperationError) -> GuardedDirectory {
        guard let directory = try GuardedDirectory(path: path) else {
            throw .refused(
                reason: "there is no directory \(path)",
                remedy: "make it, for the agent to write and for dnsmasq to read")
        }
        return directory
    }

    private func read(_ directory: GuardedDirectory) throws(OperationError) -> [String: String] {
        var texts: [String: String] = [:]
        for file in try directory.names(maximum: Self.maximumFiles)
        where file.hasPrefix(Self.prefix) {
            let content = try directory.read(file, maximumOctets: Self.maximumOctets)
            texts[String(file.dropFirst(Self.prefix.count))] =
                String(decoding: content?.octets ?? [], as: UTF8.self)
        }
        return texts
    }

    /// Writes a file atomically: first under a name with a leading dot, which dnsmasq ignores.
    private func write(
        _ text: String, as name: String, in directory: GuardedDirectory
    ) throws(OperationError) {
        let file = Self.prefix + name
        try directory.replace("." + file, with: Array(text.utf8), mode: 0o644)
        try directory.rename("." + file, to: file)
    }
}
