import HTTPClient
import Inventory
import JSON
import Planning
import TestServers
import Testing

@testable import PHPIPAM

/// Addresses that phpIPAM allocates for claims, and addresses there that belong to others.
@Suite(.serialized) struct AddressServerTests {
    private func place(_ rig: Rig, _ length: Int = 24) throws -> ClaimPool {
        ClaimPool(try #require(CIDR("\(rig.address(0))/\(length)")), in: .global)
    }

    private func host(_ rig: Rig, _ number: Int) throws -> IPAddress {
        try #require(IPAddress(rig.address(number)))
    }

    @Test func addressesAreMadeAndFoundAgain() async throws {
        let rig = try await Rig()
        let server = try PHPIPAMAddresses(rig.settings)
        let place = try place(rig)
        let other = try await rig.client.send(
            .post, "addresses/",
            body: ["ip": .string(rig.address(1)), "subnetId": .integer(rig.subnet)])
        #expect(other.isSuccess)
        let next = try await server.allocate(nil, in: place, as: AddressLabel(7, for: "web"))
        #expect(next?.address == (try host(rig, 2)))
        #expect(try await server.find(7) == next)
        let exact = try host(rig, 50)
        #expect(
            try await server.allocate(exact, in: place, as: AddressLabel(8, for: "db"))?.address
                == exact)
        #expect(try await server.allocate(exact, in: place, as: AddressLabel(9, for: "a")) == nil)
        #expect(try await server.held(in: place) == [try host(rig, 1)...host(rig, 1)])
        for number in [7, 7, 8, 9] { try await server.remove(UInt64(number)) }
        #expect(try await server.find(7) == nil)
        #expect(try await server.held(in: place).count == 1)
    }

    @Test func aGuestTakesItsAddressOver() async throws {
        var rig = try await Rig()
        let server = try PHPIPAMAddresses(rig.settings)
        let place = try place(rig)
        _ = try await server.allocate(nil, in: place, as: AddressLabel(1, for: "web"))
        _ = try await server.allocate(nil, in: place, as: AddressLabel(2, for: "db"))
        try rig.add(101, host: 1)
        try await rig.run()
        // The claim ends, and the guest keeps its address.
        try await server.remove(1)
        #expect(try await server.find(2) != nil)
        #expect(try await rig.isInStep())
    }

    @Test func aMissingSubnetIsReported() async throws {
        let rig = try await Rig()
        let server = try PHPIPAMAddresses(rig.settings)
        let other = try place(rig, 25)
        let error = await #expect(throws: ProviderError.self) {
            try await server.allocate(nil, in: other, as: AddressLabel(1, for: "a"))
        }
        #expect(error?.reason.contains("no subnet \(other.subnet)") == true)
    }

    /// A subnet that is marked as full offers no address, but a guest's address is still entered
    /// there.
    @Test func aFullSubnetGivesNoAddress() async throws {
        var rig = try await Rig()
        let server = try PHPIPAMAddresses(rig.settings)
        let full = try await rig.makeSubnet(
            "\(rig.address(64))/26",
            ["masterSubnetId": .integer(rig.subnet), "isFull": .integer(1)])
        let held = try host(rig, 64)...host(rig, 127)
        #expect(try await server.held(in: place(rig)) == [held])
        let part = ClaimPool(try #require(CIDR("\(rig.address(64))/27")), in: .global)
        #expect(try await server.held(in: part) == [held])
        try rig.add(101, host: 70)
        try await rig.run()
        #expect(try await rig.row(70)?["subnetId"]?.integer == full)
    }

    @Test func aSubnetThatOthersLieInIsReported() async throws {
        let rig = try await Rig()
        let server = try PHPIPAMAddresses(rig.settings)
        _ = try await rig.makeSubnet(
            "\(rig.address(64))/26", ["masterSubnetId": .integer(rig.subnet)])
        let error = await #expect(throws: ProviderError.self) {
            try await server.allocate(nil, in: place(rig), as: AddressLabel(1, for: "a"))
        }
        #expect(error?.reason.contains("it contains other subnets") == true)
        #expect(error?.remedy.contains("\(rig.address(64))/26") == true)
    }
}
