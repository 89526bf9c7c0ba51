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
    private struct Cache {
        var younger: [String: GuestNotes.ParseResult] = [:]
        var older: [String: GuestNotes.ParseResult] = [:]
        var youngerOctets = 0

        mutating func store(_ reading: GuestNotes.ParseResult, for notes: String) {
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

    private let cache = Mutex(Cache())

    package init() {}

    /// Parses the settings in a guest's notes, or returns the cached result.
    package func read(_ notes: String) -> GuestNotes.ParseResult {
        // Most notes have no fence, and these take less time to check than to keep.
        guard notes.utf8.count <= GuestNotes.maximumOctets, Self.mayHaveBlock(notes) else {
            return GuestNotes.read(notes)
        }
        return cache.withLock { cache in
            if let known = cache.younger[notes] { return known }
            let reading = cache.older[notes] ?? GuestNotes.read(notes)
            cache.store(reading, for: notes)
            return reading
        }
    }

    private static func mayHaveBlock(_ notes: String) -> Bool {
        notes.utf8.contains(UInt8(ascii: "`")) || notes.utf8.contains(UInt8(ascii: "~"))
    }
}
