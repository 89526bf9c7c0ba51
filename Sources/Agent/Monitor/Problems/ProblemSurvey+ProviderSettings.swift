import AgentStatus
import ClusterMembership
import ClusterState
import ConfigurationFiles
import Inventory
import NodeEnrolment
import Problems
import StateStorage
import Threads

/// Finds hosts whose settings of providers differ from the leader's, or from a restored backup's.
extension ProblemSurvey {
    /// How long all hosts may take to read a change of the shared settings file.
    private static let settingsLag = Duration.seconds(8)
    /// A host that has been silent for so long is not asked.
    private static let doubt = Duration.seconds(3)

    /// On the leader: reports the hosts whose provider settings differ from its own.
    package func compareProviderSettings() async {
        var problems = await differingHosts()
        if !problems.isEmpty, parts.current.problems.problems(of: .providerSettings).isEmpty {
            await Task.pause(for: Self.settingsLag)
            problems = await differingHosts()
        }
        parts.set(problems, of: .providerSettings)
    }

    /// Reports the providers of a restored backup that this host's settings lack.
    func providersNotBack(_ view: StateView) -> [Problem] {
        guard !view.awaited.isEmpty, !peers.isWitness, let files else { return [] }
        return view.awaited.subtracting(files.settings.providerNames).sorted()
            .map(Problem.providerNotBack)
    }

    private func differingHosts() async -> [Problem] {
        guard let cluster, let own = files?.loaded.providers, await store.lead.isOurs else {
            return []
        }
        let silent = cluster.silentMembers.filter { $0.value >= Self.doubt }
        let others = await store.read(\.memberList).filter {
            $0.kind == .full && $0.node != cluster.identity.node
                && $0.host.site == cluster.host.site && silent[$0.node] == nil
        }
        return await others.concurrentMap { member -> Problem? in
            let keys = await cluster.answer(of: member, to: PeerRequest.providers.octets)
                .flatMap { PeerJSON.decode(ProviderDigests.self, $0) }?
                .differences(from: own)
            guard let keys, !keys.isEmpty else { return nil }
            return .providersDiffer(on: member.name, leader: cluster.nodeName, keys: keys)
        }.compactMap(\.self).sorted()
    }
}
