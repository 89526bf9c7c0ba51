/// The latest starts of an agent on one data directory.
///
/// A start is known by its incarnation. The upper half of that number counts the starts, and the
/// lower half is random. So a directory that was rolled back never repeats an incarnation, and it
/// lacks the starts that were made after the copy, however often it has been started since.
package struct StartHistory: Codable, Hashable, Sendable {
    /// How many starts are remembered.
    package static let limit = 128
    private static let randomBits: UInt64 = 32

    /// The incarnation of the last start. Before 0.8.0 it was a plain count.
    package let latest: UInt64
    /// The incarnations up to `latest`, oldest first; empty after a start of an earlier version.
    package let recent: [UInt64]

    package init(latest: UInt64, recent: [UInt64]) {
        self.latest = latest
        self.recent = recent
    }

    /// The history after one more start; `nil` if no number is left.
    func next(drawing random: UInt32 = .random(in: .min ... .max)) -> StartHistory? {
        guard let count = UInt32(exactly: (latest >> Self.randomBits) + 1) else { return nil }
        let new = UInt64(count) << Self.randomBits | UInt64(random)
        return StartHistory(latest: new, recent: Array((recent + [new]).suffix(Self.limit)))
    }

    /// Whether a start of this node is missing here, which shows the directory to be an old copy.
    package func lacks(_ incarnation: UInt64) -> Bool {
        guard let oldest = recent.first else { return incarnation > latest }
        return incarnation >> Self.randomBits >= oldest >> Self.randomBits
            && !recent.contains(incarnation)
    }
}
