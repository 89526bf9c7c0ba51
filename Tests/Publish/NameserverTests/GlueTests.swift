import Inventory
import Nameserver
import Records
import Testing

@Suite("RFC 9471: glue")
struct RFC9471 {
    @Test func section3_1GlueThatDoesNotFitSetsTC() throws {
        let glue = (0..<12).map {
            aaaa("ns\($0).sub.example.com.", "2001:db8::\($0)", "2001:db8:1::\($0)")
        }
        let servers = RecordSet(
            owner: name("sub.example.com."), type: .ns, ttlSeconds: 1,
            data: (0..<12).map { name("ns\($0).sub.example.com.").wire })
        let server = try TestServer(store(["example.com.": glue + [servers]]))
        #expect(try server.ask("x.sub.example.com", .a).isTruncated)
        let answer = try server.ask("x.sub.example.com", .a, over: .tcp)
        #expect(!answer.isTruncated && answer.additional.count == 24)
    }

    /// More servers than anybody has: sixty below the delegated name, and two beside it.
    @Test func section3_1AllOfManyServersHaveTheirAddressesOverTCP() throws {
        let inside = (0..<60).map { "ns\($0).sub.example.com." }
        let beside = ["a.example.com.", "ns.sub2.example.com."]
        let servers = RecordSet(
            owner: name("sub.example.com."), type: .ns, ttlSeconds: 1,
            data: (beside + inside).map { name($0).wire })
        let addresses = (beside + inside).map { a($0, "192.0.2.1") }
        let server = try TestServer(store(["example.com.": addresses + [servers]]))
        let answer = try server.ask("x.sub.example.com", .a, over: .tcp)
        #expect(!answer.isTruncated && answer.authority.count == 62)
        let owners = answer.additional.map(\.owner)
        #expect(Set(owners.prefix(60)) == Set(inside) && Set(owners.dropFirst(60)) == Set(beside))
        #expect(owners.count == 62)
    }
}
