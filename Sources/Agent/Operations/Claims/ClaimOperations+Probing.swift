import AddressAllocation
import ClusterMembership
import ClusterState
import Control
import ControlServing
import Inventory
import StateStorage
import TerminalText

extension ClaimOperations {
    /// Claims an address at which no device is. A dry run sends no probe.
    func claimAvoidingDevices(_ request: ClaimRequest, _ terms: Terms, _ advice: AddressAdvice)
        async throws(ControlError) -> (Receipt, DeviceFinding?)
    {
        let pool = request.pool
        let unknownPool = await unknownPool(for: request, advice)
        var claim = ProbedClaim(
            request, by: addressClaims, probe: terms.isDryRun ? nil : await probe(for: request))
        claim.allowsDevice = terms.allowsDevice
        claim.choosesNew = unknownPool == nil
        claim.isDryRun = terms.isDryRun
        let result: ProbedClaim.Result
        do { result = try await claim.run() } catch { throw ControlError(error) }
        switch result {
        case .settled(let receipt, let finding): return (receipt, finding)
        case .taken(let address, let finding):
            throw .addressConflict(
                finding.fact(about: address, mayRead: mayRead),
                remedy: "ask for another address, or take it anyway with \(Self.flag)",
                AddressConflict(.inUse))
        case .onlyDevicesLeft:
            throw .addressConflict(
                "devices use all addresses that are left in "
                    + (request.range.map { "\($0)" } ?? "\(pool)"),
                remedy: "release some addresses or widen the network's ranges"
                    + (terms.isEntry ? "" : ", or take a device's address with \(Self.flag)"),
                AddressConflict(.subnetFull))
        case .unfinished(let count):
            throw .unavailable(
                "devices answer at \(Wording.count(count, "address", "addresses")) of \(pool), "
                    + "and no time is left to probe further ones",
                remedy: "try again, which goes on from there")
        case .needsNewAddress:
            throw unknownPool ?? .broken("the address was not claimed", remedy: "")
        }
    }

    private static var flag: String {
        RemoteCaller.current == nil ? "--allow-device" : "allow_device"
    }

    /// The refusal of a new address in a network whose DHCP pool is not known.
    private func unknownPool(for request: ClaimRequest, _ advice: AddressAdvice) async
        -> ControlError?
    {
        guard request.isAutomatic, request.range == nil, advice.lacksRanges,
            !(await addressClaims.isGivenOutByServer(request.pool))
        else { return nil }
        return await store.read { [mayRead] in advice.unknownPool(in: $0, mayRead: mayRead) }
    }

    /// The probe that checks whether a device uses a candidate address; `nil` if probing is off.
    private func probe(for request: ClaimRequest) async -> NetworkProbe? {
        let pool = request.pool
        let isOff = await store.read { [file = files.networkFile] state in
            NetworkResolver(state, file: file).configured(overlapping: pool).contains {
                $0.network.probes == false
            }
        }
        guard let askNeighbour = network.askNeighbour, !isOff else { return nil }
        let throughRouters = request.isAutomatic ? network.probe : nil
        return NetworkProbe(memory: network.probeMemory) { address, isFresh in
            guard pool.routingDomain == .global else {
                return .impossible(reason: "the hosts are not in its routing domain")
            }
            let result = await askNeighbour(address, pool.subnet, isFresh)
            guard case .impossible = result, let throughRouters else { return result }
            return await throughRouters(address) ? .answered(nil) : .silent
        }
    }
}

extension DeviceFinding {
    /// The warning for a claim that has got the address.
    func warning(about address: IPAddress, mayRead: Bool) -> String {
        let fact = fact(about: address, mayRead: mayRead)
        return if case .notProbed = self { fact } else { fact + ", so it may be in use" }
    }

    /// - Parameter mayRead: the caller may know MAC addresses.
    fileprivate func fact(about address: IPAddress, mayRead: Bool) -> String {
        let name = { (mac: MACAddress?) in
            mac.flatMap { mayRead ? "the device \($0)" : nil } ?? "a device"
        }
        return switch self {
        case .answers(let mac): "\(name(mac)) answers at \(address)"
        case .seen(let device): "\(name(device.mac)) was seen at \(address) on \(device.lastDay)"
        case .notProbed(let reason): "\(address) was not probed for devices, since \(reason)"
        }
    }
}
