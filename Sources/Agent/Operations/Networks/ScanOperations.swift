import ClusterMembership
import ClusterState
import Control
import ControlServing
import Inventory
import Monitor
import ResolverSetup
import StateStorage

/// Scans networks for devices in steps, so that the caller can show the progress and no host has to
/// remember a scan.
struct ScanOperations: Sendable {
    /// How long another member may take for one step.
    private static let scanTimeout = Duration.seconds(45)

    let store: ControlStore
    let peers: Peers
    let network: LocalNetwork

    var routes: [Route] { [Route(NetworkAPI.scan, scan)] }

    func scan(
        _ request: NetworkScanRequest
    ) async throws(ControlError) -> NetworkScanAnswer {
        let pool = try await store.pool(request.network, request.routingDomain, at: store.site)
        let range = try Self.step(from: request.from, in: pool)
        switch pool.routingDomain == .global ? await network.scan(range, pool) : .noAddress {
        case .answers(let devices, let sender):
            let found = await answer(devices, from: sender, in: range, of: pool)
            await askForNames(of: found, in: pool, isFirstStep: request.from == nil)
            return addingHints(to: found)
        case .noAddress:
            let found = try await scanElsewhere(request, pool)
            for device in found.devices {
                guard let (mac, address) = device.place else { continue }
                network.hints.names.record(device.reportedName, of: mac, at: address)
            }
            return addingHints(to: found)
        case .busy:
            throw .conflict(
                "\(peers.nodeName) is scanning already", remedy: "try again when that is over")
        case .failed(let reason):
            throw .unavailable(
                "\(peers.nodeName) cannot scan \(pool): \(reason)",
                remedy: "run pipamctl status on that host, and fix what it reports")
        }
    }

    /// The next batch of addresses to scan, from `text` or else from the network's first address.
    private static func step(from text: String?, in pool: ClaimPool) throws(ControlError)
        -> AddressRange
    {
        let all = pool.subnet.numbers
        let hosts = pool.subnet.hostNumbers
        guard pool.space.family == .ipv4 else {
            throw .invalid(
                "\(pool) is an IPv6 network, and a scan uses ARP", remedy: "name an IPv4 network")
        }
        guard all.upperBound - all.lowerBound < NetworkScanRequest.addressLimit else {
            throw .invalid(
                "\(pool) is too large for a scan", remedy: "name a network that is a /22 or smaller"
            )
        }
        let from = text.flatMap { IPAddress($0) } ?? pool.subnet.network
        let first = max(min(from.number, all.upperBound), hosts.lowerBound)
        let last = min(first + UInt128(NetworkScanRequest.step - 1), hosts.upperBound)
        guard pool.subnet.contains(from),
            let range = AddressRange(
                first: pool.space.address(first), last: pool.space.address(last))
        else {
            throw .invalid(
                "the scan's start address (from) is not in \(pool.subnet)",
                remedy: "give an address of that network")
        }
        return range
    }

    private func answer(
        _ devices: [Device], from sender: IPAddress, in range: AddressRange, of pool: ClaimPool
    ) async -> NetworkScanAnswer {
        let (index, proxies) = await store.read { state in
            let overflows = state.deviceOverflows(atSeconds: state.clockSeconds)
            return (state.index, overflows.first { $0.pool == pool }?.proxies ?? [])
        }
        let hosts = pool.subnet.hostNumbers
        var answer = NetworkScanAnswer(
            index: index, prefix: "\(pool.subnet)", host: peers.nodeName, sender: "\(sender)")
        answer.asked = Int(range.last.number - hosts.lowerBound) + 1
        answer.total = Int(hosts.upperBound - hosts.lowerBound) + 1
        if answer.asked < answer.total {
            answer.next = "\(pool.space.address(range.last.number + 1))"
        }
        answer.devices = await store.read { state in
            let table = state.addressTable
            return devices.filter { !proxies.contains($0.mac) }.map { device in
                NetworkScanAnswer.Device(
                    address: "\(device.address)", mac: "\(device.mac)",
                    behind: table.guests(with: device.mac).first?.guest.label)
            }
        }
        answer.proxies = proxies.map(\.description)
        return answer
    }

    private func askForNames(of found: NetworkScanAnswer, in pool: ClaimPool, isFirstStep: Bool)
        async
    {
        guard network.asksResolvers else { return }
        let places = found.devices.compactMap(\.place)
        let routers = network.routers().filter(pool.subnet.contains)
        let (servers, given) = await store.read { state in
            let gateways = NetworkResolver(state, file: LocalNetworkSettings())[pool].network
                .gateways
            return (
                RouterInquiry.servers(
                    watched: state.resolvers.all.map(\.endpoint), gateways: gateways + routers),
                places.map { state.manualEntry(at: ScopedAddress($0.address))?.name }
            )
        }
        let answers = await network.inquiry.ask(
            servers, about: places.map(\.address), isFirstStep: isFirstStep)
        for ((mac, address), entryName) in zip(places, given) {
            switch answers[address] {
            // A resolver that forwards the reverse zone repeats our own name for the address.
            case .name(let name) where entryName == nil || DomainName(name) != entryName:
                network.hints.names.record(ReportedNames.label(of: name), of: mac, at: address)
            case .nameless: network.hints.names.record(nil, of: mac, at: address)
            case .name, nil: break
            }
        }
    }

    private func addingHints(to found: NetworkScanAnswer) -> NetworkScanAnswer {
        var answer = found
        for (index, device) in found.devices.enumerated() {
            guard let (mac, address) = device.place else { continue }
            answer.devices[index].vendor = network.hints.vendor(of: mac) ?? device.vendor
            answer.devices[index].reportedName = network.hints.names.name(of: mac, at: address)
        }
        return answer
    }

    /// Passes the step to the first member that has an address in the network and can scan.
    private func scanElsewhere(
        _ request: NetworkScanRequest, _ pool: ClaimPool
    ) async throws(ControlError) -> NetworkScanAnswer {
        var failure = ControlError.conflict(
            "no host can scan \(pool): none has an address in it "
                + "with a netmask that covers all of it",
            remedy: """
                give a host an address in that network: a scan from any other address can do harm
                """)
        guard !ControlForwarding.isUnderWay, pool.routingDomain == .global else {
            throw failure
        }
        let members = await store.read { [own = peers.nodeName] state in
            let links = state.links
            return state.memberList.filter { member in
                member.name != own && member.successor == nil
                    && (links[member.host]?.links ?? []).flatMap(\.addresses).contains {
                        pool.subnet.contains($0.address) && $0.network.contains(pool.subnet)
                    }
            }
        }
        let call = NetworkAPI.scan(request)
        for member in members.sorted(by: { $0.name < $1.name }) {
            do throws(ControlError) {
                if let answer = try await peers.ask(member, call, within: Self.scanTimeout) {
                    return answer
                }
                failure = .unavailable(
                    "\(member.name), which has an address in \(pool), does not answer",
                    remedy: "pipamctl cluster members shows the hosts, and which are down")
            } catch {
                guard case .unavailable = error else { throw error }
                failure = error
            }
        }
        throw failure
    }
}

extension NetworkScanAnswer.Device {
    /// The device's MAC and IP address; `nil` if it is behind a guest, whose MAC address it shows.
    fileprivate var place: (mac: MACAddress, address: IPAddress)? {
        guard behind == nil, let mac = MACAddress(mac), let address = IPAddress(address) else {
            return nil
        }
        return (mac, address)
    }
}
