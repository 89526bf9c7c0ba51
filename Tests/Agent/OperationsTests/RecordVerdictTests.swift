import Foundation
import Records
import TestServers
import TestSupport
import Testing

/// Compares which record data pipam and BIND accept. `named-checkzone` reads the generic form of
/// RFC 3597 as a secondary reads a transfer.
@Suite struct RecordVerdictTests {
    private struct Variant {
        let type: RecordType
        let data: [UInt8]

        var generic: String { "\\# \(data.count) \(DigitText.hexadecimal(data))" }

        /// Whether pipam may refuse the data although `named-checkzone` takes them. BIND refuses a
        /// SIG of type 0 only in a message, and checks private algorithms in full from 9.20 on.
        var mayBeStricter: Bool {
            let reason = type.fault(in: data)?.reason ?? ""
            return reason.hasPrefix("data of algorithm") || reason.hasPrefix("a signature in")
        }
    }

    /// The indices of the variants that BIND refuses.
    private func refusedByBIND(_ variants: [Variant]) throws -> Set<Int> {
        let head = ["$TTL 300", "@ SOA ns.test. mail.test. 1 1 1 1 1", "@ NS ns.test."]
        let lines = variants.enumerated().map { "n\($0) TYPE\($1.type.rawValue) \($1.generic)" }
        let file = FileManager.default.temporaryDirectory
            .appendingPathComponent("variants-\(UUID().uuidString).zone")
        try ((head + lines).joined(separator: "\n") + "\n")
            .write(to: file, atomically: true, encoding: .utf8)
        defer { try? FileManager.default.removeItem(at: file) }
        let result = try Command.outcome(
            "named-checkzone",
            ["-k", "ignore", "-m", "ignore", "-n", "ignore", "a.test", file.path])
        // These two remarks are about types, which a secondary takes all the same.
        let errors = "\(result.output)\n\(result.errors)".split(separator: "\n").filter {
            !$0.hasSuffix("obsolete") && !$0.contains("old style DNSSEC")
        }
        let numbers = errors.compactMap { $0.firstMatch(of: /\.zone:(\d+):/).flatMap { Int($0.1) } }
        return Set(numbers.map { $0 - head.count - 1 })
    }

    @Test(arguments: seeds(1...8)) func namedCheckzoneThinksSoToo(seed: UInt64) throws {
        try Needs.program("named-checkzone")
        var maker = RecordVariants(seed: seed)
        let made = RecordVariants.types.flatMap { type in
            maker.data(of: type, count: 60).map { Variant(type: type, data: $0) }
        }
        // What the reader refuses is never asked for faults.
        let variants = made.compactMap { variant in
            RecordVariants.read(variant.generic, as: variant.type).map {
                Variant(type: variant.type, data: $0)
            }
        }
        let refused = try refusedByBIND(variants)
        // An older BIND takes any data of a type that it does not know.
        let known = Set(refused.map { variants[$0].type })
        var accepted: Set<RecordType> = []
        for (index, variant) in variants.enumerated() {
            if let fault = variant.type.fault(in: variant.data) {
                #expect(
                    refused.contains(index) || variant.mayBeStricter
                        || !known.contains(variant.type),
                    "BIND takes \(variant.type) \(variant.generic): \(fault.reason)")
            } else {
                #expect(!refused.contains(index), "BIND refuses \(variant.type) \(variant.generic)")
                accepted.insert(variant.type)
            }
        }
        // ldns takes only one octet for SINK, and BIND wants three.
        let untried = RecordVariants.types.filter { !accepted.contains($0) && "\($0)" != "SINK" }
        #expect(untried == [], "these need valid data")
        #expect(Set(known.map(\.description)).isSuperset(of: ["SSHFP", "NAPTR", "SVCB"]))
    }
}
