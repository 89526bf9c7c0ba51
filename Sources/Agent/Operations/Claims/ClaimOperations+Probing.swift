import AddressAllocation
import ClusterState
import Control
import ControlServing
import Inventory

extension ClaimOperations {
    /// The probe that checks whether a device uses a candidate address; `nil` if probing is off.
    func deviceProbe(for request: ClaimRequest) async -> (
        @Sendable (IPAddress) async -> ProbeResult
    )? {
        let pool = request.pool
        let isOff = await store.read { [file = files.networkFile] state in
            NetworkResolver(state, file: file).stated(overlapping: pool).contains {
                $0.network.probes == false
            }
        }
        guard let askNeighbour = network.askNeighbour, !isOff else { return nil }
        guard pool.routingDomain == .global else {
            return { _ in .impossible(reason: "the hosts are not in its routing domain") }
        }
        let throughRouters = request.isChosenHere ? network.probe : nil
        return { address in
            let result = await askNeighbour(address, pool.subnet)
            guard case .impossible = result, let throughRouters else { return result }
            return await throughRouters(address) ? .answered(nil) : .silent
        }
    }
}

extension DeviceWarning {
    /// The warning as text. MAC addresses are left out for a token without read access.
    func text(about address: IPAddress) -> String {
        let mayRead = RemoteCaller.current?.user.right != .nothing
        let name = { (mac: MACAddress?) in
            mac.flatMap { mayRead ? "the device \($0)" : nil } ?? "a device"
        }
        return switch self {
        case .answers(let mac): "\(name(mac)) answers at \(address), so it may be in use"
        case .seen(let device):
            "\(name(device.mac)) was seen at \(address) on \(device.lastDay), so it may be in use"
        case .notProbed(let reason): "\(address) was not probed for devices, since \(reason)"
        }
    }
}
