import ClusterState
import Problems

/// The TSIG signatures and dynamic updates that any host has refused recently. Of two notes about
/// the same thing, the later version wins.
struct RefusalTable {
    private static let lifetimeSeconds: Int64 = 3_600
    /// The lifetime once the sender has succeeded. It may run a second client that still fails.
    private static let mendedSeconds: Int64 = 20
    /// How many senders, or unknown keys, one notice names.
    private static let senderLimit = 5

    /// The notes of each notice, the first one first, with times of this host's monotonic clock.
    private var notes: [RefusalNote.Topic: [RefusalNote]] = [:]
    /// The highest version seen (a Lamport clock).
    private var version: UInt64 = 0

    /// Adds a refusal at this host. Returns whether the notice names one more sender or key.
    ///
    /// - Parameter floor: the least version, from the time of day, so that a restarted host is not
    ///   behind.
    mutating func add(_ refusal: RefusalNote, floor: UInt64, at now: Int64) -> Bool {
        let former = notes[refusal.topic] ?? []
        var note = refusal
        version = max(version + 1, floor)
        note.first = version
        note.version = version
        merge([note], at: now)
        return notes[note.topic]?.count != former.count
    }

    /// Marks a sender's refused signatures with this key as fixed, so that their notices end soon.
    /// Returns whether any were marked.
    mutating func mend(key: String, sender: String) -> Bool {
        let mended = notes.values.joined().filter {
            $0.topic.cause != nil && $0.key == key && $0.sender == sender && !$0.isMended
        }
        for var note in mended {
            note.isMended = true
            note.version = note.version + 1
            merge([note], at: 0)
        }
        return !mended.isEmpty
    }

    /// Merges notes whose times are relative to `now`. Beyond `senderLimit`, a topic keeps its
    /// earliest notes and the latest one.
    mutating func merge(_ others: [RefusalNote], at now: Int64) {
        for var note in others {
            version = max(version, note.version)
            note.seconds += now
            var kept = notes[note.topic] ?? []
            if let place = kept.firstIndex(where: note.repeats) {
                let known = kept.remove(at: place)
                let first = min(known.first, note.first)
                if !known.precedes(note) { note = known }
                note.first = first
            }
            kept = (kept + [note]).sorted { ($0.first, $0.text) < ($1.first, $1.text) }
            if kept.count > Self.senderLimit { kept.removeAll(where: \.isMended) }
            let latest = kept.dropFirst(Self.senderLimit - 1).max { $0.precedes($1) }
            notes[note.topic] = kept.prefix(Self.senderLimit - 1) + [latest].compactMap(\.self)
        }
    }

    /// Drops the notes that are old, or that a change of their key has overtaken.
    mutating func prune(for keys: [String: UpdateKey], at now: Int64) {
        notes = notes.compactMapValues { notes in
            let kept = notes.filter { note in
                now - note.seconds < Self.lifetimeSeconds && note.applies(to: keys[note.key])
            }
            return kept.isEmpty ? nil : kept
        }
    }

    /// The notes for other hosts, with times that count from `now`. Those in their last minute
    /// stay here, since they could bring back what has just ended there.
    func shared(at now: Int64) -> [RefusalNote] {
        notes.values.joined().compactMap { note in
            var note = note
            note.seconds -= now
            return -note.seconds < Self.lifetimeSeconds - 60 ? note : nil
        }
    }

    /// One problem for each topic. Fixed notes are hidden after `mendedSeconds`, but stay in the
    /// table so that no other host brings them back.
    func problems(at now: Int64) -> [Problem] {
        notes.values.compactMap { notes in
            RefusalNote.problem(
                notes.filter { !$0.isMended || now - $0.seconds < Self.mendedSeconds })
        }.sorted()
    }
}
