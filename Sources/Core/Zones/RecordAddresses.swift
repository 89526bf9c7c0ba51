import Inventory
import Records

extension AddressIndex<RecordSetKey> {
    /// Records that a set has other data than before. Only A, AAAA and PTR sets name addresses.
    mutating func replace(_ key: RecordSetKey, _ former: [[UInt8]]?, with data: [[UInt8]]?) {
        move(key, from: Self.addresses(key, former), to: Self.addresses(key, data))
    }

    private static func addresses(_ key: RecordSetKey, _ data: [[UInt8]]?) -> Set<ScopedAddress> {
        guard let data else { return [] }
        let addresses =
            switch key.type {
            case .a, .aaaa: data.map { IPAddress(octets: $0) }
            case .ptr: [IPAddress(reverseName: key.owner)]
            default: [IPAddress?]()
            }
        return Set(addresses.compactMap { $0.map { ScopedAddress($0) } })
    }
}
