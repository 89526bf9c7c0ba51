import ClusterMembership
import ClusterState
import Control
import Imports
import StateStorage

extension EntryOperations {
    /// The fewest changes in a sample from which the import's size is estimated. With this many,
    /// the estimate is off by about 7 percent.
    private static let reliableChanges = 200
    /// A list is refused early only if its estimated size exceeds this percentage of the limit, so
    /// that no list that fits is refused.
    private static let marginPercent = 140

    func importFile(_ request: EntryImportRequest) async throws(ControlError) -> EditAnswer {
        if let sample = try ListSample(request.text, columns: request.columns) {
            try await store.catchUp()
            try Self.checkSize(by: sample, await store.state)
        }
        let list = try HostList(addressesIn: request.text, columns: request.columns)
        return try await editor.run(request) {
            _, state throws(ControlError) in
            let plan = try EntryImport(list, into: state)
            let file = claims.files.networkFile
            let pools = PoolImport(list.pools, into: state, file: file)
            if let refusal = list.lackOfHosts, pools.recorded.isEmpty { throw refusal }
            var edit = plan.edit
            edit.networks = pools.changes
            let advice = RangeAdvice(state, file: file)
            let ranges =
                advice.warnings(about: list.ranges)
                + advice.warnings(aboutPoolsOf: list, besides: pools.recorded)
            let warnings = plan.warnings + ranges
            let summary = plan.warningSummary.map { $0 + ranges }
            return try PlannedEdit(.entries(edit), in: state) { answer, state in
                answer.warnings = warnings
                answer.warningSummary = summary
                answer.tables = list.report.tables
                ListAnswers(list, in: state).report(to: &answer)
            }
        }
    }

    func export() async throws(ControlError) -> String {
        HostList.text(of: await store.read { $0.manualEntries })
    }

    /// Refuses a list that clearly cannot fit, without reading all of it. Its length alone does not
    /// tell, since free addresses and unchanged entries take no room.
    private static func checkSize(by sample: ListSample, _ state: ReplicatedState)
        throws(ControlError)
    {
        guard let edit = try? EntryImport(sample.list, into: state).edit,
            edit.changes.count >= reliableChanges
        else { return }
        let octets = Command(.edit(.entries(edit)), atSeconds: 0).encodedOctets * sample.oneIn
        if octets * 100 > StateStore.maximumOctets * marginPercent { throw .tooManyChanges }
    }
}
