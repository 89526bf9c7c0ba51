import ClusterState
import HostNetwork
import Inventory

/// Who has used which address on this host's bridges within the last ten minutes, and what the
/// cluster should learn of it. It has no clock and does no I/O.
struct AddressUses: Sendable {
    /// A device seen on a bridge, to be reported to the cluster.
    struct Finding: Sendable {
        /// Why a sender may be no separate device, which only this host's kernel can check.
        enum KernelCheck: Hashable, Sendable {
            /// The sender has an address of this host, and may be another NIC of the host's.
            case ownAddress
            /// The sender has the address of a guest of this host, and may be inside that guest.
            case insideGuest(VMID)
        }

        let pool: ClaimPool
        var device: Device
        let isNonGuestMAC: Bool
        var kernelCheck: KernelCheck?
    }

    /// When one MAC address was last seen using one IP address, in which pool, on which guest's
    /// port if on any, and whether all of its sightings were replies.
    private struct Use {
        let pool: ClaimPool
        var seconds: UInt64
        var isReply: Bool
        var port: Device.Port?
    }

    /// With more pairs of address and MAC address, as in a flood, all are forgotten.
    private static let limit = 32_768

    private var uses: [ScopedAddress: [MACAddress: Use]] = [:]
    private var count = 0
    /// What `record` was given since `finishBatch`.
    private(set) var newlySeen: [ScopedAddress: Set<MACAddress>] = [:]

    mutating func record(
        _ sighting: BridgeSighting, in pool: ClaimPool, at site: SiteID = .lone,
        atSeconds now: UInt64
    ) {
        guard pool.subnet.hostNumbers.contains(sighting.address.number) else { return }
        let address = ScopedAddress(sighting.address, in: pool.routingDomain)
        let former = uses[address]?[sighting.mac]
        if former == nil { count += 1 }
        let port = sighting.nic.map {
            Device.Port(vmid: VMID($0.vmid, at: site), interface: $0.key, vlan: sighting.vlan)
        }
        uses[address, default: [:]][sighting.mac] = Use(
            pool: pool, seconds: now, isReply: sighting.isReply && former?.isReply ?? true,
            port: port ?? (former?.seconds == now ? former?.port : nil))
        newlySeen[address, default: []].insert(sighting.mac)
    }

    mutating func finishBatch() {
        newlySeen = [:]
        if count > Self.limit {
            uses = [:]
            count = 0
        }
    }

    mutating func expire(atSeconds now: UInt64) {
        uses = uses.mapValues { $0.filter { Self.isRecent($0.value, now) } }
            .filter { !$0.value.isEmpty }
        count = uses.values.reduce(0) { $0 + $1.count }
    }

    private static func isRecent(_ use: Use, _ now: UInt64) -> Bool {
        now < use.seconds + Device.Conflict.windowSeconds
    }

    /// The devices that were just heard and are news to the state, and known ones that have come
    /// into conflict at an address for which no host can ask.
    ///
    /// - Parameter everywhere: also check addresses where nothing was heard, since holders have
    ///   changed.
    func findings(
        on host: HostID, everywhere: Bool, in state: ReplicatedState, atSeconds now: UInt64
    ) -> [Finding] {
        (everywhere ? Array(uses.keys) : Array(newlySeen.keys)).flatMap { address in
            let holder = state.exclusiveHolder(of: address)
            return (uses[address] ?? [:]).keys.compactMap { mac -> Finding? in
                let isFresh = newlySeen[address]?.contains(mac) ?? false
                guard isFresh || holder != nil,
                    !Self.isReportedByOtherHost(holder, than: host, state),
                    now > (state.destroyedSeconds(of: mac) ?? 0) + Device.reportDelaySeconds,
                    var found = finding(of: mac, at: address, on: host, holder, state, now)
                else { return nil }
                if found.device.conflict != nil,
                    !ProbeInterface.all(for: address, in: state).isEmpty
                {
                    found.device.conflict = nil
                }
                let isChange = state.deviceStore.devices.isChange(
                    found.device, in: found.pool, atSeconds: now)
                guard let isChange else { return isFresh ? found : nil }
                return isChange && (isFresh || found.device.conflict != nil) ? found : nil
            }
        }
    }

    /// The sightings of guests' MAC addresses that were just heard, and are news to the state.
    func guestMACFindings(in state: ReplicatedState, atSeconds now: UInt64) -> [Finding] {
        newlySeen.flatMap { address, macs in
            macs.compactMap { sighting(of: $0, at: address, state) }
        }
        .filter { found in
            guard
                let table = SightingClassifier(state).table(
                    ofGuests: found.device, in: found.pool, atSeconds: now)
            else { return false }
            return table.isChange(found.device, in: found.pool, atSeconds: now) ?? true
        }
    }

    /// What was heard of a MAC address at an address.
    ///
    /// - Parameter node: The host that heard it, if it tells its guests' ports from the rest.
    private func sighting(
        of mac: MACAddress, at address: ScopedAddress, on host: HostID? = nil,
        _ state: ReplicatedState
    ) -> Finding? {
        guard let use = uses[address]?[mac] else { return nil }
        var seen = Device(address.address, mac: mac, isReply: use.isReply)
        seen.port = Self.port(of: mac, at: address, heardOn: use.port, host, state)
        return Finding(pool: use.pool, device: seen, isNonGuestMAC: !state.isGuestNIC(mac))
    }

    /// The port to report. It counts only for the guest's own MAC address, or for a made-up one
    /// like that of a macvlan container. Any other is that of a machine which the guest only
    /// bridges, and which outlasts it.
    private static func port(
        of mac: MACAddress, at address: ScopedAddress, heardOn heard: Device.Port?, _ host: HostID?,
        _ state: ReplicatedState
    ) -> Device.Port? {
        let owners = state.addressTable.guests(with: mac).map(\.guest)
        if let heard,
            owners.isEmpty ? mac.isMadeUp : owners.contains(where: { $0.id.vmid == heard.vmid })
        {
            return heard
        }
        // Only a guest's own host can tell that a frame did not come from the recorded port.
        let table = owners.isEmpty ? state.deviceStore.devices : state.deviceStore.behindGuests
        guard let known = table.at(address).first(where: { $0.mac == mac })?.port,
            let guest = state.guest(numbered: known.vmid)?.guest
        else { return nil }
        return guest.host != host && guest.runState != .stopped ? known : nil
    }

    /// The devices and addresses behind guests among the answers to a scan, which were recorded
    /// here. Other hosts do not hear such answers.
    func findings(
        among answers: [BridgeSighting], in state: ReplicatedState, atSeconds now: UInt64
    ) -> [Finding] {
        answers.compactMap { answer in
            let address = ScopedAddress(answer.address)
            let holder = state.exclusiveHolder(of: address)
            if let found = sighting(of: answer.mac, at: address, state),
                SightingClassifier(state).table(
                    ofGuests: found.device, in: found.pool, atSeconds: now)
                    != nil
                    || holder == nil && SightingClassifier(state).countsAsDevice(answer.mac)
            {
                return found
            }
            guard case .host? = holder else {
                return finding(of: answer.mac, at: address, holder, state, now)
            }
            // Only that host can tell a device from its own NICs.
            let isKnown = state.deviceStore.devices.at(address).contains { $0.mac == answer.mac }
            return isKnown ? finding(of: answer.mac, at: address, nil, state, now) : nil
        }
    }

    /// A host knows best what belongs to itself and to its guests.
    private static func isReportedByOtherHost(
        _ holder: ExclusiveHolder?, than host: HostID, _ state: ReplicatedState
    ) -> Bool {
        switch holder {
        case .host(let other): other != host
        case .guest(_, let other, _, _): other != host && state.links[other] != nil
        case .claim, nil: false
        }
    }

    private func finding(
        of mac: MACAddress, at address: ScopedAddress, on host: HostID? = nil,
        _ holder: ExclusiveHolder?,
        _ state: ReplicatedState, _ now: UInt64
    ) -> Finding? {
        guard let use = uses[address]?[mac], Self.isRecent(use, now),
            !state.isGuestMAC(mac, at: address),
            var found = sighting(of: mac, at: address, on: host, state)
        else { return nil }
        let holdersUse = holder?.mac.flatMap { uses[address]?[$0] }
        var isUsed = holdersUse.map { Self.isRecent($0, now) } ?? false
        switch holder {
        case .host(let holder):
            guard !belongsToOtherHost(mac, at: address, than: holder, state) else { return nil }
            found.kernelCheck = .ownAddress
            isUsed = true
        case .guest(let id, _, _, let isObserved):
            found.kernelCheck = .insideGuest(id.vmid)
            isUsed = isUsed || isObserved
        case .claim(let own): isUsed = isUsed && own != mac
        case nil: break
        }
        // The kernel adds the MAC address of a host.
        if isUsed, !mac.isVirtualRouter {
            found.device.conflict = .init(holderMAC: holder?.mac ?? mac, seconds: use.seconds)
        }
        return found
    }

    /// Hosts share the gateways of SDN, and keepalived moves addresses between them.
    private func belongsToOtherHost(
        _ mac: MACAddress, at address: ScopedAddress, than host: HostID, _ state: ReplicatedState
    ) -> Bool {
        let others = state.links.filter { $0.key != host }.values.flatMap(\.links)
        return others.flatMap(\.addresses).map { ScopedAddress($0.address) }
            .contains { $0 == address || uses[$0]?[mac] != nil }
    }
}
