import Synchronization

/// Reads notes and keeps the results, so that unchanged notes are parsed once.
///
/// This saves more than time: TOMLKit 0.6.0 never frees a parsed table, about 2 KiB for a small
/// block, so parsing the same block at every collection would leak memory. Any thread may call it.
package final class GuestNotesReader: Sendable {
    /// The most octets of notes that are kept; beyond, the older half is dropped.
    package static let maximumOctets = 8 << 20

    /// Two generations: notes that are used move into the younger one, and when that is full the
    /// older one is dropped.
    private struct Memory {
        var younger: [String: GuestNotes.Reading] = [:]
        var older: [String: GuestNotes.Reading] = [:]
        var youngerOctets = 0

        mutating func store(_ reading: GuestNotes.Reading, for notes: String) {
            let octets = notes.utf8.count
            if youngerOctets + octets > GuestNotesReader.maximumOctets / 2 {
                older = younger
                younger = [:]
                youngerOctets = 0
            }
            younger[notes] = reading
            youngerOctets += octets
        }
    }

    private let memory = Mutex(Memory())

    package init() {}

    /// Parses the settings in a guest's notes, or returns the cached result.
    package func read(_ notes: String) -> GuestNotes.Reading {
        // Most notes have no fence, and these take less time to check than to keep.
        guard notes.utf8.count <= GuestNotes.maximumOctets, Self.mayHaveBlock(notes) else {
            return GuestNotes.read(notes)
        }
        return memory.withLock { memory in
            if let known = memory.younger[notes] { return known }
            let reading = memory.older[notes] ?? GuestNotes.read(notes)
            memory.store(reading, for: notes)
            return reading
        }
    }

    private static func mayHaveBlock(_ notes: String) -> Bool {
        notes.utf8.contains(UInt8(ascii: "`")) || notes.utf8.contains(UInt8(ascii: "~"))
    }
}
