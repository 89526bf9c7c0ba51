import DNSWire
import Records

/// Recognises record data that are certainly in canonical wire form: addresses, and the names of
/// types that every zone has many of. Nearly all data are such, and to have ldns check each would
/// take most of the time of loading a zone. ldns checks or refuses all others.
enum PlainData {
    /// Whether the data are certainly valid and canonical, so that ldns need not check them.
    static func isCanonical(_ data: [UInt8], type: RecordType) -> Bool {
        switch type {
        case .a: data.count == 4
        case .aaaa: data.count == 16
        case .ns, .cname, .ptr: nameEnd(data, from: 0) == data.count
        case .mx: nameEnd(data, from: 2) == data.count
        case .soa:
            nameEnd(data, from: 0).flatMap { nameEnd(data, from: $0) } == data.count - 20
        default: false
        }
    }

    /// The offset behind a whole name; `nil` if the name has compression or capital letters.
    private static func nameEnd(_ data: [UInt8], from start: Int) -> Int? {
        data.withUnsafeBufferPointer { octets in
            var offset = start
            while offset < octets.count, offset - start < QuestionName.maximumOctets {
                let length = Int(octets[offset])
                if length == 0 { return offset + 1 }
                let end = offset + 1 + length
                guard length <= QuestionName.maximumLabelOctets, end <= octets.count else {
                    return nil
                }
                for place in offset + 1..<end
                where octets[place] >= UInt8(ascii: "A") && octets[place] <= UInt8(ascii: "Z") {
                    return nil
                }
                offset = end
            }
            return nil
        }
    }
}
