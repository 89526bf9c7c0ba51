import HTTPClient
import Inventory
import Problems
import Testing

@testable import Proxmox

/// Lists of guests are compared by their octets, without reading them as JSON.
@Suite struct ListDigestTests {
    private static func body(_ items: String...) -> [UInt8] {
        Array(#"{"data": [\#(items.joined(separator: ","))]}"#.utf8)
    }

    private static func value(_ body: [UInt8]) -> UInt64? {
        ListDigest(body)?.value(in: .cluster)
    }

    private static func list(_ body: [UInt8]) -> ResourceList? {
        ListDigest(body).flatMap { ResourceList(document: body, $0) }
    }

    private static let one = body(VM.item(more: #", "name": "web1", "cpu": 0.25"#))

    @Test(arguments: [
        body(VM.item(more: #", "name": "web1", "cpu": 0.5, "netin": 4, "mem": 7"#)),
        body(VM.item(uptime: 200, more: #", "name": "web1""#)),
        body(VM.item(more: #", "name": "web1", "more": {"name": ["]", "\"", 1]}"#)),
        Array(#" {"success": 1, "data":\#n[ {"name" : "web1", "#.utf8)
            + Array(#""vmid":100,"type":"qemu","node":"pve1","uptime":"1","#.utf8)
            + Array(#""status":"running"}]} "#.utf8),
    ])
    func whatIsNotReadMakesNoDifference(other: [UInt8]) throws {
        let value = try #require(Self.value(Self.one))
        #expect(value == Self.value(other))
    }

    @Test(arguments: [
        VM.item("stopped"), VM.item(node: "pve2"), VM.item(vmid: 101),
        VM.item().replacing("qemu", with: "lxc"), VM.item(more: #", "name": "web""#),
        VM.item(more: #", "tags": "a""#), VM.item(more: #", "lock": "backup""#),
        VM.item(more: #", "template": 1"#), VM.item(more: #", "pool": "p""#),
        VM.item(more: #", "maxcpu": 9"#), VM.item(more: #", "maxmem": 9"#),
        VM.item(more: #", "maxdisk": 9"#),
    ])
    func everythingThatIsReadMakesADifference(item: String) throws {
        let plain = Self.body(VM.item())
        let other = Self.body(item)
        let value = try #require(Self.value(plain))
        #expect(value != Self.value(other))
        // The digests of the entries differ too.
        #expect(Self.list(other)?.entries.values.first != Self.list(plain)?.entries.values.first)
    }

    @Test func theOrderOfGuestsMakesNoDifferenceAndTheirNumberDoes() throws {
        let first = VM.item(vmid: 100)
        let second = VM.item(vmid: 101)
        let both = try #require(Self.value(Self.body(first, second)))
        #expect(both == Self.value(Self.body(second, first)))
        #expect(both != Self.value(Self.body(first)))
        #expect(both != Self.value(Self.body(first, second, second)))
        let swapped = Self.body(
            VM.item(vmid: 100, more: #", "name": "a""#),
            VM.item(vmid: 101, more: #", "name": "b""#))
        let crossed = Self.body(
            VM.item(vmid: 100, more: #", "name": "b""#),
            VM.item(vmid: 101, more: #", "name": "a""#))
        #expect(Self.value(swapped) != Self.value(crossed))
    }

    @Test func uptimesStandBesideTheDigest() throws {
        let item = VM.item(vmid: 7_000, uptime: 200)
        let digest = try #require(ListDigest(Self.body(item, VM.item(vmid: 101))))
        #expect(digest.items.map(\.vmid) == [7_000, 101])
        #expect(digest.items.map(\.uptimeSeconds) == [200, 100])
    }

    @Test func eachNodeHasADigestOfItsOwn() throws {
        let mine = VM.item()
        let other = VM.item(node: "pve2", vmid: 101)
        let before = try #require(ListDigest(Self.body(mine, other)))
        let after = try #require(
            ListDigest(Self.body(mine, VM.item("stopped", node: "pve2", vmid: 101))))
        #expect(before.nodes.map(\.name) == ["pve1", "pve2"])
        #expect(before.value(in: .only(["pve1"])) == after.value(in: .only(["pve1"])))
        #expect(before.value(in: .only(["pve2"])) != after.value(in: .only(["pve2"])))
    }

    @Test func aNodeIsNotifiedOfChangesAndRestartsOfItsGuests() throws {
        var lists = GuestLists()
        let first = lists.follow(
            try #require(
                ListDigest(Self.body(VM.item(), VM.item(node: "pve2", vmid: 101))))
        )
        let same = lists.follow(
            try #require(
                ListDigest(
                    Self.body(VM.item(uptime: 102), VM.item(node: "pve2", vmid: 101)))))
        #expect(first.count == 2)
        #expect(first == same)
        let restarted = lists.follow(
            try #require(
                ListDigest(
                    Self.body(VM.item(uptime: 2), VM.item(node: "pve2", vmid: 101)))))
        #expect(restarted["pve1"] != same["pve1"])
        #expect(restarted["pve2"] == same["pve2"])
    }

    @Test(arguments: [
        "", "[]", "{}", #"{"data": {}}"#, #"{"data": null}"#, #"{"data": [1]}"#,
        #"{"data": [{}]}"#, #"{"data": []} x"#, #"{"data": [], "data": []}"#,
        #"{"data": [{"vmid": 100, "vmid": 101}]}"#, #"{"data": [{"vmid": "x"}]}"#,
        #"{"data": [{"vmid": 99999999999}]}"#, #"{"data": [{"vmid": 100, "uptime": 1.5}]}"#,
        #"{"data": [{"vmid": 100, "na\u006de": "a"}]}"#, #"{"data": [{"vmid": 100,}]}"#,
        #"{"data": [{"vmid": 100, "name": "a", "name": "b"}]}"#, #"{"data": [{"vmid": 100}]}"#,
        #"{"data": [{"vmid": 100, "node": "a/b"}]}"#, #"{"data": [{"vmid": 100, "node": 1}]}"#,
    ])
    func anUnusualAnswerHasToBeRead(text: String) {
        #expect(ListDigest(Array(text.utf8)) == nil)
    }

    @Test func aTruncatedAnswerHasToBeRead() throws {
        let body = try Fixture.octets("cluster_resources_type_vm")
        let end = try #require(body.lastIndex(of: UInt8(ascii: "}")))
        #expect(ListDigest(body) != nil)
        for length in 0...end { #expect(ListDigest(Array(body[..<length])) == nil) }
    }

    @Test func readingOneByOneGivesWhatReadingAllGives() throws {
        let body = try Fixture.octets("cluster_resources_type_vm")
        let whole = try #require(
            ResourceList(try Fixture.data("cluster_resources_type_vm")))
        let parts = try #require(Self.list(body))
        #expect(parts.entries == whole.entries)
        #expect(parts.uptimes == whole.uptimes)
        #expect(parts.isComplete == whole.isComplete)
        #expect(!whole.entries.isEmpty)
        // The scan skips values that are no JSON without noticing.
        let wrong = Self.body(VM.item(more: #", "cpu": 1.2.3"#))
        #expect(ListDigest(wrong) != nil)
        #expect(Self.list(wrong) == nil)
    }
}

/// Collections from a list that is the same as the last one.
@Suite struct ResumedCollectionTests {
    private static func digest(_ list: String) throws -> ListDigest {
        try #require(ListDigest(Array(#"{"data": \#(list)}"#.utf8)))
    }

    /// A cluster after a full collection, with the digest of its list.
    private static func collected(_ list: String) throws -> SimulatedCluster {
        var cluster = try VM.cluster()
        _ = try cluster.collect(.full, list: list, digest: digest(list))
        cluster.now += .seconds(2)
        return cluster
    }

    @Test func nothingIsAskedAndNothingReported() throws {
        var cluster = try Self.collected(VM.list(VM.item()))
        let digest = try Self.digest(VM.list(VM.item(uptime: 102)))
        let answer = cluster.resume(digest)
        let collection = try #require(answer)
        #expect(cluster.asked == [])
        #expect(collection.reports == [])
        #expect(collection.problems == [])
    }

    @Test func anotherListHasToBeRead() throws {
        var cluster = try Self.collected(VM.list(VM.item()))
        let other = try Self.digest(VM.list(VM.item("stopped")))
        let different = cluster.resume(other)
        #expect(different == nil)
        let same = try Self.digest(VM.list(VM.item()))
        let narrower = cluster.resume(same, in: .only(["pve1"]))
        #expect(narrower == nil)
        let equal = cluster.resume(same)
        #expect(equal != nil)
        // Since then a list without digest was read.
        _ = try cluster.collect(.changes, list: VM.list(VM.item()))
        let afterwards = cluster.resume(same)
        #expect(afterwards == nil)
    }

    @Test func aListWithStrangeItemsHasToBeReadEachTime() throws {
        let list = VM.list(VM.item(), #"{"type": "qemu", "vmid": 5, "node": "pve1"}"#)
        var cluster = try Self.collected(list)
        let strange = try cluster.resume(Self.digest(list))
        #expect(strange == nil)
    }

    /// The guest's uptime was 2 s when its list was read, and 5,000 s shortly before the restart.
    @Test func aRestartIsSeenByTheUptime() throws {
        var cluster = try Self.collected(VM.list(VM.item(uptime: 2)))
        let late = try Self.digest(VM.list(VM.item(uptime: 5_000)))
        let later = cluster.resume(late)
        #expect(later != nil)
        let restarted = VM.list(VM.item(uptime: 9))
        let anew = try cluster.resume(Self.digest(restarted))
        #expect(anew == nil)
        _ = try cluster.collect(
            .changes, list: restarted, digest: try Self.digest(restarted))
        #expect(cluster.asked == [VM.config, VM.interfaces, VM.hostName])
    }

    @Test func onlyWhatChangedIsRead() throws {
        var cluster = try VM.cluster()
        let list = try cluster.stopped(100..<150)
        #expect(try cluster.poll(list).read == 50)
        #expect(try cluster.poll(list).read == 0)
        let changed = list.replacing(
            VM.item("stopped", vmid: 120),
            with: VM.item("stopped", vmid: 120, more: #", "tags": "a""#))
        let poll = try cluster.poll(changed)
        #expect(poll.read == 1)
        #expect(poll.collection.reports.map(\.guest.id.vmid) == [120])
        #expect(cluster.asked == ["/nodes/pve1/qemu/120/config?current=1"])
        // Guests that are no longer listed are not read.
        let fewer = try cluster.poll(try cluster.stopped(100..<110))
        #expect(fewer.read == 0)
        #expect(cluster.collector.guests.count == 10)
    }

    @Test func aPollThatIsDueIsMade() throws {
        let list = VM.list(VM.item())
        var cluster = try Self.collected(list)
        cluster.now += .seconds(600)
        let answer = try cluster.resume(Self.digest(list))
        let collection = try #require(answer)
        #expect(cluster.asked == [VM.interfaces, VM.hostName])
        #expect(collection.reports.count == 1)
    }

    @Test func aConfigurationThatIsMissingIsAskedForAgain() throws {
        let list = VM.list(VM.item())
        var cluster = try VM.cluster()
        let timeOut = ProxmoxError.forbidden(call: VM.config, message: "not now")
        cluster.fail(VM.config, timeOut)
        _ = try cluster.collect(.full, list: list, digest: try Self.digest(list))
        try cluster.answer(VM.config, VM.configuration())
        let answer = try cluster.resume(Self.digest(list))
        let collection = try #require(answer)
        #expect(cluster.asked == [VM.config, VM.interfaces, VM.hostName])
        #expect(collection.reports.first?.addresses == .observed)
    }
}
