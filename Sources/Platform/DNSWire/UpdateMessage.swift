/// The response code of a dynamic update (RFC 2136 section 2.2).
package enum UpdateResult: UInt8, Error, Sendable {
    case noError, formatError, serverFailure, nameMissing, notImplemented, refused
    case nameInUse, setExists, setMissing, notAuthoritative, outsideZone
}

/// A dynamic update (RFC 2136 section 2). Every octet is bounds-checked, and the work is bounded by
/// the 65,535 octets of a message.
package struct UpdateMessage: Equatable, Sendable {
    /// What a record of the message means, by its section, class and type.
    package enum Meaning: Sendable {
        // Prerequisites.
        case nameInUse, nameNotInUse, setExists, setMissing, setHas
        // Changes.
        case add, deleteName, deleteSet, deleteRecord
    }

    /// One prerequisite or change.
    package struct Step: Equatable, Sendable {
        package let meaning: Meaning
        package let record: WireRecord
    }

    package static let opcode: UInt8 = 5

    /// The zone's name in wire form, with A-Z as a-z.
    package let zone: [UInt8]
    /// The prerequisites, then the changes.
    package let steps: [Step]

    /// Reads all but the additional section.
    package init(_ message: Span<UInt8>) throws(UpdateResult) {
        guard let header = Header(message), !header.flags.contains(.response),
            header.flags.opcode == Self.opcode, header.questionCount == 1,
            let zone = WireName.read(from: message, at: Header.sizeOctets),
            zone.end + 4 <= message.count, message.number16(at: zone.end) == 6
        else { throw .formatError }
        guard message.number16(at: zone.end + 2) == 1 else { throw .notAuthoritative }
        var offset = zone.end + 4
        var steps: [Step] = []
        let prerequisites = Int(header.answerCount)
        let end = prerequisites + Int(header.authorityCount)
        for index in 0..<(end + Int(header.additionalCount)) {
            guard let frame = Record(message, at: offset) else { throw .formatError }
            if index < end {
                guard let record = WireRecord(message, at: offset, frame),
                    let meaning = index < prerequisites ? record.asPrerequisite : record.asChange
                else { throw .formatError }
                steps.append(Step(meaning: meaning, record: record))
            }
            offset = frame.end
        }
        guard offset == message.count else { throw .formatError }
        self.zone = zone.wire
        self.steps = steps
    }
}

extension WireRecord {
    /// The class NONE.
    private static let noClass: UInt16 = 254
    /// ANY, which has the same number as a class and as a type.
    private static let every: UInt16 = 255

    /// Whether a zone can hold this type, unlike a query or meta type (RFC 6895 section 3.1).
    private var isOfDataType: Bool { type != 0 && type != 41 && !(128...255).contains(type) }

    /// The record's meaning as a prerequisite (RFC 2136 section 3.2); `nil` if it is malformed.
    fileprivate var asPrerequisite: UpdateMessage.Meaning? {
        guard ttlSeconds == 0 else { return nil }
        switch recordClass {
        case Self.every where data.isEmpty: return type == Self.every ? .nameInUse : .setExists
        case Self.noClass where data.isEmpty:
            return type == Self.every ? .nameNotInUse : .setMissing
        case 1 where isOfDataType: return .setHas
        default: return nil
        }
    }

    /// The record's meaning in the update section (RFC 2136 section 3.4.1); `nil` if malformed.
    fileprivate var asChange: UpdateMessage.Meaning? {
        switch recordClass {
        case 1 where isOfDataType: return .add
        case Self.every where ttlSeconds == 0 && data.isEmpty:
            return type == Self.every ? .deleteName : isOfDataType ? .deleteSet : nil
        case Self.noClass where ttlSeconds == 0 && isOfDataType: return .deleteRecord
        default: return nil
        }
    }
}
