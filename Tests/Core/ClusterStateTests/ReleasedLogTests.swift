import ClusterState
import Foundation
import Inventory
import Records
import Testing
import Zones

/// At the level of the release before, `apply` gives what that release gives: its members are in
/// the cluster during an upgrade. Tests/Released/README.md says how the logs are recorded.
@Suite struct ReleasedLogTests {
    private static let file = URL(filePath: #filePath).deletingLastPathComponent()
        .appending(path: "../../Released/logs-7dea3bfd.json.gz")

    @Test func everyEntryGivesTheRecordedState() throws {
        let logs = try JSONDecoder().decode([RecordedLog].self, from: Self.unpacked())
        #expect(logs.count == RecordedLog.seeds.count)
        for log in logs {
            var state = try ReplicatedState(snapshot: Array(log.start))
            #expect(state.level == Level.v080)
            for (place, step) in log.steps.enumerated() {
                let effect = try step.entry.applicable(to: state).apply(to: &state)
                let result = RecordedLog.Result(effect, state)
                #expect(result == step.result, "seed \(log.seed), entry \(place): \(step.kind)")
                if result != step.result { break }
            }
        }
    }

    /// With `PIPAM_RECORD_LOGS=FILE`, it writes the logs of this version's level.
    @Test func aRecordingHasEveryKindOfEntry() throws {
        let path = ProcessInfo.processInfo.environment["PIPAM_RECORD_LOGS"]
        let seeds = RecordedLog.seeds.prefix(path == nil ? 4 : .max)
        let logs = try seeds.map { try RecordedLog(seed: $0) }
        let steps = logs.flatMap(\.steps)
        let accepted = Set(steps.filter(\.result.isAccepted).map(\.kind))
        #expect(Set(steps.map(\.kind)) == Set(EntryKind.all.map(\.name)))
        // There is no level to rise to.
        #expect(EntryKind.all.filter { !accepted.contains($0.name) } == [.members(.raiseLevel)])
        guard let path else { return }
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        try encoder.encode(logs).write(to: URL(filePath: path))
    }

    private static func unpacked() throws -> Data {
        let gzip = Process()
        let output = Pipe()
        gzip.executableURL = URL(filePath: "/bin/gzip")
        gzip.arguments = ["--decompress", "--stdout", file.path]
        gzip.standardOutput = output
        try gzip.run()
        let unpacked = try output.fileHandleForReading.readToEnd()
        gzip.waitUntilExit()
        try #require(gzip.terminationStatus == 0)
        return try #require(unpacked)
    }
}

/// A random log as bytes, so that later changes of `RandomLog` do not change it.
private struct RecordedLog: Codable {
    static let seeds: ClosedRange<UInt64> = 1...20

    struct Step: Codable {
        let kind: String
        let entry: Entry
        let result: Result
    }

    enum Entry: Codable {
        case proposal(Data)
        case membership(context: Data, voters: [UInt64], learners: [UInt64])
        case soleMember(node: String, replica: UInt64, serials: [String: UInt32], seconds: UInt64)
    }

    struct Result: Codable, Equatable {
        let isAccepted: Bool
        let refusals: [String]
        let digest: Data
    }

    let seed: UInt64
    /// The snapshot before the first step.
    let start: Data
    let steps: [Step]

    init(seed: UInt64) throws {
        let latest = DerivationRules.latest.level
        let log = try RandomLog(seed: seed, levels: latest...latest)
        self.seed = seed
        start = Data(log.start.snapshot())
        steps = log.steps.map {
            Step(kind: $0.kind.name, entry: Entry($0.entry), result: Result($0.effect, $0.state))
        }
    }
}

extension RecordedLog.Entry {
    init(_ entry: LogEntry) {
        switch entry {
        case .proposal(let bytes): self = .proposal(Data(bytes))
        case .membership(let change):
            self = .membership(
                context: Data(change.context.encoded()), voters: change.voters,
                learners: change.learners)
        case .soleMember(let member, let replica, let serials, let seconds):
            let numbers = serials.map { ("\($0.key)", $0.value.number) }
            self = .soleMember(
                node: "\(member.node)", replica: replica,
                serials: Dictionary(uniqueKeysWithValues: numbers), seconds: seconds)
        }
    }

    func applicable(to state: ReplicatedState) throws -> LogEntry {
        switch self {
        case .proposal(let bytes): return .proposal(Array(bytes))
        case .membership(let context, let voters, let learners):
            return .membership(
                try MembershipChange(context: Array(context), voters: voters, learners: learners))
        case .soleMember(let node, let replica, let numbers, let seconds):
            let serials = try numbers.map {
                (try StateUnderTest.name($0.key), SerialNumber($0.value))
            }
            return .soleMember(
                try #require(state.memberList.first { "\($0.node)" == node }), replica: replica,
                serials: Dictionary(uniqueKeysWithValues: serials), seconds: seconds)
        }
    }
}

extension RecordedLog.Result {
    init(_ effect: LogEntry.Effect, _ state: ReplicatedState) {
        self.init(
            isAccepted: effect.isAccepted,
            refusals: effect.outcomes.compactMap(\.refusal).map { "\($0.reason)" },
            digest: Data(state.digest.octets))
    }
}

extension EntryKind {
    fileprivate var name: String { "\(self)".replacing("ClusterStateTests.EntryKind.", with: "") }
}
