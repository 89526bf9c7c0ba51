import Inventory

/// Keeps some data of a guest for a moment after the sources stop seeing them.
///
/// - The addresses of a family, for a minute: a guest that starts waits for DHCP or has not set its
///   fixed address yet, and people who change an address remove the old one first.
/// - The bridge of an interface, for three seconds: a virtual machine that stops is first removed
///   from its bridges, and is shown with them afterwards.
/// - That a virtual machine runs while it migrates, for half a minute: the host that it leaves sees
///   its process end.
struct GracePeriods {
    /// Addresses of one family on one interface.
    private struct AddressFamily: Hashable {
        let interface: String
        let bitWidth: Int
    }

    private var addresses = Absences<AddressFamily>(keptFor: .seconds(60))
    /// By the interface's key.
    private var bridges = Absences<String>(keptFor: .seconds(3))
    /// By the node that sees no process.
    private var processes = Absences<String>(keptFor: .seconds(30))

    /// When the next period ends; `nil` if none has begun.
    var nextReview: ContinuousClock.Instant? {
        [addresses.nextReview, bridges.nextReview, processes.nextReview].compactMap(\.self).min()
    }

    /// The guests with a period that has ended.
    func due(at now: ContinuousClock.Instant) -> Set<UInt32> {
        addresses.due(at: now).union(bridges.due(at: now)).union(processes.due(at: now))
    }

    /// Whether a period of the guest has begun.
    func runs(for vmid: UInt32) -> Bool {
        addresses.concern(vmid) || bridges.concern(vmid) || processes.concern(vmid)
    }

    /// Ends the periods of a guest.
    mutating func end(of vmid: UInt32) {
        addresses.end(of: vmid)
        bridges.end(of: vmid)
        processes.end(of: vmid)
    }

    /// Adds the data that are kept to a report.
    ///
    /// - `known`: the guest as it is in the state.
    mutating func apply(
        to report: inout GuestReport, in phase: GuestPhase, known: Guest?,
        at now: ContinuousClock.Instant
    ) {
        let vmid = report.guest.id.vmid
        guard let known, phase != .restored else { return end(of: vmid) }
        keepBridges(in: &report.guest, known, now)
        if phase != .migrated {
            processes.end(of: vmid)
        } else if processes.keep(report.guest.node, of: vmid, at: now) {
            report.guest.runState = known.runState
        }
        if case .observed = report.addresses, !report.guest.isInTransition {
            keepAddresses(in: &report, known, now)
        } else {
            addresses.end(of: vmid)
        }
    }

    private mutating func keepBridges(
        in guest: inout Guest, _ known: Guest, _ now: ContinuousClock.Instant
    ) {
        let detached = Set(guest.interfaces.filter(\.isDetached).map(\.key))
        bridges.end(of: guest.id.vmid, unless: detached.contains)
        for index in guest.interfaces.indices where guest.interfaces[index].isDetached {
            let key = guest.interfaces[index].key
            guard let former = known.interfaces.first(where: guest.interfaces[index].isSameCard),
                former.attachment?.bridge != nil
            else { continue }
            guard bridges.keep(key, of: guest.id.vmid, at: now) else {
                bridges.end(of: guest.id.vmid) { $0 != key }
                continue
            }
            guest.interfaces[index].attachment = former.attachment
            guest.interfaces[index].vlan = former.vlan
            guest.interfaces[index].routingDomain = former.routingDomain
        }
    }

    private mutating func keepAddresses(
        in report: inout GuestReport, _ known: Guest, _ now: ContinuousClock.Instant
    ) {
        let vmid = report.guest.id.vmid
        var interfaces = report.guest.interfaces
        // An other card is in a report only while it has an address.
        for var card in known.interfaces where card.isOtherCard {
            card.addresses = []
            if !interfaces.contains(where: { $0.key == card.key }) { interfaces.append(card) }
        }
        var missing: Set<AddressFamily> = []
        for (index, interface) in interfaces.enumerated() {
            let former = known.interfaces.first(where: interface.isSameCard)
            for bitWidth in [32, 128] where interface.sightings(bitWidth).isEmpty {
                let lost = former?.sightings(bitWidth) ?? []
                let isAwaited = !known.hasBeenObserved && interface.hasFixedAddress(bitWidth)
                guard isAwaited || !lost.isEmpty else { continue }
                let family = AddressFamily(interface: interface.key, bitWidth: bitWidth)
                missing.insert(family)
                guard addresses.keep(family, of: vmid, at: now) else { continue }
                interfaces[index].addresses = Set(interfaces[index].addresses + lost).sorted()
                if isAwaited { report.addresses = .unknown(reason: .starting) }
            }
        }
        addresses.end(of: vmid, unless: missing.contains)
        report.guest.interfaces = interfaces.filter { !$0.isOtherCard || !$0.addresses.isEmpty }
            .sorted { $0.key < $1.key }
    }
}

extension GuestInterface {
    /// The kernel has the interface, and it is on no bridge.
    fileprivate var isDetached: Bool {
        attachment.map { $0.bridge == nil && $0.doubt == nil } ?? false
    }

    /// The configuration gives it an address of this family.
    fileprivate func hasFixedAddress(_ bitWidth: Int) -> Bool {
        addresses.contains { $0.origin.isConfigured && $0.address.address.bitWidth == bitWidth }
    }
}
