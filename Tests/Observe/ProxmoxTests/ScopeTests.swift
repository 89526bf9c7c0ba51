import HTTPClient
import Inventory
import Problems
import Testing

@testable import Proxmox

/// With an agent on each host, each agent reads the guests of its host. The leader also reads the
/// hosts, and guests that no other agent reads.
@Suite struct ScopeTests {
    private static let list = VM.list(
        VM.item(), VM.item(node: "pve2", vmid: 200), VM.item(node: "pve4", vmid: 400)
    )
    private static let other = GuestID(vmid: 200, incarnation: "bbbb")

    @Test func onlyTheGuestsOfANodeAreAskedAndReported() throws {
        var cluster = try VM.cluster()
        let collection = try cluster.collect(.full, in: .only(["pve1"]), list: Self.list)
        #expect(collection.reports.map(\.guest.id) == [VM.id])
        #expect(collection.hosts == [])
        #expect(cluster.asked.contains("/nodes/pve1/network"))
        #expect(!cluster.asked.contains { $0.contains("pve2") || $0.contains("pve4") })
        #expect(collection.problems == [])
    }

    @Test func theOthersAreLeftToTheirNodes() throws {
        var cluster = try VM.cluster()
        try cluster.answer("/nodes/pve4/qemu/400/config?current=1", VM.configuration())
        let collection = try cluster.collect(
            .full, in: .allBut(["pve1", "pve2"]), list: Self.list)
        #expect(collection.reports.map(\.guest.id.vmid) == [400])
        #expect(collection.hosts.map(\.name) == ["pve1", "pve2", "pve3"])
        #expect(!cluster.asked.contains { $0.contains("/qemu/100") || $0.contains("/qemu/200") })
    }

    @Test func aNewLeaderReportsNoHostsThatItReadBefore() throws {
        var cluster = try VM.cluster()
        _ = try cluster.collect(.full, in: .only(["pve1"]), list: Self.list)
        try cluster.status(["pve1": true, "pve2": true, "pve3": true, "pve4": true])
        let leading = CollectionScope.allBut(["pve2", "pve4"])
        #expect(try cluster.collect(.changes, in: leading, list: Self.list).hosts == [])
        #expect(try cluster.collect(.full, in: leading, list: Self.list).hosts.count == 4)
        #expect(try cluster.collect(.changes, in: .cluster, list: Self.list).hosts.count == 4)
    }

    @Test(arguments: [(held: "/access/permissions", hosts: 3), (held: "/cluster/status", hosts: 0)])
    func aNewLeaderReportsTheHostsThatAFullCollectionUnderWayHasRead(held: String, hosts: Int)
        throws
    {
        var cluster = try VM.cluster()
        _ = try cluster.collect(.full, in: .only(["pve1"]), list: Self.list)
        cluster.held = [held]
        let list = try #require(ResourceList(try Fixture.json(Self.list)))
        cluster.collector.begin(
            .full, in: .only(["pve1"]), list: list, known: [:], now: cluster.now)
        cluster.run()
        #expect(!cluster.collector.finish(isLate: false).endsFullCollection)
        #expect(try cluster.collect(.changes, in: .cluster, list: Self.list).hosts.count == hosts)
    }

    @Test func aNewLeaderTakesNoAddressesFromANetworkOfItsEarlierTerm() throws {
        var cluster = try VM.cluster()
        func partlySeen(isOnline: Bool) throws -> Set<String> {
            try cluster.status(["pve1": true, "pve2": isOnline])
            for name in ["pve1", "pve2"] {
                try cluster.answer("/nodes/\(name)/network", fixture: "nodes_network")
            }
            return try cluster.collect(.full, list: Self.list).partlySeenHosts
        }
        #expect(try partlySeen(isOnline: true) == [])
        #expect(try partlySeen(isOnline: false) == [])
        _ = try cluster.collect(.full, in: .only(["pve1"]), list: Self.list)
        #expect(try partlySeen(isOnline: false) == ["pve2"])
        #expect(try partlySeen(isOnline: true) == [])
    }

    @Test func whoMovedAwayIsNoLongerPolledAndNotGone() throws {
        var cluster = try VM.cluster()
        _ = try cluster.collect(.full, in: .only(["pve1"]), list: Self.list)
        let moved = VM.list(VM.item(node: "pve2"))
        let collection = try cluster.collect(
            .full, in: .only(["pve1"]), list: moved, known: [VM.id: VM.place])
        #expect(collection.reports.isEmpty)
        #expect(collection.gone.isEmpty)
    }

    @Test(arguments: [CollectionScope.only(["pve1"]), .allBut(["pve2"])])
    func whoMovedAwayIsNotAskedForAtItsFormerNode(scope: CollectionScope) throws {
        var cluster = try VM.cluster()
        #expect(try cluster.poll(Self.list, in: scope).collection.reports.count == 1)
        let moved = VM.list(VM.item(node: "pve2"), VM.item(node: "pve2", vmid: 200))
        cluster.now += .seconds(3600)
        let (collection, read) = try cluster.poll(moved, in: scope)
        #expect(cluster.asked == [] && collection.reports == [] && read == 1)
        #expect(try cluster.poll(Self.list, in: scope).collection.reports.count == 1)
    }

    @Test func aGuestOfAnotherSiteIsNotLookedFor() throws {
        var cluster = try VM.cluster()
        let path = "/nodes/pve1/qemu/300/config?current=1"
        cluster.fail(path, .missing(call: path, message: "does not exist"))
        let id = GuestID(vmid: try #require(VMID("lab:300")), incarnation: "")
        let place = GuestPlace(vmid: 300, kind: .qemu, node: "pve1")
        let collection = try cluster.collect(
            .full, in: .only(["pve1"]), list: Self.list, known: [id: place])
        #expect(collection.gone == [] && !cluster.asked.contains(path))
    }

    @Test func whoIsMissingElsewhereIsForOthersToProve() throws {
        var cluster = try VM.cluster()
        let path = "/nodes/pve2/qemu/200/config?current=1"
        cluster.fail(path, .missing(call: path, message: "does not exist"))
        let known = [Self.other: GuestPlace(vmid: 200, kind: .qemu, node: "pve2")]
        let mine = try cluster.collect(
            .full, in: .only(["pve1"]), list: VM.list(VM.item()), known: known)
        #expect(mine.gone == [])
        let theirs = try cluster.collect(
            .full, in: .only(["pve2"]), list: VM.list(VM.item()), known: known)
        #expect(theirs.gone == [Self.other])
    }
}
