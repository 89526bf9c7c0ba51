import ClusterMembership
package import ClusterState
package import Inventory
package import Logging
import Records
import ServiceLifecycle
package import StateStorage
import Threads

/// Makes sure that secondaries get the same zone from every node. It asks the other members for the
/// digest of each zone at the same serial. If most voters have other content than this node,
/// secondaries get nothing of the zone from here until the content is the same again. Queries are
/// answered all the same.
///
///                        most voters have something else
///        given out  ──────────────────────────────────────> withheld
///             <──────────────────────────────────────────
///                  most voters have the same (too few answers change nothing)
package struct ZoneGuard: Service {
    /// The time between two comparisons.
    private static let interval = Duration.seconds(15)

    let stateStore: StateStore
    let node: NodeID
    /// Asks a member; `nil` if it does not answer.
    let ask: @Sendable (Member, [UInt8]) async -> [UInt8]?
    /// Makes the name server withhold these zones from secondaries, and no others.
    let withhold: @Sendable (Set<DomainName>) -> Void
    let results: ComparisonResults
    let logger: Logger

    /// Creates the guard. `ask` queries a member; `withhold` sets the zones denied to secondaries.
    package init(
        stateStore: StateStore, node: NodeID,
        ask: @escaping @Sendable (Member, [UInt8]) async -> [UInt8]?,
        withhold: @escaping @Sendable (Set<DomainName>) -> Void, results: ComparisonResults,
        logger: Logger
    ) {
        self.stateStore = stateStore
        self.node = node
        self.ask = ask
        self.withhold = withhold
        self.results = results
        self.logger = logger
    }

    package func run() async throws {
        await cancelWhenGracefulShutdown {
            while !Task.isCancelled {
                await compare()
                await Task.pause(untilBeat: Self.interval)
            }
        }
    }

    /// Compares all zones once, and withholds or releases them.
    func compare() async {
        let members = await stateStore.read { $0.memberList }.filter { $0.successor == nil }
        guard let own = members.first(where: { $0.node == node }) else { return }
        let digests = await stateStore.digests
        let answers = await answers(of: members.filter { $0.node != node }, to: digests)
        let before = results.current
        var faults: [DomainName: ComparisonResults.ZoneResult] = [:]
        var confirmed = 0
        for apex in digests.zones {
            let majority = ZoneMajority(
                own: Array(digests.latest(of: apex).prefix(DigestRequest.serialLimit)),
                isVoter: own.isVoter, voters: members.count(where: \.isVoter),
                voices: answers.map { member, answer in
                    ZoneMajority.Voice(
                        node: member.node, isVoter: member.isVoter, sums: answer[apex] ?? [:])
                })
            let result = result(after: before[apex] ?? .init(), majority, members)
            if !result.isWell { faults[apex] = result }
            if majority.verdict == .confirmed { confirmed += 1 }
        }
        results.replace(with: faults, confirmed: confirmed)
        withhold(results.withheld)
        for apex in Set(before.keys).union(faults.keys).sorted() {
            logChange(apex, from: before[apex] ?? .init(), to: faults[apex] ?? .init())
        }
    }

    private func answers(
        of members: [Member], to digests: DigestHistory
    ) async -> [(Member, [DomainName: [SerialNumber: Digest128]])] {
        let requests = digests.requests.map { PeerRequest.digests($0).octets }
        let ask = ask
        return await members.concurrentMap { member in
            var answers: [DigestAnswer] = []
            for request in requests {
                guard let octets = await ask(member, request),
                    let part = PeerJSON.decode([DigestAnswer].self, octets)
                else { break }
                answers += part
            }
            let byZone = answers.compactMap { answer in
                DomainName(answer.zone).map { ($0, answer.sums) }
            }
            return (member, Dictionary(byZone, uniquingKeysWith: { $1 }))
        }
    }

    private func result(
        after former: ComparisonResults.ZoneResult, _ majority: ZoneMajority, _ members: [Member]
    ) -> ComparisonResults.ZoneResult {
        var result = former
        result.disputedSerial = nil
        switch majority.verdict {
        case .confirmed:
            result.withheldSerial = nil
            let nodes = Set(majority.divergentNodes)
            result.divergentNodes = members.filter { nodes.contains($0.node) }.map(\.name)
        case .outvoted(let serial):
            result.withheldSerial = serial
            result.divergentNodes = []
        case .disputed(let serial): result.disputedSerial = serial
        // Without enough answers, an earlier result stays.
        case .unknown: result.disputedSerial = former.disputedSerial
        }
        return result
    }

    private func logChange(
        _ apex: DomainName, from former: ComparisonResults.ZoneResult,
        to present: ComparisonResults.ZoneResult
    ) {
        var metadata: Logger.Metadata = ["zone": "\(apex)"]
        if let serial = present.withheldSerial, former.withheldSerial == nil {
            metadata["serial"] = "\(serial.number)"
            logger.error(
                """
                a zone is not what most voters have at the same serial; secondaries get nothing of \
                it from this host until it is
                """, metadata: metadata)
        } else if former.withheldSerial != nil, present.withheldSerial == nil {
            logger.notice("a zone is as most voters have it again", metadata: metadata)
        }
        if let serial = present.disputedSerial, former.disputedSerial == nil {
            metadata["serial"] = "\(serial.number)"
            logger.error(
                "hosts have different zones at one serial, and no majority says what is right",
                metadata: metadata)
        }
        let added = present.divergentNodes.filter { !former.divergentNodes.contains($0) }
        for name in added {
            metadata["host"] = "\(name)"
            logger.warning("a host has another zone than most voters", metadata: metadata)
        }
    }
}
