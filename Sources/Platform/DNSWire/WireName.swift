/// Reads names in messages of servers, which may end in a compression pointer to an earlier name
/// (RFC 1035 section 4.1.4).
enum WireName {
    /// The most compression pointers in one name. A name has at most 127 labels, so no server needs
    /// more. Without a limit, a message full of pointers would take a million times as long to read
    /// as to send.
    static let maximumPointers = 127

    /// Reads a name, with A-Z as a-z and without compression, and the offset after it in the
    /// message. `nil` if it runs beyond the end, has a label of another kind, is longer than 255
    /// octets, has more pointers than `maximumPointers`, or has one that does not point to an
    /// earlier place than all before it, which rules out loops.
    ///
    /// - Parameter keepsCase: whether A-Z stay as they are.
    static func read(from message: Span<UInt8>, at start: Int, keepsCase: Bool = false) -> (
        wire: [UInt8], end: Int
    )? {
        var wire: [UInt8] = []
        var offset = start
        var earliest = start
        var pointers = 0
        var end: Int?
        while offset < message.count {
            let length = Int(message[offset])
            switch length {
            case 0:
                wire.append(0)
                return (wire, end ?? offset + 1)
            case 1...QuestionName.maximumLabelOctets:
                // There must be room for the root's zero too.
                guard offset + length < message.count,
                    wire.count + 2 + length <= QuestionName.maximumOctets
                else { return nil }
                wire.append(UInt8(length))
                for index in offset + 1...offset + length {
                    let octet = message[index]
                    wire.append(keepsCase ? octet : QuestionName.lowercased(octet))
                }
                offset += 1 + length
            case 0xC0...:
                guard offset + 1 < message.count else { return nil }
                let target = Int(message.number16(at: offset) & 0x3FFF)
                guard target < earliest, target >= Header.sizeOctets,
                    pointers < maximumPointers
                else { return nil }
                pointers += 1
                end = end ?? offset + 2
                offset = target
                earliest = target
            default:
                return nil
            }
        }
        return nil
    }
}
