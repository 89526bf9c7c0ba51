import Inventory

/// Polls that a person asks for. They keep to the queue's bounds, and end with the request, so that
/// a large cluster is not kept busy for an answer that nobody waits for.
extension Collector {
    /// Makes the next collection ask for the interfaces of all running guests.
    ///
    /// A silent guest agent holds up its node until the call times out, so these go last. Of the
    /// others the oldest answers go first, so that a second request reaches further.
    mutating func requestPolls(now: ContinuousClock.Instant) {
        let rank = { (guest: TrackedGuest) in
            (guest.isSilent ? 1 : 0, guest.polledAt ?? now, guest.entry.place.vmid)
        }
        let polled = guests.values.filter(\.isPolled).sorted { rank($0) < rank($1) }
        for guest in polled { guest.isPollRequested = true }
        requested = polled.map(\.entry.place.vmid)
    }

    /// The requested polls that go to no guest agent.
    var requestedContainerCalls: [Call] {
        requested.compactMap { guests[$0]?.entry.place }.filter { $0.kind == .lxc }
            .map(Call.containerInterfaces)
    }

    /// Drops the requested polls that have not begun. Returns how many guests have no new result.
    mutating func endRequestedPolls(now: ContinuousClock.Instant) -> Int {
        let open = guests.values.filter { $0.isPollRequested || $0.observation == nil }
        var unwanted: Set<Call> = []
        for guest in open {
            let call = guest.duePoll(now: now)
            guest.isPollRequested = false
            if let call, guest.duePoll(now: now) == nil { unwanted.insert(call) }
        }
        _ = queue.drop(where: unwanted.contains)
        requested = []
        return open.count(where: \.isPolled)
    }
}
