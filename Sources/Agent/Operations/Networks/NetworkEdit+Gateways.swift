import ClusterState
import Control
import Inventory
import Monitor
import Problems
import StateStorage

extension NetworkEdit {
    /// Throws if the change gives new guests a gateway that cannot work. It judges only what the
    /// request brings about, so a gateway that is odd already blocks no other edit.
    ///
    /// - Parameter former: the network before the change.
    func checkGateways(after change: NetworkChange, of former: ClaimPool) throws(ControlError) {
        guard let new = change.new?.network else { return }
        let prefix = new.prefix
        if request.gateways != nil {
            for gateway in new.gateways {
                guard let edge = prefix.edge(at: gateway) else { continue }
                throw .invalid(
                    "the gateway \(gateway) is the \(edge) address of \(prefix)",
                    remedy: "give the router's address")
            }
            return
        }
        guard prefix != former.subnet else { return }
        let known = networks[former]
        let lost = known.network.gateways.filter { former.subnet.admits(gateway: $0) }
            .filter { !prefix.admits(gateway: $0) }
        guard !lost.isEmpty, let gateway = gateways(after: change).first(where: lost.contains)
        else { return }
        let place = prefix.edge(at: gateway).map { "the \($0) address of" } ?? "outside"
        throw .invalid(
            "the gateway \(gateway) would be \(place) \(prefix)",
            remedy: commandAdvice(
                onPage: "change the gateway too, or erase it",
                "give the gateway too: \(known.setCommand) --prefix \(prefix) --gateway ADDRESS"))
    }

    /// The network's gateways once the change is made. One that only guests show may go with them.
    private func gateways(after change: NetworkChange) -> [IPAddress] {
        guard let new = change.new?.network else { return [] }
        guard new.gateways.isEmpty else { return new.gateways }
        let after = state.dryRun(Command(.changeNetwork(change), atSeconds: state.clockSeconds))
        return NetworkResolver(after.state, file: networks.file)[new.pool].network.gateways
    }
}

extension CIDR {
    fileprivate func admits(gateway: IPAddress) -> Bool {
        contains(gateway) && edge(at: gateway) == nil
    }
}
