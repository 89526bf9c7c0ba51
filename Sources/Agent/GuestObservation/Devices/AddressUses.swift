import ClusterState
import HostNetwork
import Inventory

/// Who has used which address on this host's bridges within the last ten minutes, and what the
/// cluster should learn of it. It has no clock and does no I/O.
struct AddressUses: Sendable {
    /// A device seen on a bridge, to be reported to the cluster.
    struct Finding: Sendable {
        /// Why a sender may be no separate device, which only this host's kernel can check.
        enum Doubt: Hashable, Sendable {
            /// The sender has an address of this host, and may be another NIC of the host's.
            case ownAddress
            /// The sender has the address of a guest of this host, and may be inside that guest.
            case insideGuest(UInt32)
        }

        let pool: ClaimPool
        var device: Device
        var doubt: Doubt?
    }

    /// When one MAC address was last seen using one IP address, in which pool, and whether all of
    /// its sightings were replies.
    private struct Use {
        let pool: ClaimPool
        var seconds: UInt64
        var isReply: Bool
    }

    /// With more pairs of address and MAC address, as in a flood, all are forgotten.
    private static let limit = 32_768
    /// What is heard up to this long after a guest was destroyed may have been sent before.
    private static let hearingDelaySeconds: UInt64 = 3

    private var uses: [ScopedAddress: [MACAddress: Use]] = [:]
    private var count = 0
    /// What `record` was given since `settle`.
    private(set) var fresh: [ScopedAddress: Set<MACAddress>] = [:]

    mutating func record(_ sighting: BridgeSighting, in pool: ClaimPool, atSeconds now: UInt64) {
        guard pool.subnet.hostNumbers.contains(sighting.address.number) else { return }
        let address = ScopedAddress(sighting.address, in: pool.routingDomain)
        let former = uses[address]?[sighting.mac]
        if former == nil { count += 1 }
        uses[address, default: [:]][sighting.mac] = Use(
            pool: pool, seconds: now, isReply: sighting.isReply && former?.isReply ?? true)
        fresh[address, default: []].insert(sighting.mac)
    }

    /// Called after `findings`.
    mutating func settle() {
        fresh = [:]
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
    /// - `everywhere`: also check addresses where nothing was heard, since holders have changed.
    func findings(
        on node: String, everywhere: Bool, in state: ReplicatedState, atSeconds now: UInt64
    ) -> [Finding] {
        (everywhere ? Array(uses.keys) : Array(fresh.keys)).flatMap { address in
            let holder = state.soleUser(of: address)
            return (uses[address] ?? [:]).keys.compactMap { mac -> Finding? in
                let isFresh = fresh[address]?.contains(mac) ?? false
                guard isFresh || holder != nil, !Self.isLeftToOthers(holder, than: node, state),
                    now > (state.destroyedSeconds(of: mac) ?? 0) + Self.hearingDelaySeconds,
                    var found = finding(of: mac, at: address, holder, state, now)
                else { return nil }
                if found.device.conflict != nil, !DeviceAsker.all(for: address, in: state).isEmpty {
                    found.device.conflict = nil
                }
                let isChange = state.devices.isChange(found.device, in: found.pool, atSeconds: now)
                guard let isChange else { return isFresh ? found : nil }
                return isChange && (isFresh || found.device.conflict != nil) ? found : nil
            }
        }
    }

    /// The addresses behind guests that were just heard, and are news to the state.
    func findingsBehindGuests(in state: ReplicatedState, atSeconds now: UInt64) -> [Finding] {
        fresh.flatMap { address, macs in
            macs.compactMap { findingBehindGuest($0, at: address, state, now) }
        }
        .filter { state.behindGuests.isChange($0.device, in: $0.pool, atSeconds: now) ?? true }
    }

    private func findingBehindGuest(
        _ mac: MACAddress, at address: ScopedAddress, _ state: ReplicatedState, _ now: UInt64
    ) -> Finding? {
        guard let use = uses[address]?[mac] else { return nil }
        let seen = Device(address.address, mac: mac, isReply: use.isReply)
        return state.addressTable.isBehindGuest(seen, in: use.pool, atSeconds: now)
            ? Finding(pool: use.pool, device: seen) : nil
    }

    /// The devices and addresses behind guests among the answers to a scan, which were recorded
    /// here. Other hosts do not hear such answers.
    func findings(
        among answers: [BridgeSighting], in state: ReplicatedState, atSeconds now: UInt64
    ) -> [Finding] {
        answers.compactMap { answer in
            let address = ScopedAddress(answer.address)
            if let found = findingBehindGuest(answer.mac, at: address, state, now) { return found }
            let holder = state.soleUser(of: address)
            if holder == nil, state.isQuietGuests(answer.mac), let use = uses[address]?[answer.mac]
            {
                return Finding(
                    pool: use.pool, device: Device(answer.address, mac: answer.mac, isReply: true))
            }
            guard case .host? = holder else {
                return finding(of: answer.mac, at: address, holder, state, now)
            }
            // Only that host can tell a device from its own NICs.
            let isKnown = state.devices.at(address).contains { $0.mac == answer.mac }
            return isKnown ? finding(of: answer.mac, at: address, nil, state, now) : nil
        }
    }

    /// A host knows best what belongs to itself and to its guests.
    private static func isLeftToOthers(
        _ holder: SoleUser?, than node: String, _ state: ReplicatedState
    ) -> Bool {
        switch holder {
        case .host(let name): name != node
        case .guest(_, let name, _, _): name != node && state.links[name] != nil
        case .claim, nil: false
        }
    }

    private func finding(
        of mac: MACAddress, at address: ScopedAddress, _ holder: SoleUser?,
        _ state: ReplicatedState, _ now: UInt64
    ) -> Finding? {
        guard let use = uses[address]?[mac], Self.isRecent(use, now),
            !state.isGuests(mac, at: address)
        else { return nil }
        var found = Finding(
            pool: use.pool, device: Device(address.address, mac: mac, isReply: use.isReply))
        let holdersUse = holder?.mac.flatMap { uses[address]?[$0] }
        var isUsed = holdersUse.map { Self.isRecent($0, now) } ?? false
        switch holder {
        case .host(let name):
            guard !isAnotherHosts(mac, at: address, than: name, state) else { return nil }
            found.doubt = .ownAddress
            isUsed = true
        case .guest(let id, _, _, let isObserved):
            found.doubt = .insideGuest(id.vmid)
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
    private func isAnotherHosts(
        _ mac: MACAddress, at address: ScopedAddress, than node: String, _ state: ReplicatedState
    ) -> Bool {
        let others = state.links.values.filter { $0.node != node }.flatMap(\.links)
        return others.flatMap(\.addresses).map { ScopedAddress($0.address) }
            .contains { $0 == address || uses[$0]?[mac] != nil }
    }
}
