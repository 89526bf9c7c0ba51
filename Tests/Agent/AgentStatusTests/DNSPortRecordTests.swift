import AgentStatus
import Inventory
import Testing

@testable import AgentTestSupport

@Suite struct DNSPortRecordTests {
    private let first = Endpoint(address: .v4(IPv4Address(bits: 0x0A00_0001)), port: 53)
    private let second = Endpoint(address: .v4(IPv4Address(bits: 0x0A00_0002)), port: 53)

    @Test func aPortStaysYieldedAtTheHostsNextAddressUntilItIsAskedFor() throws {
        let directory = try TemporaryDirectory()
        var record = DNSPortRecord(dataDirectory: directory.path, followsHost: true)
        record.recordInUse(first)
        record = DNSPortRecord(dataDirectory: directory.path, followsHost: true)
        #expect(record.yielded(among: [second]) == second)
        record = DNSPortRecord(dataDirectory: directory.path, followsHost: false)
        record.recordInUse(first)
        #expect(record.yielded(among: [first]) == nil)
    }

    @Test func onlyPort53IsYieldedAndOnlyWhereItWasNeverAnswered() throws {
        let directory = try TemporaryDirectory()
        var record = DNSPortRecord(dataDirectory: directory.path, followsHost: false)
        let all = [first, Endpoint(address: second.address, port: 5300), second]
        record.recordAnswering(at: [first])
        for endpoint in all { record.recordInUse(endpoint) }
        #expect(record.yielded(among: all) == second)
        try directory.remove("port-53-in-use")
        record.recordInUse(second)
        #expect(record.yielded(among: all) == nil)
    }

    @Test func itIsYieldedAlthoughNothingCanBeWritten() {
        var record = DNSPortRecord(dataDirectory: "/dev/null/state", followsHost: true)
        record.recordInUse(first)
        #expect(record.yielded(among: [first]) == first)
    }
}
