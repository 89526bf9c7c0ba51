import DNSWire
import Glibc

/// Performs DNAME substitution (RFC 6672 section 3.2): builds the target of the synthesised CNAME
/// record from bytes that are already in the answer.
struct Redirection: ~Copyable {
    /// The new name in canonical wire form.
    let name: UnsafeMutablePointer<UInt8>

    init() {
        name = .allocate(capacity: QuestionName.maximumOctets)
        name.initialize(repeating: 0, count: QuestionName.maximumOctets)
    }

    deinit {
        name.deallocate()
    }

    /// Sets `name` to the first `octets` octets of the name at a place of the answer, followed by
    /// the name at `target`. `false` if that makes more than 255 octets.
    mutating func make(
        prefix octets: Int, ofNameAt place: Int, target: Int, in writer: borrowing AnswerWriter
    ) -> Bool {
        guard append(at: 0, upTo: octets, from: place, in: writer) == octets else { return false }
        return append(at: octets, upTo: nil, from: target, in: writer) != nil
    }

    /// Copies labels from offset `place` of the answer into `name`, in lower case, until `name` has
    /// `limit` octets or the source ends. Returns the new length; `nil` if it would be too long.
    private func append(
        at start: Int, upTo limit: Int?, from place: Int, in writer: borrowing AnswerWriter
    ) -> Int? {
        var end = start
        var place = place
        while limit.map({ end < $0 }) ?? true {
            let length = Int(writer.octet(at: place))
            if length > QuestionName.maximumLabelOctets {
                place = (length & 0x3F) << 8 | Int(writer.octet(at: place + 1))
                continue
            }
            guard end + length < QuestionName.maximumOctets else { return nil }
            name[end] = UInt8(length)
            for index in 0..<length {
                let octet = writer.octet(at: place + 1 + index)
                name[end + 1 + index] = octet &- UInt8(ascii: "A") < 26 ? octet | 0x20 : octet
            }
            end += length + 1
            place += length + 1
            if length == 0 { return end }
        }
        return end
    }
}
