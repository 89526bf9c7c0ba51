import ClusterState
import HostNetwork
import Inventory
import StateStorage
import Threads

/// The part of `HostWatch` that tracks advertised IPv6 prefixes, and finds unchanged guests whose
/// addresses may have become invalid: a prefix changed, or somebody else uses the address.
struct AddressExpiryWatch {
    /// The shortest time between two searches of the stopped guests.
    private static let searchInterval = Duration.seconds(1)

    /// This host's prefixes; `nil` before the stored ones were read.
    private var prefixes: HostPrefixes?
    /// The prefixes of all hosts when the guests with IPv6 were last reported.
    private var lastReportedPrefixes: [HostID: [LinkPrefix.Link: [LinkPrefix]]] = [:]
    /// The /64 networks of the statically configured IPv6 addresses of this host's guests.
    private var staticIPv6Networks: Set<CIDR> = []
    /// The stopped guests whose addresses somebody else uses, and when they were searched.
    private var guestsWithReusedAddress:
        (vmids: Set<UInt32>, index: UInt64, time: ContinuousClock.Instant)?

    /// The links with their advertised prefixes; `nil` while the stored ones cannot be read.
    mutating func addingPrefixes(to links: HostLinks, of host: HostWatch) async -> HostLinks? {
        if prefixes == nil, (try? await host.proposer.catchUp()) == nil { return nil }
        let id = HostID(links.node, at: host.proposer.site)
        let stored = await host.stateStore.read { $0.links[id]?.prefixes } ?? [:]
        prefixes = prefixes ?? HostPrefixes(stored, at: .now)
        prefixes?.mergeStored(stored, at: .now)
        let (heard, listened) = host.view.withValues { $0.drainAdvertisements(at: .now) }
        prefixes?.restartLifetimes(outside: listened, at: .now)
        prefixes?.staticAddresses = staticIPv6Networks.map(\.network)
        // The guests follow in the next pass, when the state has the prefixes.
        if prefixes?.record(heard, on: links, at: .now) == true { host.view.signal.send() }
        var links = links
        links.prefixes = prefixes?.reported ?? [:]
        return links
    }

    /// The stopped guests whose address somebody else uses, and those with IPv6 after a change of
    /// prefixes.
    mutating func guestsToReport(of host: HostWatch, at index: UInt64) async -> Set<UInt32> {
        if guestsWithReusedAddress.map({ $0.index != index && .now > $0.time + Self.searchInterval }
        ) ?? true {
            let stopped = host.view.withValues {
                $0.observed.guests.filter { !$0.value.isRunning }.map(\.key)
            }
            let vmids = await host.stateStore.read { state in
                let validator = HeardAddressValidator(copy state)
                return Set(stopped.filter { validator.hasReusedAddress(host.vmid($0)) })
            }
            guestsWithReusedAddress = (vmids, index, .now)
        }
        return await renumberedGuests(of: host).union(guestsWithReusedAddress?.vmids ?? [])
    }

    /// This host's guests with IPv6 addresses, if any host's prefixes changed since the last call.
    private mutating func renumberedGuests(of host: HostWatch) async -> Set<UInt32> {
        let present = await host.stateStore.read { $0.links.mapValues(\.prefixes) }
        let all =
            present == lastReportedPrefixes
            ? [] : host.view.withValues { Array($0.observed.guests.keys) }
        guard !all.isEmpty else { return [] }
        lastReportedPrefixes = present
        let guests = await host.stateStore.read { state in
            all.compactMap { state.guest(numbered: host.vmid($0))?.guest }
                .filter { $0.interfaces.contains(where: \.hasIPv6) }
        }
        let fixed = guests.flatMap(\.interfaces).flatMap { $0.addresses(of: .ipv6) }
            .filter { $0.origin.isConfigured || $0.isAlsoConfigured }
        staticIPv6Networks = Set(fixed.compactMap { CIDR($0.address.address, prefixLength: 64) })
        return Set(guests.map(\.id.vmid.number))
    }
}

extension GuestInterface {
    fileprivate var hasIPv6: Bool {
        ((addresses + ended.map(\.found)).map(\.address.address) + heard.map(\.address))
            .contains { $0.isIPv6 && !$0.isLinkLocal }
    }
}
