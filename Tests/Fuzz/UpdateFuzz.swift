// libFuzzer's entry for the reader of dynamic updates. It is compiled together with the sources of
// DNSWire, as one module.

/// Reads an update, and what it says again after it was written without compression.
@_cdecl("LLVMFuzzerTestOneInput")
package func fuzzUpdate(_ start: UnsafePointer<UInt8>?, _ count: Int) -> CInt {
    let octets = Array(UnsafeBufferPointer(start: start, count: count))
    guard let message = try? UpdateMessage(octets.span), let header = Header(octets.span) else {
        return 0
    }
    precondition(message.steps.count == Int(header.answerCount) + Int(header.authorityCount))
    var plain = Array(octets.prefix(10)) + [0, 0] + message.zone + [0, 6, 0, 1]
    for record in message.steps.map(\.record) {
        precondition((1...255).contains(record.owner.count) && record.data.count <= 65_535)
        plain += record.owner + number(Int(record.type), 2) + number(Int(record.recordClass), 2)
        plain += number(Int(record.ttlSeconds), 4) + number(record.data.count, 2) + record.data
    }
    precondition((try? UpdateMessage(plain.span)) == message)
    return 0
}

private func number(_ value: Int, _ count: Int) -> [UInt8] {
    (0..<count).reversed().map { UInt8(truncatingIfNeeded: value >> (8 * $0)) }
}
