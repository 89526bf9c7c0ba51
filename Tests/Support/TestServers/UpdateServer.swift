import Foundation

/// A foreign name server, primary of zones that we may transfer and update. It ends, and its files
/// are removed, together with this object.
package final class UpdateServer: Sendable {
    /// Which name server it is.
    package typealias Kind = NameServerProcess.Kind

    /// What differs from test to test.
    package struct Options: Sendable {
        /// Whether our key may transfer zones.
        package var transfers = true
        /// Whether our key may update zones.
        package var updates = true
        /// A name that our key may not update at BIND.
        package var guarded: String?
        /// Whether the server signs the zones; BIND keeps the signed zone apart from the updated
        /// one.
        package var isSigned = false
        /// Whether BIND is a secondary whose primary is gone.
        package var isSecondary = false
        /// Whether it answers IXFR with the changes alone.
        package var sendsChanges = true
        /// Further lines for the forward zone.
        package var extra = ""
        /// A zone whose file cannot be read.
        package var unreadable: String?

        /// The defaults are those of most servers.
        package init(
            transfers: Bool = true, updates: Bool = true, guarded: String? = nil,
            isSigned: Bool = false, isSecondary: Bool = false, sendsChanges: Bool = true,
            extra: String = "", unreadable: String? = nil
        ) {
            self.transfers = transfers
            self.updates = updates
            self.guarded = guarded
            self.isSigned = isSigned
            self.isSecondary = isSecondary
            self.sendsChanges = sendsChanges
            self.extra = extra
            self.unreadable = unreadable
        }
    }

    package let kind: Kind
    /// The port where it answers, on 127.0.0.1.
    package let port: UInt16
    let options: Options
    private let directory: URL
    private let process: NameServerProcess

    /// Writes the zones and starts it.
    package init(_ kind: Kind, _ options: Options = Options()) async throws {
        self.kind = kind
        self.options = options
        port = UInt16(try FreePort.choose())
        directory = FileManager.default.temporaryDirectory
            .appendingPathComponent("pipam-update-\(UUID().uuidString)")
        process = NameServerProcess(kind, in: directory)
        try FileManager.default.createDirectory(
            at: directory.appendingPathComponent("db"), withIntermediateDirectories: true)
        try writeZones()
        try configure()
        try await start()
    }

    deinit {
        stop()
        try? FileManager.default.removeItem(at: directory)
    }

    var path: String { directory.path }

    /// Writes a file into the server's directory.
    func write(_ name: String, _ text: String) throws {
        try Data(text.utf8).write(to: directory.appendingPathComponent(name))
    }

    private func writeZones() throws {
        for zone in HandMade.zones {
            let isReadable = zone != options.unreadable
            try write("\(zone)zone", isReadable ? HandMade.text(zone, options.extra) : "?")
        }
    }

    /// Restores the original zones, serials included, while the server is stopped.
    package func restore() throws {
        try writeZones()
        switch kind {
        case .bind: for zone in HandMade.zones { try? remove("\(zone)zone.jnl") }
        case .knot: try forgetDatabase()
        case .powerdns:
            for zone in HandMade.zones { try pdnsutil(["load-zone", zone, "\(path)/\(zone)zone"]) }
        case .nsd: break
        }
    }

    /// Removes the journal of a zone while the server is stopped. The zone's content stays: `text`
    /// is what `zoneText` returned before.
    package func forgetJournal(of zone: String = HandMade.forward, text: String) throws {
        try write("\(zone)zone", text)
        switch kind {
        case .bind: try remove("\(zone)zone.jnl")
        case .knot: try forgetDatabase()
        case .powerdns, .nsd: break
        }
    }

    /// Empties the directory in which Knot keeps its journal.
    private func forgetDatabase() throws {
        try remove("db")
        try FileManager.default.createDirectory(
            at: directory.appendingPathComponent("db"), withIntermediateDirectories: true)
    }

    /// A zone in the format of zone files.
    package func zoneText(_ zone: String = HandMade.forward) throws -> String { try transfer(zone) }

    /// Removes a file from the server's directory.
    private func remove(_ name: String) throws {
        try FileManager.default.removeItem(at: directory.appendingPathComponent(name))
    }

    /// Starts it and waits until it answers.
    package func start() async throws {
        try process.start()
        try await wait("answer") { try self.isReady() }
    }

    private func isReady() throws -> Bool {
        for zone in HandMade.zones where zone != options.unreadable {
            if try serial(of: zone) == nil { return false }
        }
        guard options.isSigned else { return true }
        return try dig(["+dnssec", "hand.example.net.", "A"]).contains("RRSIG")
    }

    /// Ends it; what it wrote stays on its disk.
    package func stop() { process.stop() }

    /// Waits until a condition holds, for at most a minute.
    package func wait(_ what: String, _ isTrue: () throws -> Bool) async throws {
        try await eventually("\(kind): \(what): \(log.suffix(2_000))") {
            if try isTrue() { return true }
            guard process.isRunning else {
                throw TestServer.Failure(description: "\(kind): no \(what): \(log.suffix(2_000))")
            }
            return false
        }
    }

    /// What it has logged.
    package var log: String {
        (try? String(contentsOf: directory.appendingPathComponent("log"), encoding: .utf8)) ?? ""
    }

    // MARK: The content of zones

    private func dig(_ words: [String]) throws -> String {
        try Command.run(
            "dig", ["@127.0.0.1", "-p", "\(port)", "+norec", "+time=2", "+tries=1"] + words,
            statuses: Command.digReplyOrNone)
    }

    /// A zone's serial; `nil` if the server does not answer for it.
    package func serial(of zone: String = HandMade.forward) throws -> UInt32? {
        let parts = try dig(["+short", zone, "SOA"]).split { $0 == " " || $0 == "\n" }
        return parts.count >= 7 ? UInt32(parts[2]) : nil
    }

    /// Records as AXFR brings them, "name ttl type data" in the server's spelling, without SOA and
    /// DNSSEC records, sorted.
    package func records(_ zone: String = HandMade.forward) throws -> [String] {
        let text = try transfer(zone)
        let signing: Set<Substring> = [
            "SOA", "RRSIG", "NSEC", "NSEC3", "NSEC3PARAM", "DNSKEY", "CDS", "CDNSKEY", "TYPE65534",
            "TSIG",
        ]
        return text.split(separator: "\n").compactMap { line in
            let words = line.split(whereSeparator: \.isWhitespace)
            guard words.count > 4, !line.hasPrefix(";"), !signing.contains(words[3]) else {
                return nil
            }
            return "\(words[0]) \(words[1]) \(words[3]) \(words[4...].joined(separator: " "))"
        }.sorted()
    }

    /// The record sets that are signed, "name type".
    package func signatures(_ zone: String = HandMade.forward) throws -> Set<String> {
        Set(
            try transfer(zone).split(separator: "\n").compactMap { line in
                let words = line.split(whereSeparator: \.isWhitespace)
                return words.count > 5 && words[3] == "RRSIG" ? "\(words[0]) \(words[4])" : nil
            })
    }

    private func transfer(_ zone: String) throws -> String {
        let text = try Command.run(
            "dig",
            [
                "@127.0.0.1", "-p", "\(port)", "-y", SharedKey.command, "+noall", "+answer",
                "+time=30", "+tries=1", "+onesoa", zone, "AXFR",
            ])
        try Self.check(text.contains("SOA"), "no transfer from \(kind): \(text)")
        return text
    }

    /// Changes the zone as somebody else would, with lines of nsupdate, such as "add x.example.net.
    /// 60 A 192.0.2.1".
    package func change(_ lines: String..., in zone: String = HandMade.forward) throws {
        let script =
            ["server 127.0.0.1 \(port)", "zone \(zone)"]
            + lines.map { "update \($0)" } + ["send", ""]
        let name = "change-\(UUID().uuidString)"
        try write(name, script.joined(separator: "\n"))
        let outcome = try Command.outcome(
            "nsupdate", ["-v", "-y", SharedKey.command, "\(path)/\(name)"])
        try Self.check(outcome.status == 0, "\(lines): \(outcome)")
    }

    /// Runs a program of PowerDNS's on its database.
    func pdnsutil(_ words: [String]) throws {
        let outcome = try Command.outcome("pdnsutil", ["--config-dir=\(path)"] + words)
        try Self.check(outcome.status == 0, "\(words): \(outcome)")
    }

    /// Throws unless the condition holds.
    static func check(_ isTrue: Bool, _ what: @autoclosure () -> String) throws {
        guard isTrue else { throw TestServer.Failure(description: what()) }
    }
}
