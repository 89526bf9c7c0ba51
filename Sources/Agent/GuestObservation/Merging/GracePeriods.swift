import Inventory
import Planning

/// Keeps some data of a guest for a moment after the sources stop seeing them.
///
/// - The addresses of a family, for a minute. This only keeps the time: `GuestAddressSelection`
///   decides. Guests that start one after the other behind a late router lose theirs together, so
///   that the brake holds all of them and not only the last ones.
/// - The bridge of an interface, for three seconds: a VM that stops is first removed
///   from its bridges, and is shown with them afterwards.
/// - That a VM runs while it migrates, for half a minute: the host that it leaves sees
///   its process end.
/// - That a VM is booting, for two minutes.
struct GracePeriods {
    private var addresses = GraceTimers<AddressFacts.Family>(
        keptFor: .seconds(60), crowd: Brake.free)
    /// Since when bridges have been missing, keyed by NIC.
    private var bridges = GraceTimers<String>(keptFor: .seconds(3))
    /// Since when VMs' processes have been missing, keyed by the node that sees none.
    private var processes = GraceTimers<String>(keptFor: .seconds(30))
    /// When each booting VM's grace period ends, keyed by VMID.
    private var bootEnds: [UInt32: ContinuousClock.Instant] = [:]

    /// When the next period ends; `nil` if none has begun.
    var nextExpiry: ContinuousClock.Instant? {
        [addresses.nextExpiry, bridges.nextExpiry, processes.nextExpiry, bootEnds.values.min()]
            .compactMap(\.self).min()
    }

    /// The guests with a period that has ended.
    func due(at now: ContinuousClock.Instant) -> Set<UInt32> {
        addresses.due(at: now).union(bridges.due(at: now)).union(processes.due(at: now)).union(
            bootEnds.filter { $0.value <= now }.keys)
    }

    /// Whether a period of the guest has begun.
    func isRunning(for vmid: UInt32) -> Bool {
        addresses.hasMissingPart(vmid) || bridges.hasMissingPart(vmid)
            || processes.hasMissingPart(vmid)
            || bootEnds[vmid] != nil
    }

    /// Ends the periods of a guest.
    mutating func end(of vmid: UInt32) {
        addresses.end(of: vmid)
        bridges.end(of: vmid)
        bootEnds[vmid] = nil
        processes.end(of: vmid)
    }

    /// Puts a missing bridge, or a migrating VM's run state, back into a report during its grace
    /// period.
    ///
    /// - Parameter known: the guest as it is in the state.
    mutating func apply(
        to report: inout GuestReport, in phase: GuestPhase, known: Guest?,
        at now: ContinuousClock.Instant
    ) {
        let vmid = report.guest.id.vmid.number
        guard let known, phase != .restoring else { return end(of: vmid) }
        keepBridges(in: &report.guest, known, now)
        if phase != .migrating {
            processes.end(of: vmid)
        } else if processes.recordMissing(report.guest.node, of: vmid, at: now) {
            report.guest.runState = known.runState
        }
    }

    /// The guest's address families that have been missing for longer than their grace period.
    func overdueAddresses(of vmid: UInt32, at now: ContinuousClock.Instant)
        -> Set<AddressFacts.Family>
    {
        addresses.overdue(of: vmid, at: now)
    }

    /// Starts the grace periods of the missing address families, and ends those of the others.
    mutating func updateFamilies(
        missing: Set<AddressFacts.Family>, of vmid: UInt32, at now: ContinuousClock.Instant
    ) {
        addresses.extendGracePeriods(of: vmid, unless: missing.contains, at: now)
        addresses.end(of: vmid, unless: missing.contains)
        for family in missing { _ = addresses.recordMissing(family, of: vmid, at: now) }
    }

    /// Schedules a re-evaluation of the VM for the end of its boot period.
    mutating func scheduleEndOfBoot(
        bootSince start: ContinuousClock.Instant?, of vmid: UInt32, at now: ContinuousClock.Instant
    ) {
        let end = start.map { $0 + .seconds(AddressFacts.BootPhase.lengthSeconds) }
        bootEnds[vmid] = end.flatMap { $0 > now ? $0 : nil }
    }

    private mutating func keepBridges(
        in guest: inout Guest, _ known: Guest, _ now: ContinuousClock.Instant
    ) {
        let detached = Set(guest.interfaces.filter(\.isDetached).map(\.key))
        bridges.end(of: guest.id.vmid.number, unless: detached.contains)
        for index in guest.interfaces.indices where guest.interfaces[index].isDetached {
            let key = guest.interfaces[index].key
            guard let former = known.interfaces.first(where: guest.interfaces[index].isSameNIC),
                former.attachment?.bridge != nil
            else { continue }
            guard bridges.recordMissing(key, of: guest.id.vmid.number, at: now) else {
                bridges.end(of: guest.id.vmid.number) { $0 != key }
                continue
            }
            guest.interfaces[index].attachment = former.attachment
            guest.interfaces[index].vlan = former.vlan
            guest.interfaces[index].inheritsVLAN = former.inheritsVLAN
            guest.interfaces[index].routingDomain = former.routingDomain
        }
    }
}

extension GuestInterface {
    /// The kernel has the interface, and it is on no bridge.
    fileprivate var isDetached: Bool {
        attachment.map { $0.bridge == nil && $0.doubt == nil } ?? false
    }
}
