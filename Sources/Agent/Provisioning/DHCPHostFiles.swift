import ClusterState
import GuardedFiles
import Inventory
package import Logging
import ServiceLifecycle
package import StateStorage
package import Threads

/// Writes reservations to files that this host's dnsmasq reads. Each host has its own file, so that
/// a change writes little.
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
    /// Sent when reservations may have changed.
    let changed: Signal
    /// Called with the problem after a failure, and with `nil` after a success.
    let report: @Sendable ((any Error)?) -> Void
    let logger: Logger

    /// Writes nothing before `run`.
    package init(
        hostsDirectory: String, optionsDirectory: String?, stateStore: StateStore, changed: Signal,
        report: @escaping @Sendable ((any Error)?) -> Void, logger: Logger
    ) {
        self.hostsDirectory = hostsDirectory
        self.optionsDirectory = optionsDirectory
        self.stateStore = stateStore
        self.changed = changed
        self.report = report
        self.logger = logger
    }

    package func run() async throws {
        await cancelWhenGracefulShutdown {
            var schedule: DHCPHostSchedule?
            while !Task.isCancelled {
                let hasOptions = optionsDirectory != nil
                let lines = await stateStore.read { state in
                    state.reservations.compactMap { DHCPHostLines($0, hasOptions: hasOptions) }
                }
                var pause = Self.retryInterval
                do throws(OperationError) {
                    if let optionsDirectory { try writeOptions(lines, in: optionsDirectory) }
                    let due = try writeHosts(lines, &schedule)
                    pause = due.map { .seconds($0) } ?? Self.restInterval
                    report(nil)
                } catch {
                    // The files may have changed partly, so they are read again.
                    schedule = nil
                    report(error)
                }
                await changed.wait(until: .now + pause)
            }
        }
    }

    /// Options are written before the hosts, so that no host boots without them.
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

    /// Returns in how many seconds there is more to do; `nil` if nothing is due.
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

    /// dnsmasq ignores names that begin with a dot, so the complete file is renamed.
    private func write(
        _ text: String, as name: String, in directory: GuardedDirectory
    ) throws(OperationError) {
        let file = Self.prefix + name
        try directory.replace("." + file, with: Array(text.utf8), mode: 0o644)
        try directory.rename("." + file, to: file)
    }
}

/// The lines for dnsmasq about one host.
struct DHCPHostLines: Equatable, Sendable {
    /// The hardware address without colons, which is part of the file's name and of the tag.
    let name: String
    /// A line as after `dhcp-host=`.
    let host: String
    /// Lines as after `dhcp-option=`; empty if the host boots from its own disk.
    let options: String

    /// `nil` for a reservation without a hardware address or with an IPv6 address.
    ///
    /// - `hasOptions`: there is a directory for options. Only a host that has some gets a tag:
    ///   dnsmasq 2.90 exits when it is reloaded while a host with a tag has a lease.
    init?(_ reservation: Reservation, hasOptions: Bool) {
        guard let mac = reservation.key.mac, reservation.address.bitWidth == 32 else { return nil }
        name = "\(mac)".filter { $0 != ":" }
        let tag = "pipam-\(name)"
        let label = reservation.option("hostname")?.split(separator: ".").first
            .flatMap { HostLabel(String($0)) }
        // dnsmasq reads some words as keywords, and a number as a lease time.
        let host = label.flatMap { Self.isName($0.text) ? "," + $0.text : nil } ?? ""
        var options = ""
        if let file = reservation.option("filename"), Self.isPlain(file) {
            options += "tag:\(tag),option:bootfile-name,\(file)\n"
        }
        if let server = reservation.option("nextServer"), Self.isPlain(server) {
            let option = IPv4Address(server) == nil ? "tftp-server" : "server-ip-address"
            options += "tag:\(tag),option:\(option),\(server)\n"
        }
        self.options = hasOptions ? options : ""
        let set = self.options.isEmpty ? "" : "set:\(tag),"
        self.host = "\(mac),\(set)\(reservation.address)\(host)\n"
    }

    private static func isName(_ text: String) -> Bool {
        guard let first = text.utf8.first else { return false }
        return !first.isDigit && text != "ignore" && text != "infinite"
    }

    /// A comma or line feed would end the value.
    private static func isPlain(_ text: String) -> Bool {
        (1...255).contains(text.utf8.count)
            && text.utf8.allSatisfy { octet in
                octet.isLetterOrDigit || "-._/+:@~=".utf8.contains(octet)
            }
    }
}
