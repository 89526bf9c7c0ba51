import ClusterState
import Control
import Inventory
import StateStorage
import Testing

@testable import AgentTestSupport
@testable import ControlServing
@testable import Operations

/// Nothing gets into the log that a member of the cluster's level would stop at.
@Suite struct LevelGateTests {
    /// The level that a request needs, its path and body, and how its refusal begins.
    private static let requests = """
        2|guests/101/hide|{}|this cluster cannot hide guests yet
        2|static-zones/add|{"zone":"a.test","days":1}|a zone that expires needs cluster level 2
        2|static-zones/undo|{"zone":"a.test"}|zone undo needs cluster level 2
        3|addresses/claim|{"subnet":"10.0.0.0/24","key":"a","follow_guest":true}|a claim that fol
        3|addresses/release|{"subnet":"10.0.0.0/24","key":"a","user":"b@pve"}|a claim that belongs
        4|addresses/claim|{"subnet":"10.0.0.0/24","id":"0123456789abcdef"}|a claim with an id
        4|addresses/claim|{"subnet":"10.0.0.0/24","name":"a","dry_run":true}|a claim for a certain
        4|guests/101/set|{"name":"a"}|guest set has to wait
        4|guests/999/unset|{}|guest unset has to wait
        4|addresses/add|{"address":"10.0.0.0/24","name":"a"}|address add has to wait
        4|addresses/remove|{"address":"10.0.0.9"}|address remove has to wait
        4|keys/remove|{"name":"a"}|this cluster cannot have keys yet
        4|undo|{}|undo has to wait
        5|guests/101/set|{"link":"80"}|links need version 0.5.0
        5|addresses/add|{"address":"10.0.0.9","name":"a","aliases":["b"]}|aliases of entries need
        5|records/remove|{"key":"a","older_than":1}|changing a key's records needs
        6|networks/add|{"network":"a","prefix":"10.9.0.0/24","probe":false}|this change of a net
        6|networks/set|{"network":"10.0.0.0/8","vlan":5}|this change of a network needs
        6|guests/101/set|{"link":"https:8443"}|such a link needs
        6|resolvers/watch|{"address":"10.0.0.53"}|watching resolvers needs
        6|records/add|{"name":"a.example.com.","type":"CAA","data":["0 issue \\"\\""]}|this clus
        """.split(separator: "\n")

    @Test(arguments: requests) func aRequestWaitsForItsLevel(line: Substring) async throws {
        let parts = line.split(separator: "|").map(String.init)
        let level = try #require(UInt32(parts[0]))
        let early = try await post(parts[1], parts[2], at: level - 1)
        #expect(early.error?.status == 503 && early.entries == 0)
        #expect(early.error?.problem.hasPrefix(parts[3]) == true)
        #expect(try await post(parts[1], parts[2], at: level).error?.status != 503)
    }

    @Test(arguments: [
        (Command.Body.forgetProvider("a"), UInt32(2)), (.restoreBackup(1, parts: 1), 3),
        (.edit(.undo(order: 1)), 4), (.keyed(.replaceSecret("a", sealed: [1])), 5),
    ])
    func aCommandAboveTheLevelStaysOutOfTheLog(command: Command.Body, level: UInt32) async throws {
        let (control, alone) = try await Subjects.sample(level: level - 1)
        let before = await alone.stateStore.state.index
        let receipt = try await alone.stateStore.submit(
            [.pausePublishing(true), command], atSeconds: 1)
        #expect(receipt.outcomes.map(\.refusal?.reason) == [.levelUnsupported, .levelUnsupported])
        let error = await #expect(throws: ControlError.self) {
            try await control.store.submit(command)
        }
        #expect(error?.status == 503)
        #expect(await alone.stateStore.state.index == before)
    }

    @Test(arguments: [(UInt32(4), false), (5, true)])
    func aConditionIsLeftOutBelowItsLevel(level: UInt32, isKept: Bool) async throws {
        let (_, alone) = try await Subjects.sample(level: level)
        let state = await alone.stateStore.state
        let key = UpdateKey(name: "a")
        let edit = EntryEdit([])
        let commands: [(whole: Command.Body, plain: Command.Body)] = [
            (.keyed(.setRights(key, former: key)), .keyed(.setRights(key))),
            (.edit(.entries(edit.expecting(state))), .edit(.entries(edit))),
        ]
        for (whole, plain) in commands {
            #expect(whole != plain && state.rules.readable(whole) == (isKept ? whole : plain))
        }
    }

    /// Returns the error of a request, and how many entries it has added to the log.
    private func post(_ path: String, _ body: String, at level: UInt32) async throws -> (
        error: ControlError?, entries: UInt64
    ) {
        let (control, alone) = try await Subjects.sample(level: level)
        let router = control.router
        let before = await alone.stateStore.state.index
        let (route, values, _) = try router.route("POST", "/v1/\(path)")
        let fields = try RequestFields(path: values, query: "", body: Array(body.utf8), for: route)
        var failure: ControlError?
        do {
            _ = try await router.reply(by: route, to: fields, within: ControlSettings())
        } catch {
            failure = error
        }
        return (failure, await alone.stateStore.state.index - before)
    }
}
