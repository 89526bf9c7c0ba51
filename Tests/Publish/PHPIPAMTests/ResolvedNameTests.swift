import Inventory
import JSON
import Planning
import Testing

@testable import PHPIPAM

/// A host name that phpIPAM has taken from pipam's PTR record is no edit.
@Suite(.serialized) struct ResolvedNameTests {
    private func names(_ current: String, was former: String, _ address: String) throws
        -> PointerNames
    {
        var names = PointerNames()
        names.current[try #require(IPAddress(address))] = [current]
        names.former = [former]
        return names
    }

    private func run(_ rig: Rig, _ names: PointerNames) async throws {
        var request = IPAMPlanRequest(.bringIntoStep, guests: rig.guests)
        request.names = rig.guests.mapValues { _ in names }
        let plan = try await rig.provider.plan(request)
        let outcome = await rig.provider.write(plan.steps) { () throws(ProviderError) in }
        #expect(outcome.done.count == plan.steps.count)
    }

    /// - Parameter isForgotten: the state no longer has the names when the claim ends.
    @Test(arguments: [false, true])
    func aClaimsRowGoesUnlessSomebodyTypedTheName(isForgotten: Bool) async throws {
        let rig = try await Rig()
        let pool = ClaimPool(try #require(CIDR("\(rig.address(0))/24")))
        for (host, name) in zip(1..., ["New.example.com", "old.example.com", "fax.example.com"]) {
            let bare = ClaimedAddress(
                UInt64(host), in: pool, at: IPAddress(rig.address(host)), for: ["door"])
            var named = bare
            named.names = try names("new.example.com", was: "old.example.com", rig.address(host))
            let last = isForgotten ? bare : named
            let server = try PHPIPAMAddresses(rig.settings) { _ in ClaimedAddresses([last]) }
            _ = try await server.allocate(
                bare.address, in: pool, as: .init(bare.number, for: "door"))
            try await rig.edit(host, ["hostname": .string(name)])
            if isForgotten { try await server.recordResolvedNames(of: [named]) }
            let kept = try await server.remove(bare.number).map(\.reason)
            #expect(kept == (host == 3 ? ["somebody set hostname"] : []))
        }
    }

    @Test func aRenamedGuestsFormerNameIsKnownFromItsRow() async throws {
        var rig = try await Rig()
        rig.settings.fields.remove(.hostname)
        rig.provider = try PHPIPAMProvider(rig.settings)
        try rig.add(101, "web")
        try await rig.run()
        try await rig.edit(101, ["hostname": .string("web.example.com")])
        try rig.add(101, "shop")
        try await run(rig, try names("shop.example.com", was: "shop.example.com", rig.address(101)))
        rig.guests = [:]
        try await rig.run()
        #expect(try await rig.row(101) == nil)
    }

    @Test(arguments: ["new.example.com", "old.example.com", "fax.example.com"], [true, false])
    func soDoesAGuests(name: String, writesNames: Bool) async throws {
        var rig = try await Rig()
        if !writesNames { rig.settings.fields.remove(.hostname) }
        rig.provider = try PHPIPAMProvider(rig.settings)
        try rig.add(101)
        try await rig.run()
        try await rig.edit(101, ["hostname": .string(name)])
        let names = try names("new.example.com", was: "old.example.com", rig.address(101))
        for _ in 1...2 { try await run(rig, names) }
        #expect(try await rig.row(101)?["hostname"]?.text == name)
        rig.guests = [:]
        try await rig.run()
        let isTyped = name.hasPrefix("fax") || name.hasPrefix("old") && writesNames
        #expect((try await rig.row(101) != nil) == isTyped)
    }
}
