import Inventory
import Testing

@testable import ClusterState

/// What snapshots keep of a refusal.
@Suite struct RefusalValueTests {
    private let address: IPAddress
    private let gateway = AddressUse(.gateway, .gateway(.declared))

    init() throws { address = try #require(IPAddress("10.0.5.1")) }

    @Test func theReasonStaysWithTheValuesThatCallersDecideBy() throws {
        let kept: [Refusal: Refusal] = [
            .deposed(term: 8): .restored(.deposed), .inUse(vmid: 101): .inUse(vmid: 101),
            .excluded(address, use: gateway): .excluded(address, use: nil),
        ]
        for (refusal, read) in kept {
            let message = Outcome.refused(refusal).message
            #expect(try Outcome(message) == .refused(read))
            #expect(Outcome.refused(read).message == message)
        }
    }

    @Test func peopleSeeTheWordsOfTheManual() {
        #expect("\(Refusal.tooMany(.backupBytes))" == "too many bytes in the backup")
        #expect("\(Refusal.unusableRecord(.duplicateSet))" == "a record set is given twice")
        let excluded = Refusal.excluded(address, use: gateway)
        #expect("\(excluded)" == "10.0.5.1, a gateway, is never given out")
    }
}
