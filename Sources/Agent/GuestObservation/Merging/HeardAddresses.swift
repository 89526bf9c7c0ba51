import ClusterState
import HostNetwork
import Inventory

/// Adds to reports what hosts heard on guests' ports. It counts below every other source, and stays
/// when nothing is heard any more: through stops, reboots and migrations.
struct HeardAddresses {
    private var judge: HearingJudge
    /// What guests got here, which the state does not have yet.
    private var given: Set<ScopedAddress> = []

    init(judge: HearingJudge) {
        self.judge = judge
    }

    /// - `ports`: by the interface's key.
    /// - `known`: the guest as it is in the state.
    mutating func add(_ ports: [String: HeardPort], to report: inout GuestReport, known: Guest?) {
        guard case .unknown = report.addresses, report.guest.kind == .qemu,
            !report.guest.settings.isIgnored, !(known?.hasBeenObserved ?? false)
        else { return }
        let id = report.guest.id
        for index in report.guest.interfaces.indices {
            var interface = report.guest.interfaces[index]
            let before = known?.interfaces.first(where: interface.isSameCard)
            let port = ports[interface.key] ?? HeardPort()
            let kept = before?.addresses.filter { $0.origin == .heard }.map(\.address) ?? []
            var chosen: [InterfaceAddress] = []
            if !interface.hasIPv4 {
                let former = kept.first { $0.address.bitWidth == 32 }
                let evidence = before?.heard.first { $0.address == former?.address }?.evidence
                chosen += [ipv4(port, after: former, evidence, interface, id)].compactMap(\.self)
            }
            if interface.addresses.allSatisfy({ $0.address.address.bitWidth == 32 }) {
                chosen += ipv6(
                    port, after: kept.filter { $0.address.bitWidth == 128 }, interface, id)
            }
            interface.addresses =
                (interface.addresses + chosen.map { GuestAddress($0, origin: .heard) }).sorted()
            interface.heard = Self.list(
                port, after: before?.heard ?? [], keeping: chosen.map(\.address))
            given.formUnion(chosen.map { ScopedAddress($0.address, in: interface.routingDomain) })
            report.guest.interfaces[index] = interface
        }
    }

    /// What the port has now, with the times and evidence from before the observer started.
    private static func list(
        _ port: HeardPort, after former: [HeardAddress], keeping chosen: [IPAddress]
    ) -> [HeardAddress] {
        guard !port.addresses.isEmpty else { return former }
        let present = port.addresses.map { heard in
            guard var known = former.first(where: { $0.address == heard.address }) else {
                return heard
            }
            known.evidence = max(known.evidence, heard.evidence)
            known.prefixLength = heard.prefixLength ?? known.prefixLength
            return known
        }
        let all = present + former.filter { old in !present.contains { $0.address == old.address } }
        let counted = all.filter { chosen.contains($0.address) }
        return (counted + present.filter { !counted.contains($0) }).prefix(HeardAddress.limit)
            .sorted { $0.address < $1.address }
    }

    private mutating func isAcceptable(
        _ heard: HeardAddress, _ interface: GuestInterface, _ id: GuestID
    ) -> Bool {
        !given.contains(ScopedAddress(heard.address, in: interface.routingDomain))
            && judge.doubt(about: heard, on: interface, of: id) == nil
    }

    /// The one IPv4 address of an interface.
    ///
    /// - `evidence`: what the former one was heard in.
    private mutating func ipv4(
        _ port: HeardPort, after former: InterfaceAddress?, _ evidence: HeardAddress.Evidence?,
        _ interface: GuestInterface, _ id: GuestID
    ) -> InterfaceAddress? {
        let all = port.addresses.filter { $0.address.bitWidth == 32 }
        let again = all.first { $0.address == former?.address }
        let isFirm = max(evidence ?? .reply, again?.evidence ?? .reply) > .announcement
        let mayYield = former == nil || !isFirm || again == nil && port.isComplete
        let hasOwn = all.contains { $0.evidence > .announcement }
        let rank = { (heard: HeardAddress) in
            (
                heard.address == port.newest ? 0 : 1, UInt8.max - heard.evidence.rawValue,
                heard.sinceSeconds
            )
        }
        for heard in all.sorted(by: { rank($0) < rank($1) }) {
            guard heard != again else { break }
            guard mayYield || heard.address == port.newest else { break }
            // Gratuitous ARP may be about a shared address, and names only where nothing else does.
            let isAnnounced = heard.evidence == .announcement
            if isAnnounced, former != nil || hasOwn { break }
            let mustBeAlone = heard.evidence != .lease && (former != nil || isAnnounced)
            if mustBeAlone, judge.isShared(heard, on: interface, of: id) { continue }
            if isAcceptable(heard, interface, id) { return judge.completed(heard, on: interface) }
        }
        return again?.prefixLength.flatMap { length in
            former.flatMap { InterfaceAddress($0.address, prefixLength: length) }
        } ?? former
    }

    /// The latest global address and the latest unique local one.
    private mutating func ipv6(
        _ port: HeardPort, after former: [InterfaceAddress], _ interface: GuestInterface,
        _ id: GuestID
    ) -> [InterfaceAddress] {
        let all = port.addresses.filter { $0.address.bitWidth == 128 }
            .sorted { ($0.sinceSeconds, $0.address) > ($1.sinceSeconds, $1.address) }
        return [false, true].compactMap { isLocal in
            let kept = former.first { AddressClass.isUniqueLocal($0.address) == isLocal }
            for heard in all where AddressClass.isUniqueLocal(heard.address) == isLocal {
                guard heard.address != kept?.address else { break }
                if isAcceptable(heard, interface, id) {
                    return judge.completed(heard, on: interface)
                }
            }
            return kept
        }
    }
}
