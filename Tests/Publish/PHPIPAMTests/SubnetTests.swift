import HTTPClient
import Inventory
import JSON
import Planning
import TestServers
import Testing

@testable import PHPIPAM

/// Which subnet an address goes into. The provider never makes one.
@Suite(.serialized) struct SubnetTests {
    @Test(arguments: [[], ["--version", "1.3"], ["--version", "1.4"]])
    func aMissingSubnetIsReported(server: [String]) async throws {
        var rig = try await Rig(server, hasSubnet: false)
        try rig.add(101)
        let plan = try await rig.plan()
        #expect(plan.steps.isEmpty)
        #expect(
            plan.conflicts.map(\.reason)
                == [
                    "phpIPAM has no subnet that contains it in the section \(rig.section); "
                        + "create one there"
                ])
        try await rig.makeSubnet("\(rig.address(0))/24")
        try await rig.run()
        #expect(try await rig.isInStep())
    }

    @Test func theSmallestSubnetHasIt() async throws {
        var rig = try await Rig()
        let small = try await rig.makeSubnet(
            "\(rig.address(64))/26", ["masterSubnetId": .integer(rig.subnet)])
        try rig.add(101, host: 70)
        try rig.add(102, host: 130)
        try await rig.run()
        #expect(try await rig.row(70)?["subnetId"]?.integer == small)
        #expect(try await rig.row(130)?["subnetId"]?.integer == rig.subnet)
        // A subnet that somebody makes later moves nothing.
        try await rig.makeSubnet(
            "\(rig.address(128))/26", ["masterSubnetId": .integer(rig.subnet)])
        #expect(try await rig.isInStep())
    }

    @Test func aSubnetInTwoSectionsIsReported() async throws {
        var rig = try await Rig()
        let other = "other \(rig.section)"
        let answer = try await rig.client.send(
            .post, "sections/", body: ["name": .string(other)])
        try await rig.makeSubnet("\(rig.address(0))/24", section: answer.id)
        try rig.add(101)
        try await rig.run()
        #expect(try await rig.row(101)?["subnetId"]?.integer == rig.subnet)
        try rig.add(102)
        rig.settings.sections = [rig.section, other]
        rig.provider = try PHPIPAMProvider(rig.settings)
        let plan = try await rig.plan()
        // An address that phpIPAM has already stays where it is.
        #expect(plan.steps.isEmpty && plan.settled == 1)
        #expect(plan.conflicts.first?.reason.contains("name one as ipam.phpipam.sections") == true)
    }

    @Test func aSectionThatIsNotThereIsReported() async throws {
        var rig = try await Rig()
        rig.settings.sections = ["Severs \(rig.network)"]
        rig.provider = try PHPIPAMProvider(rig.settings)
        try rig.add(101)
        let reason = try await rig.plan().conflicts.first?.reason
        #expect(reason?.hasPrefix("phpIPAM has no section named Severs") == true)
    }

    @Test func oneAddressStandsInSeveralVRFs() async throws {
        var rig = try await Rig()
        let lab = "lab\(rig.network)"
        let domain = try #require(RoutingDomain(lab))
        try rig.add(101, host: 50)
        try rig.add(102, host: 50, domain: domain)
        var plan = try await rig.plan()
        #expect(plan.steps.count == 1)
        #expect(plan.conflicts.first?.reason.hasPrefix("phpIPAM has no VRF named \(lab)") == true)
        let vrf = try await rig.client.send(.post, "vrf/", body: ["name": .string(lab)])
        let number = try #require(vrf.id, "\(vrf.message)")
        // A strict section accepts a network only once.
        let section = try await rig.client.send(
            .post, "sections/", body: ["name": .string("\(lab) \(rig.section)")])
        rig.settings.sections = [rig.section, "\(lab) \(rig.section)"]
        rig.provider = try PHPIPAMProvider(rig.settings)
        let subnet = try await rig.makeSubnet(
            "\(rig.address(0))/24", section: section.id, ["vrfId": .integer(number)])
        try await rig.run()
        #expect(try await rig.isInStep())
        let rows = try await rig.client.send(.get, "addresses/search/\(rig.address(50))/").list()
        #expect(Set(rows.compactMap { $0["subnetId"]?.integer }) == [rig.subnet, subnet])
        rig.guests[rig.id(102)] = nil
        try await rig.run()
        plan = try await rig.plan()
        #expect(plan.steps.isEmpty && plan.settled == 1)
    }

    /// The row in the VRF is what somebody leaves who moves its subnet there.
    @Test func aRowInAnotherVRFStaysUntilItsSubnetHasATwin() async throws {
        var rig = try await Rig(hasSubnet: false)
        let lab = "lab\(rig.network)"
        let vrf = try await rig.client.send(.post, "vrf/", body: ["name": .string(lab)])
        let number = try #require(vrf.id, "\(vrf.message)")
        let moved = try await rig.makeSubnet("\(rig.address(0))/25", ["vrfId": .integer(number)])
        let section = try await rig.client.send(
            .post, "sections/", body: ["name": .string("\(lab) \(rig.section)")])
        rig.settings.sections = [rig.section, "\(lab) \(rig.section)"]
        let outer = try await rig.makeSubnet("\(rig.address(0))/24", section: section.id)
        rig.provider = try PHPIPAMProvider(rig.settings)
        try rig.add(101, domain: try #require(RoutingDomain(lab)))
        try await rig.run()
        try rig.add(101)
        let plan = try await rig.plan()
        #expect(plan.steps.isEmpty && plan.conflicts.count == 1)
        #expect(plan.conflicts.first?.reason.contains("proxmox.routing_domains") == true)
        #expect(try await rig.row(101)?["subnetId"]?.integer == moved)
        let twin = try await rig.makeSubnet(
            "\(rig.address(0))/25", section: section.id, ["masterSubnetId": .integer(outer)])
        rig.provider = try PHPIPAMProvider(rig.settings)
        #expect(Set(try await rig.run().map(\.action)) == [.create, .remove])
        #expect(try await rig.row(101)?["subnetId"]?.integer == twin)
    }

    /// phpIPAM answers 500 for the first and the last address, although the server did not fail.
    @Test func theEdgesOfASubnetAreReported() async throws {
        var rig = try await Rig()
        try rig.add(101, host: 255)
        try rig.add(102, host: 254)
        #expect(try await rig.run().count == 1)
        let plan = try await rig.plan()
        #expect(plan.steps.isEmpty && plan.conflicts.map(\.guest) == [rig.id(101)])
    }
}
