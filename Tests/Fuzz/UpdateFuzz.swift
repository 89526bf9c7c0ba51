// libFuzzer's entry for dynamic updates, from the message down to ldns.
import DNSWire
import Inventory
import Nameserver
import Records
import Zones

/// Reads an update, and what it says again after it was written without compression.
@_cdecl("LLVMFuzzerTestOneInput")
package func fuzzUpdate(_ start: UnsafePointer<UInt8>?, _ count: Int) -> CInt {
    let octets = Array(UnsafeBufferPointer(start: start, count: count))
    // Also as bare data: in a message, few mutations of its length leave the rest readable.
    if let first = octets.first {
        let type = KeyedRecords.types[Int(first) % KeyedRecords.types.count].rawValue
        check(WireRecord(owner: [0], type: type, ttlSeconds: 0, data: Array(octets.dropFirst())))
    }
    guard let message = try? UpdateMessage(octets.span), let header = Header(octets.span) else {
        return 0
    }
    precondition(message.steps.count == Int(header.answerCount) + Int(header.authorityCount))
    var plain = Array(octets.prefix(10)) + [0, 0] + message.zone + [0, 6, 0, 1]
    for record in message.steps.map(\.record) {
        precondition((1...255).contains(record.owner.count) && record.data.count <= 65_535)
        plain += record.owner + number(Int(record.type), 2) + number(Int(record.recordClass), 2)
        plain += number(Int(record.ttlSeconds), 4) + number(record.data.count, 2) + record.data
        check(record)
    }
    precondition((try? UpdateMessage(plain.span)) == message)
    return 0
}

/// Treats a record as the agent does. ldns also gets the data that our own reader keeps from it.
private func check(_ record: WireRecord) {
    guard let owner = DomainName(wire: record.owner) else { preconditionFailure("not a name") }
    let type = RecordType(rawValue: record.type)
    let data = type.lowercasingNames(in: record.data)
    precondition(data.elementsEqual(record.data) { $0 == $1 || $0 == $1 | 0x20 })
    guard KeyedRecords.types.contains(type) else { return }
    let set = RecordSet(owner: owner, type: type, ttlSeconds: 60, data: [data])
    let text = set.presentations[0]
    let isServed = UpdateQueue.canServe(set, in: owner.parent ?? .root)
    // ldns refuses a CAA record with an empty value, which is valid.
    guard type.description != "CAA" || !text.hasSuffix(" \"\"") else { return }
    precondition(isServed || text.hasPrefix("\\#"), "ldns refuses \(type) \(text)")
}

private func number(_ value: Int, _ count: Int) -> [UInt8] {
    (0..<count).reversed().map { UInt8(truncatingIfNeeded: value >> (8 * $0)) }
}
