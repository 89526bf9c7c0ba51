import Inventory
import Proxmox

/// The callers that wait for a full collection, and what it has changed so far.
struct CollectionWaiters {
    /// How long callers wait for the addresses inside guests, after all else was read.
    private static let guestAddressTimeout = Duration.seconds(5)

    private var callers: [CheckedContinuation<CollectionRequests.Outcome, Never>] = []
    private var scope: CollectionScope?
    private var deadline: ContinuousClock.Instant?
    private var awaitsGuests = false
    private(set) var changed: Set<GuestID> = []

    var isEmpty: Bool { callers.isEmpty }

    /// Takes over the callers at the beginning of a full collection. Returns whether any are new.
    @discardableResult
    mutating func adoptCallers(from requests: CollectionRequests, in scope: CollectionScope) -> Bool
    {
        let new = requests.drain()
        callers += new
        self.scope = scope
        return !new.isEmpty
    }

    mutating func record(_ collection: Collection, changed: [GuestID]) {
        guard !isEmpty else { return }
        self.changed.formUnion(changed)
        awaitsGuests = collection.awaitsGuests
        if collection.endsFullCollection { deadline = deadline ?? .now + Self.guestAddressTimeout }
    }

    /// Whether the full collection must be repeated for the callers, because this node's scope has
    /// changed since it began, as after the first election.
    func needsRepeat(in present: CollectionScope) -> Bool { !isEmpty && scope != present }

    /// Whether the callers can be resumed after a full collection: the scope is unchanged, and the
    /// guests have answered or timed out.
    func isSatisfied(in present: CollectionScope) -> Bool {
        !needsRepeat(in: present) && (!awaitsGuests || (deadline ?? .now) <= .now)
    }

    mutating func resumeAll(_ outcome: CollectionRequests.Outcome) {
        for caller in callers { caller.resume(returning: outcome) }
        self = Self()
    }
}
