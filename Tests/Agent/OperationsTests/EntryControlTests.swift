import Control
import Testing

@testable import Operations

@testable import AgentTestSupport

/// Entries and the addresses of guests in the control API.
@Suite struct EntryControlTests {
    private func entry(_ address: String, named name: String) -> EntryRequest {
        var request = EntryRequest(address: address)
        request.name = name
        return request
    }

    @Test(arguments: [
        ("10.0.0.255", "broadcast address of 10.0.0.0/24", "10.0.0.255/23"),
        ("10.0.0.0", "network address of 10.0.0.0/24", "10.0.0.0/6"),
    ])
    func theEdgesOfAGuestsNetworkAreRefused(
        address: String, reason: String, advice: String
    ) async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        var request = GuestSetRequest()
        request.vmid = 101
        request.addresses = [address]
        let ofGuest = await #expect(throws: ControlError.self) {
            try await control.guestEdits.set(request)
        }
        let ofEntry = await #expect(throws: ControlError.self) {
            try await control.entries.add(entry(address, named: "scanner"))
        }
        let error = try #require(ofEntry)
        #expect(ofGuest == error)
        #expect("\(error)".contains(reason))
        #expect(error.remedy.hasSuffix(advice))
        let advised = try await control.entries.add(entry(advice, named: "scanner"))
        #expect(advised.outcome == .done)
    }

    @Test(arguments: [
        ("plotter", "no entry has the name plotter"),
        ("scanner", "2 entries have the name scanner"), ("10.0.0.300", "not an IP address"),
    ])
    func aNameOfNoEntryOrOfTwoIsReported(text: String, reason: String) async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        for address in ["10.0.0.30", "2001:db8::30"] {
            _ = try await control.entries.add(entry(address, named: "scanner.example.com"))
        }
        let thrown = await #expect(throws: ControlError.self) {
            try await control.entries.remove(EntryRequest(address: text))
        }
        let error = try #require(thrown)
        #expect("\(error)".contains(reason))
    }

    @Test func aGuessedPrefixLengthRulesNoAddressOut() async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        var request = GuestSetRequest()
        request.vmid = 101
        request.addresses = ["10.7.7.255"]
        let ofGuest = try await control.guestEdits.set(request)
        let ofEntry = try await control.entries.add(entry("10.7.7.0", named: "scanner"))
        #expect(ofGuest.outcome == .done)
        #expect(ofEntry.outcome == .done)
    }
}
