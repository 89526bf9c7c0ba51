import Foundation
import Inventory
import ZoneFiles
import Records
import TestServers
import Testing
import Zones

/// Signs zones with BIND's dnssec-signzone, so that serving and sending signed zones is tested
/// without our own signer.
struct OutsideSigner {
    private let directory: URL
    private let chain: [String]
    /// The sets of the last signed version.
    private(set) var sets: [RecordSetKey: RecordSet] = [:]

    /// Makes new keys.
    init(_ denial: SigningPolicy.Denial) throws {
        directory = FileManager.default.temporaryDirectory
            .appendingPathComponent("pipam-signer-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
        chain = denial == .nsec ? [] : ["-3", "-", "-H", "0"]
        try Self.run(
            "dnssec-keygen",
            ["-q", "-K", directory.path, "-a", "ECDSAP256SHA256", "-f", "KSK", Exchange.zone])
    }

    /// The signed changes that lead to this zone, at this serial. Sets that did not change keep
    /// their signatures, except for the first `renewed` of them.
    mutating func step(
        to zone: Zones.Zone, serial: SerialNumber, renewed: Int = 0
    ) throws -> (changed: [RecordSet], removed: [RecordSetKey]) {
        let signed = try sign(zone, serial: serial)
        var next: [RecordSetKey: RecordSet] = [:]
        var changed: [RecordSet] = []
        var left = renewed
        for set in signed.sorted(by: { $0.key < $1.key }) {
            let former = sets[set.key]
            if let former, former.unsigned == set.unsigned, left == 0 || set.signatures.isEmpty {
                next[set.key] = former
                continue
            }
            if former?.unsigned == set.unsigned { left -= 1 }
            next[set.key] = set
            changed.append(set)
        }
        let removed = sets.keys.filter { next[$0] == nil }.sorted()
        sets = next
        return (changed, removed)
    }

    private func sign(_ zone: Zones.Zone, serial: SerialNumber) throws -> [RecordSet] {
        let plain = directory.appendingPathComponent("plain")
        let signed = directory.appendingPathComponent("signed")
        let text = zone.allSets.flatMap { set in
            set.at(serial).presentations.map {
                "\(set.key.owner) \(set.ttlSeconds) IN \(set.key.type) \($0)\n"
            }
        }
        try Data(text.joined().utf8).write(to: plain)
        try Self.run(
            "dnssec-signzone",
            [
                "-q", "-S", "-z", "-K", directory.path, "-d", directory.path, "-o", Exchange.zone,
                "-N", "keep", "-O", "full", "-f", signed.path,
            ] + chain + [plain.path])
        let read = ZoneText(
            reading: Array(try Data(contentsOf: signed)), origin: zone.apex, ttlSeconds: 1)
        try #require(read.problems.isEmpty, "\(read.problems)")
        return Self.sets(of: read.records)
    }

    /// Makes record sets, with the signatures that belong to each.
    private static func sets(of records: [ZoneTextRecord]) -> [RecordSet] {
        var data: [RecordSetKey: [[UInt8]]] = [:]
        var signatures: [RecordSetKey: [[UInt8]]] = [:]
        var times: [RecordSetKey: UInt32] = [:]
        for record in records {
            guard record.key.type == .rrsig else {
                data[record.key, default: []].append(record.data)
                times[record.key] = record.ttlSeconds
                continue
            }
            let covered = UInt16(record.data[0]) << 8 | UInt16(record.data[1])
            let key = RecordSetKey(
                owner: record.key.owner, type: RecordType(rawValue: covered))
            signatures[key, default: []].append(record.data)
        }
        return data.map { key, data in
            RecordSet(
                owner: key.owner, type: key.type, ttlSeconds: times[key] ?? 0, data: data,
                signatures: signatures[key] ?? [])
        }
    }

    /// Lets two other programs verify a zone as it was transferred.
    func check(_ records: String) throws {
        let file = directory.appendingPathComponent("checked")
        try Data(records.utf8).write(to: file)
        try Self.run("dnssec-verify", ["-q", "-z", "-o", Exchange.zone, file.path])
        try Self.run("kzonecheck", ["-d", "on", "-o", Exchange.zone, file.path])
    }

    /// Removes its files.
    func end() {
        try? FileManager.default.removeItem(at: directory)
    }

    private static func run(_ program: String, _ arguments: [String]) throws {
        let outcome = try Command.outcome(program, arguments)
        try #require(outcome.status == 0, "\(program) \(arguments): \(outcome)")
    }
}

extension RecordSet {
    /// With another serial, if it is an SOA set.
    fileprivate func at(_ serial: SerialNumber) -> RecordSet {
        guard key.type == .soa, let data = data.first else { return self }
        let number = withUnsafeBytes(of: serial.number.bigEndian) { Array($0) }
        return RecordSet(
            owner: key.owner, type: .soa, ttlSeconds: ttlSeconds,
            data: [data.dropLast(20) + number + data.suffix(16)])
    }
}
