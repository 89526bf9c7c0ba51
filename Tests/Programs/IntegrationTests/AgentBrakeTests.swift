import Foundation
import HTTPClient
import TestServers
import Testing

extension PublishingTests {
    /// Mass removal is stopped, in our own zones and at the provider, each by its own brake.
    @Suite struct TheBrake {
        private static let guests = 101...200
        private static let aliases = 19

        /// 100 guests with 20 names each: 2,000 record sets in the zone, 100 in the reverse zone.
        private func makeLab() async throws -> PublishingLab {
            let guests = Self.guests.map { vmid in
                var guest = SampleGuest(vmid)
                let names = (1...Self.aliases).map { "\"a\(vmid)-\($0)\"" }
                guest.notes = "aliases = [\(names.joined(separator: ", "))]"
                return guest
            }
            return try await PublishingLab(guests) { settings in
                settings.head = "stopped = \"withdraw\""
                settings.mapping = "trust = \"all\""
            }
        }

        /// Stops guests and waits until the agent has seen it.
        private func stop(_ guests: some Sequence<Int>, at lab: PublishingLab) async throws {
            try await lab.all(guests, #""do": "set", "status": "stopped""#)
            #expect(try lab.agent.control("collect").status == 0)
        }

        /// The names in our own zone, and at PowerDNS.
        private func counts(_ lab: PublishingLab) throws -> [Int] {
            let (ours, theirs) = try lab.zoneAtBoth("example.com.")
            return [ours.count, theirs.count]
        }

        private func expectAddition(_ vmid: Int, at lab: PublishingLab) async throws {
            try await lab.cluster.command(SampleGuest(vmid).addition)
            #expect(try lab.agent.control("collect").status == 0)
            #expect(try lab.agent.addresses("vm\(vmid).example.com") == ["10.0.0.\(vmid)"])
            try await eventually("an addition reaches PowerDNS") {
                try await lab.powerDNS.sets()["vm\(vmid).example.com. A"] != nil
            }
        }

        @Test func sixHundredOfTwoThousand() async throws {
            let lab = try await makeLab()
            try await lab.start()
            #expect(try counts(lab) == [2_000, 2_000])
            #expect(try lab.agent.outcome(["health"]).status == 0)

            try await stop(101...130, at: lab)
            #expect(try counts(lab) == [2_000, 2_000])
            try await expectAddition(201, at: lab)
            let health = try lab.agent.outcome(["health"])
            #expect(health.status == 2)
            #expect(health.output.contains("record sets held back: "), "\(health)")
            let plan = try lab.agent.control("plan", "show", "--exit-code")
            #expect(plan.status == 2)
            #expect(plan.output.contains("600 held back"))
            #expect(
                plan.output.contains(
                    "30 of 101 guests removed or changed within an hour, more than 10"), "\(plan)")
            #expect(plan.output.contains("pipamctl plan apply --force lets it through once"))
            #expect(try lab.problems().contains { $0.contains("600 record sets held back") })

            // Forces the changes in our own zones alone: the provider has a brake of its own.
            let own = try lab.agent.control("plan", "apply", "--force", "--provider", "pipam")
            #expect(own.status == 0)
            try await eventually("PowerDNS's brake holds") { try lab.state() == "braked" }
            #expect(try counts(lab) == [1_401, 2_001])
            try await expectAddition(202, at: lab)
            #expect(try lab.agent.outcome(["health"]).status == 2)
            #expect(
                try lab.agent.control("plan", "show", "--provider", "powerdns").output
                    .contains("600 held back"))
            #expect(try lab.agent.control("plan", "apply").status == 2)
            #expect(try counts(lab) == [1_402, 2_002])
            #expect(try lab.agent.control("plan", "apply", "--force").status == 0)
            #expect(try counts(lab) == [1_402, 1_402])
            try await lab.inStep()
            #expect(try lab.agent.outcome(["health"]).status == 0)

            try await nibbling(at: lab)
        }

        /// Stops 29 % of the remaining guests several times, and at last forces it in both places.
        private func nibbling(at lab: PublishingLab) async throws {
            for guests in [131...150, 151...164, 165...174] {
                try await stop(guests, at: lab)
                #expect(try counts(lab) == [1_402, 1_402])
            }
            #expect(try lab.agent.outcome(["health"]).status == 2)
            let forced = try lab.agent.control("plan", "apply", "--force")
            #expect(forced.status == 0, "\(forced)")
            #expect(try counts(lab) == [522, 522])
            #expect(try lab.agent.outcome(["health"]).status == 0)
        }

        @Test func nineOfNine() async throws {
            let lab = try await PublishingLab(SampleGuest.several(9)) {
                $0.head = "stopped = \"withdraw\""
            }
            try await lab.start()
            try await stop(101...109, at: lab)
            #expect(try counts(lab) == [9, 9])
            #expect(try lab.agent.outcome(["health"]).status == 2)
            #expect(
                try lab.agent.control("plan", "show").output
                    .contains("9 of 9 guests removed or changed within an hour, more than 5"))
            // The guests run again.
            try await lab.all(101...109, #""do": "set", "status": "running""#)
            #expect(try lab.agent.control("collect").status == 0)
            #expect(try lab.agent.outcome(["health"]).status == 0)
            #expect(try counts(lab) == [9, 9])
        }

        /// All guests get new leases after a power cut: every name follows, without approval.
        @Test func allGuestsHaveNewAddresses() async throws {
            let lab = try await PublishingLab(SampleGuest.several(20)) { $0.quickInterval = 1 }
            try await lab.start()
            try await lab.all(101...120, #""do": "set", "status": "stopped""#)
            #expect(try lab.agent.control("collect").status == 0)
            for vmid in 101...120 {
                let guest = SampleGuest(vmid, address: "10.0.7.\(vmid)/16")
                try await lab.cluster.command(guest.readdressing)
                try await lab.cluster.command(
                    "{\"do\": \"set\", \"vmid\": \(vmid), \"status\": \"running\"}")
            }
            let start = ContinuousClock().now
            try await eventually("all names follow") {
                let zone = try lab.agent.control("zone", "show", "example.com.", "--zonefile")
                    .output
                return zone.split(separator: "\n").count { $0.contains("10.0.7.") } == 20
            }
            #expect(ContinuousClock().now - start < .seconds(5))
            try await lab.inStep()
            for zone in PublishingLab.zones {
                let (ours, theirs) = try lab.zoneAtBoth(zone)
                #expect(ours == theirs && ours.count == 20, "\(zone)")
            }
            #expect(try lab.agent.outcome(["health"]).status == 0)
        }

        @Test func whatIsInTheWayIsReportedByTheExitStatus() async throws {
            let lab = try await PublishingLab(SampleGuest.several(3), isApproved: false)
            try await lab.powerDNS.edit(
                "example.com.", [PowerDNSServer.set("vm102.example.com.", "A", "192.0.2.1")])
            try await lab.agent.start()
            #expect(try lab.agent.control("collect").status == 0)
            let applied = try lab.agent.control("plan", "apply")
            #expect(applied.status == 2, "\(applied)")
            #expect(applied.output.contains("1 conflict; see pipamctl conflicts"), "\(applied)")
            #expect(try counts(lab) == [3, 3])
        }

        /// One guest may be the last to go; all of several at once may not.
        @Test func theLastGuestsOfAZone() async throws {
            let lab = try await PublishingLab(SampleGuest.several(2)) {
                $0.head = "stopped = \"withdraw\""
                $0.quickInterval = 30
            }
            try await lab.start()
            try await stop([101, 102], at: lab)
            let plan = try lab.agent.control("plan", "show").output
            #expect(plan.contains("held back: the last "), "\(plan)")
            #expect(try lab.agent.outcome(["health"]).status == 2)
            #expect(try lab.agent.control("plan", "apply", "--force").status == 0)
            #expect(try counts(lab) == [0, 0])
            #expect(try lab.agent.outcome(["health"]).status == 0)
        }
    }
}
