import Records
import Zones

/// Goes through the changes of a zone as an incremental transfer has them (RFC 1995 section 4): the
/// present SOA, then for each step the SOA before it, the removed records, the SOA after it and the
/// added records, and the present SOA once more.
struct JournalWalk {
    private let start: ZoneJournal.Start
    private let steps: [ZoneJournal.Step]
    /// The index of the current part: the opening SOA, four parts for each step, the closing SOA.
    private var part = 0
    /// Where in the part the next record begins, counted from the part's start.
    private var offset = 0

    /// Starts a walk over the journal's steps; `nil` if there are none.
    init?(from start: ZoneJournal.Start, steps: [ZoneJournal.Step]) {
        guard !steps.isEmpty else { return nil }
        self.start = start
        self.steps = steps
    }

    /// Puts records into a message until it is full: `true` after the last record.
    mutating func fill(_ message: inout ReplyMessage) -> Bool {
        while part < 4 * steps.count + 2 {
            let (octets, range) = content(of: part)
            while range.lowerBound + offset < range.upperBound {
                let begin = range.lowerBound + offset
                guard let end = TransferForm.recordEnd(octets, at: begin) else {
                    preconditionFailure("a journal with \(octets.count - begin) bytes left over")
                }
                guard message.append(EmptyCollection(), octets[begin..<end]) else { return false }
                offset += end - begin
            }
            part += 1
            offset = 0
        }
        return true
    }

    /// The buffer that holds the wire-form records of a part of the IXFR, and their range in it.
    private func content(of part: Int) -> (octets: [UInt8], range: Range<Int>) {
        guard part > 0, part <= 4 * steps.count else { return authority(behind: steps.count) }
        let step = (part - 1) / 4
        let kind = (part - 1) % 4
        let octets = steps[step].octets
        switch kind {
        case 0: return authority(behind: step)
        case 1: return (octets, steps[step].removedOffset..<steps[step].addedOffset)
        case 2: return authority(behind: step + 1)
        default: return (octets, steps[step].addedOffset..<octets.count)
        }
    }

    /// The zone's SOA record after the first `count` journal steps, as a range in a buffer.
    private func authority(behind count: Int) -> (octets: [UInt8], range: Range<Int>) {
        guard count > 0 else { return (start.authority, 0..<start.authority.count) }
        let step = steps[count - 1]
        return (step.octets, 0..<step.removedOffset)
    }
}
