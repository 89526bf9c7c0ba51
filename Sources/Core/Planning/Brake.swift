/// Stops the mass removal and change of entries, which more often follows from an error than from a
/// decision. Additions always pass.
package struct Brake: Hashable, Sendable {
    /// This many removals and changes in the window always pass.
    package static let free = 5
    /// The length of the window, in seconds.
    package static let windowSeconds: UInt64 = 3_600

    /// The maximum number of removals and changes in the window, however large the zone.
    package var count = 100
    /// The maximum share of a zone's entries removed or changed in the window, in percent.
    package var percent = 10

    package init() {}

    /// Why the brake holds removals and changes.
    package enum Reason: Hashable, Sendable, CustomStringConvertible {
        /// There are too many within the window. `earlier` counts those already done, whose guests
        /// are unknown; both `asked` and `entries` include them.
        case tooMany(asked: Int, entries: Int, allowed: Int, earlier: Int = 0)
        /// No entry would be left.
        case wouldEmpty(entries: Int)
        /// Guests are getting their addresses back, as after a power cut, and some have not yet.
        case recovering(waiting: Int)

        package var description: String {
            switch self {
            case .tooMany(let asked, let entries, let allowed, 0):
                "\(asked) of \(entries) guests removed or changed within an hour, "
                    + "more than \(allowed)"
            case .tooMany(let asked, let entries, let allowed, let earlier):
                "\(asked - earlier) of \(entries - earlier) guests to remove or change, and "
                    + "\(earlier) done within the last hour, together more than \(allowed)"
            case .recovering(let waiting):
                "guests are getting their addresses back, and \(waiting) "
                    + (waiting == 1 ? "has" : "have") + " none yet"
            case .wouldEmpty(let entries):
                entries == 1
                    ? "the last guest would be removed"
                    : "the last \(entries) guests would be removed"
            }
        }
    }

    /// Decides whether removals and changes in one zone pass.
    ///
    /// - Parameter asked: how many are wanted now.
    /// - Parameter recent: how many were done within the window, except forced ones.
    /// - Parameter entries: how many entries of ours the zone had, with those removed within the
    ///   window.
    /// - Parameter remaining: how many entries of ours would be left.
    ///
    /// Returns why none of them pass; `nil` if all do.
    package func objection(
        asked: Int, recent: Int, entries: Int, remaining: Int
    ) -> Reason? {
        guard asked > 0 else { return nil }
        let total = asked + recent
        let allowed = max(Self.free, min(count, entries * percent / 100))
        if total > allowed {
            return .tooMany(asked: total, entries: entries, allowed: allowed, earlier: recent)
        }
        return remaining == 0 ? .wouldEmpty(entries: entries - recent) : nil
    }
}
