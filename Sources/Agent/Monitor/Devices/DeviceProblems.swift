import ClusterState
import Inventory
import Problems

/// Notices about non-guest devices: address conflicts, and networks with too many to record.
struct DeviceProblems {
    let state: ReplicatedState
    /// Whether `listening.devices` is on.
    let isListening: Bool
    let nowSeconds: UInt64
    var hints = DeviceHints()

    var notices: [Problem] {
        var pairs: Set<[String]> = []
        let conflicts = AddressConflicts(in: state, isListening: isListening, atSeconds: nowSeconds)
            .ofDevices.filter { pairs.insert(["\($0.address)", "\($0.deviceMAC)"]).inserted }
        let overflows = state.deviceOverflows(atSeconds: nowSeconds)
        return state.mutes.bounded(conflicts, .addressUsedByDevice, notice, item: item)
            + state.mutes.bounded(overflows, .tooManyDevices, notice) { "\($0.pool)" }
    }

    /// The text that identifies a conflict among the problems of its code, as for muting.
    private func item(_ conflict: DeviceConflict) -> String {
        switch conflict.holder {
        case .guest(let id, _, _, _): "\(id) \(conflict.address) \(conflict.deviceMAC)"
        case .host(let name): "\(name) \(conflict.address) \(conflict.deviceMAC)"
        case .claim: "\(conflict.address) \(conflict.deviceMAC)"
        // Either of two devices may be taken for the holder.
        case nil: "\(conflict.address)"
        }
    }

    private func notice(_ conflict: DeviceConflict) -> Problem {
        let subject: Problem.Subject
        let holder: String
        switch conflict.holder {
        case .host(let host):
            subject = .host("\(host)")
            holder = "host \(host)"
        case .guest(let id, _, _, _):
            subject = .guest(id.vmid)
            holder = state.label(of: [id])
        case .claim:
            subject = .agent
            holder = "the holder of its claim"
        case nil:
            subject = .agent
            holder = "a device"
        }
        let purpose = conflict.holder == nil ? conflict.purpose.map { "; it \($0.phrase)" } : nil
        let first =
            conflict.holder == nil
            ? described(conflict.holderMAC, in: conflict) : "\(conflict.holderMAC)"
        let device = described(conflict.deviceMAC, in: conflict) + (purpose ?? "")
        return .addressUsedByDevice(
            subject, address: "\(conflict.address)", holder: "\(holder) with MAC address \(first)",
            device: device, scannable: scannable(conflict.pool))
    }

    /// A MAC address with its vendor and reported name, as far as they are known:
    /// "30:05:5c:12:34:56 (Brother industries, BRN30055C123456)".
    private func described(_ mac: MACAddress, in conflict: DeviceConflict) -> String {
        let known = hints.all(of: mac, at: conflict.address.address)
        return known.isEmpty ? "\(mac)" : "\(mac) (\(known.joined(separator: ", ")))"
    }

    private func notice(_ overflow: DeviceTable.Overflow) -> Problem {
        .tooManyDevices(
            in: "\(overflow.pool)", isFlooded: overflow.isFlooded,
            proxies: overflow.proxies.map(\.description), scannable: scannable(overflow.pool))
    }

    /// The network's prefix; `nil` if no host can scan it.
    private func scannable(_ pool: ClaimPool) -> CIDR? {
        pool.routingDomain == .global && pool.subnet.canBeScanned(in: state) ? pool.subnet : nil
    }
}

extension CIDR {
    /// Whether the network is IPv4, small enough for a scan, and has an address of a host.
    func canBeScanned(in state: ReplicatedState) -> Bool {
        let own = state.links.values.flatMap(\.links).flatMap(\.addresses)
        return network.isIPv4 && (22..<32).contains(prefixLength)
            && own.contains { contains($0.address) }
    }
}

extension Mutes {
    /// The notices of the first ten things, and one that counts the rest.
    func bounded<Thing>(
        _ things: [Thing], _ code: ProblemCode, _ notice: (Thing) -> Problem,
        item: (Thing) -> String
    ) -> [Problem] {
        problems(
            things, code, shown: 10, items: { [item($0)] }, each: notice,
            rest: { count in
                Problem(
                    code, .agent, "there are \(count) more problems of this kind",
                    remedies: [.fixListedFirst()])
            })
    }
}
