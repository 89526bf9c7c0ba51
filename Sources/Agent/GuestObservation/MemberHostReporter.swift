import ClusterState
import Inventory
package import Logging
package import StateStorage
import Threads

/// Reports the cluster's members as hosts where no guests are read, since nothing else reports
/// hosts there. Their addresses are those at which other members reach them.
package struct MemberHostReporter: Sendable {
    private static let interval = Duration.seconds(5)

    let stateStore: StateStore
    let logger: Logger

    /// Creates the reporter; `run` starts it.
    package init(stateStore: StateStore, logger: Logger) {
        self.stateStore = stateStore
        self.logger = logger
    }

    /// Adds members that are missing among the hosts, until the task is cancelled.
    package func run() async {
        while !Task.isCancelled {
            if await stateStore.reportsForSite { await report() }
            await Task.pause(untilBeat: Self.interval)
        }
    }

    func report() async {
        guard await hostsWithMissingMembers() != nil else { return }
        do {
            // The list is written back whole, and a new leader may not have applied its log yet.
            try await stateStore.catchUp()
            guard let hosts = await hostsWithMissingMembers() else { return }
            try await stateStore.propose([.reportHosts(hosts)], atSeconds: WallClock.nowSeconds())
        } catch {
            logger.debug("cannot report hosts to the cluster: \(error), trying again")
        }
    }

    /// This site's hosts, with the members that are missing among them; `nil` if none is.
    private func hostsWithMissingMembers() async -> [Host]? {
        await stateStore.read { [site = stateStore.site] state in
            let hosts = state.hosts(at: site)
            let known = Set(hosts.map(\.id))
            let new = state.memberList.filter {
                $0.successor == nil && $0.host.site == site && !known.contains($0.host)
            }.compactMap(Host.init)
            return new.isEmpty ? nil : hosts + new
        }
    }
}

extension Host {
    /// Makes a host from a cluster member; `nil` for a witness or a member without an IP address.
    fileprivate init?(_ member: Member) {
        let addresses = member.addresses.compactMap { IPAddress(MemberAddress($0)?.host ?? "") }
        guard member.kind == .full, !addresses.isEmpty else { return nil }
        self.init(name: member.host.name, addresses: Set(addresses).sorted())
    }
}
