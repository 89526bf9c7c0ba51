import Testing

@testable import GuestObservation
@testable import Proxmox

/// When `pipamctl collect` gets its answer.
@Suite struct CollectionWaitersTests {
    @Test func theAnswerWaitsForTheElectionAndForNewGuests() async {
        let requests = CollectionRequests()
        async let outcome = requests.collect()
        while !requests.hasWaiters { await Task.yield() }
        var waiters = CollectionWaiters()
        var collection = Proxmox.Collection()
        collection.endsFullCollection = true
        waiters.adoptCallers(from: requests, in: .only(["pve1"]))
        waiters.record(collection, changed: [])
        #expect(waiters.needsRepeat(in: .cluster) && !waiters.isSatisfied(in: .cluster))
        waiters.adoptCallers(from: requests, in: .cluster)
        for awaitsGuests in [true, false] {
            collection.awaitsGuests = awaitsGuests
            waiters.record(collection, changed: [])
            #expect(waiters.isSatisfied(in: .cluster) != awaitsGuests)
        }
        waiters.resumeAll(nil)
        #expect(await outcome == nil)
    }
}
