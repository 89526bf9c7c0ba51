package import ClusterState
package import Inventory
import Synchronization

/// This host's means to ask who uses the addresses of one network.
package struct NetworkProbe: Sendable {
    /// Probes an address. A fresh result takes longer, and rests on no earlier answer.
    package typealias Question = @Sendable (IPAddress, _ isFresh: Bool) async -> ProbeResult

    let ask: Question
    let memory: ProbeMemory

    package init(memory: ProbeMemory, ask: @escaping Question) {
        self.ask = ask
        self.memory = memory
    }
}

/// What this host's probes have lately found, and the cluster's devices do not show. They leave out
/// a server with many addresses, and answers without a MAC address.
package final class ProbeMemory: Sendable {
    /// What is known of one network.
    struct Findings {
        /// The addresses at which each MAC address has answered.
        var answered: [MACAddress?: Set<IPAddress>] = [:]
        /// `nil` until a claim has needed it.
        var survey: ProxySurvey?
    }

    /// How long findings count, from the first one in their network.
    private static let keptSeconds: UInt64 = 600
    /// The most networks with findings. Those of a further one replace all.
    private static let networkLimit = 256

    private let networks = Mutex<[ClaimPool: (findings: Findings, endSeconds: UInt64)]>([:])

    package init() {}

    func findings(in pool: ClaimPool, atSeconds now: UInt64) -> Findings {
        networks.withLock { $0[pool].flatMap { now < $0.endSeconds ? $0.findings : nil } }
            ?? Findings()
    }

    func add(_ new: Findings, in pool: ClaimPool, atSeconds now: UInt64) {
        guard !new.answered.isEmpty || new.survey != nil else { return }
        networks.withLock { networks in
            networks = networks.filter { now < $0.value.endSeconds }
            if networks[pool] == nil, networks.count >= Self.networkLimit { networks = [:] }
            var known = networks[pool] ?? (Findings(), now + Self.keptSeconds)
            known.findings.answered.merge(new.answered) { $0.union($1) }
            known.findings.survey = new.survey ?? known.findings.survey
            networks[pool] = known
        }
    }
}
