import GuestObservation
import Inventory
import Synchronization

/// The site as which the present `Activity` reports guests. This node's site can change under it:
/// when the node joins, and when the site gets its name.
final class ObservedSite: Sendable {
    private let site = Mutex<SiteID?>(nil)

    func record(_ activity: Activity) { site.withLock { $0 = activity.proposer.site } }

    /// Whether there is an activity, and it is for another site.
    func differs(from present: SiteID) -> Bool { site.withLock { ($0 ?? present) != present } }
}
