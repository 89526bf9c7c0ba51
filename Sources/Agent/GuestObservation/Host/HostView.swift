package import HostNetwork
import Inventory
import Proxmox
import ProxmoxGuests
import Synchronization
import Threads

/// This host's guests as `pipam-observer` reports them. That goes before the Proxmox API until the
/// observer has been silent for 30 s.
package final class HostView: Sendable {
    /// The observer's data that is valid at one moment.
    struct Values {
        /// The last complete snapshot from the observer, with later updates applied.
        var observed = ObservedHost()
        /// A snapshot that is still being received.
        private var incoming: ObservedHost?
        /// Guests with new reports, by number.
        var changed: Set<UInt32> = []
        var haveLocationsChanged = false
        /// VMs that were started, or whose interfaces changed, so that their guest agents have to
        /// be asked.
        var vmsToPoll: Set<UInt32> = []
        /// A guest has left Proxmox's files, and the API has not been asked whether it is gone.
        var hasMissingGuests = false
        /// Guests whose tags were put back by a rollback.
        var rolledBack: Set<UInt32> = []
        /// The router advertisements that `HostWatch` has not read yet.
        private var advertisements: HostPrefixes.Advertisements = [:]
        private var mayHaveMissedAdvertisements = false
        /// When a VM with a guest agent was last heard with a new address.
        private(set) var newAddressSeenAt: ContinuousClock.Instant?
        /// Containers whose addresses the host knows.
        private(set) var containersWithAddresses: Set<UInt32> = []
        /// When the host last reported a change that the API may know more about: of a VM, or of
        /// where guests are.
        private var changedAt: ContinuousClock.Instant?
        private var lastMessageAt: ContinuousClock.Instant?
        /// Why there is no stream; `nil` while there is one, and before the first attempt.
        private(set) var disconnectReason: String?

        /// How long the host's reports count after the last one.
        static let timeout = ObserverConnection.timeout
        /// The most unread advertisements of a link.
        private static let advertisementLimit = 128
        /// The longest silence during which the observer counts as listening: two heartbeats.
        private static let maximumHeartbeatGap = Duration.seconds(10)
        /// How long after a change the host counts as quiet again. Proxmox's list of guests is up
        /// to ten seconds old, and the hosts' copies of it differ.
        private static let quietAfter = Duration.seconds(30)

        /// Whether the observer's data is complete and fresh enough to take precedence over the
        /// API.
        func isAuthoritative(at now: ContinuousClock.Instant) -> Bool {
            guard observed.isComplete, let lastMessageAt else { return false }
            return now - lastMessageAt < Self.timeout
        }

        /// When the host's reports stop counting if no more come; `nil` if they do not count now.
        var authoritativeUntil: ContinuousClock.Instant? {
            observed.isComplete ? lastMessageAt.map { $0 + Self.timeout } : nil
        }

        /// Whether the host reports all guests in the scope, and nothing happened to them lately.
        func isQuiet(in scope: CollectionScope, at now: ContinuousClock.Instant) -> Bool {
            isQuiet(at: now)
                && Set(observed.locations.nodes.values).allSatisfy {
                    $0 == observed.node || !scope.contains($0)
                }
        }

        /// Whether the host reports its own guests, and nothing happened to them lately.
        func isQuiet(at now: ContinuousClock.Instant) -> Bool {
            isAuthoritative(at: now) && changedAt.map { now - $0 >= Self.quietAfter } ?? false
        }

        /// Removes and returns the router advertisements, with the links on which the observer has
        /// listened for them all the time since the last call.
        mutating func drainAdvertisements(at now: ContinuousClock.Instant)
            -> (heard: HostPrefixes.Advertisements, links: Set<LinkPrefix.Link>)
        {
            defer {
                advertisements = [:]
                mayHaveMissedAdvertisements = false
            }
            return (
                advertisements,
                mayHaveMissedAdvertisements || !isListening(at: now) ? [] : observed.routerLinks
            )
        }

        private func isListening(at now: ContinuousClock.Instant) -> Bool {
            disconnectReason == nil
                && lastMessageAt.map { now - $0 <= Self.maximumHeartbeatGap } ?? false
        }

        mutating func apply(_ event: ObserverConnection.Event, at now: ContinuousClock.Instant) {
            if !isListening(at: now) { mayHaveMissedAdvertisements = true }
            switch event {
            case .ended(let reason):
                incoming = nil
                disconnectReason = reason
            case .frames(let frames):
                lastMessageAt = now
                disconnectReason = nil
                for frame in frames {
                    if frame.concernsAPI { changedAt = now }
                    if case .guest(let guest) = frame, incoming == nil,
                        guest.hasNewAddress(since: observed.guests[guest.vmid])
                    {
                        vmsToPoll.insert(guest.vmid)
                        newAddressSeenAt = now
                    }
                    apply(frame)
                }
            }
        }

        private mutating func apply(_ frame: HostFrame) {
            if case .begin = frame { incoming = ObservedHost() }
            if case .guest(let guest) = frame,
                guest.isRolledBack(since: observed.guests[guest.vmid])
            {
                rolledBack.insert(guest.vmid)
            }
            if case .routerAdvertisements(let heard) = frame {
                advertisements.merge(heard) { ($0 + $1).suffix(Self.advertisementLimit) }
            }
            guard var new = incoming else {
                if case .locations = frame { haveLocationsChanged = true }
                if case .guest(let guest) = frame,
                    guest.hasStartedOrChangedNICs(since: observed.guests[guest.vmid])
                {
                    vmsToPoll.insert(guest.vmid)
                }
                if let vmid = observed.apply(frame) {
                    changed.insert(vmid)
                    updateContainersWithAddresses(of: vmid)
                }
                return
            }
            // Avoids a second reference, with which each frame would copy all of it.
            incoming = nil
            _ = new.apply(frame)
            guard new.isComplete else {
                incoming = new
                return
            }
            changed.formUnion(observed.guests.keys)
            changed.formUnion(new.guests.keys)
            haveLocationsChanged = true
            observed = new
            containersWithAddresses = []
            for vmid in new.guests.keys { updateContainersWithAddresses(of: vmid) }
        }

        private mutating func updateContainersWithAddresses(of vmid: UInt32) {
            if observed.guests[vmid]?.hasKnownAddresses ?? false {
                containersWithAddresses.insert(vmid)
            } else {
                containersWithAddresses.remove(vmid)
            }
        }
    }

    private let values = Mutex(Values())
    /// Sent when there is something new.
    let signal = Signal()
    let bridges = BridgeChannel()
    /// Called when a guest agent has to be asked at once, and when a quiet time ends.
    let onPollDue = Mutex<(@Sendable () -> Void)?>(nil)

    package init() {}

    /// Applies a message from the observer.
    func apply(_ event: ObserverConnection.Event) {
        if case .frames(let frames) = event, frames.count(where: bridges.receive) == frames.count {
            return
        }
        let now = ContinuousClock.now
        let isPollDue = values.withLock { values in
            let wasQuiet = values.isQuiet(at: now)
            values.apply(event, at: now)
            return values.newAddressSeenAt == now || wasQuiet && !values.isQuiet(at: now)
        }
        signal.send()
        if isPollDue { onPollDue.withLock { $0 }?() }
    }

    /// Containers that need not be read through the API, since the host knows their addresses.
    func containersWithAddresses(at now: ContinuousClock.Instant) -> Set<UInt32> {
        values.withLock { $0.isAuthoritative(at: now) ? $0.containersWithAddresses : [] }
    }

    /// The VMs whose guest agents have to be asked, since the last call.
    func drainVMsToPoll() -> Set<UInt32> {
        values.withLock { values in
            defer { values.vmsToPoll = [] }
            return values.vmsToPoll
        }
    }

    /// Whether a guest has left Proxmox's files since the last call.
    func drainHasMissingGuests() -> Bool {
        values.withLock { values in
            defer { values.hasMissingGuests = false }
            return values.hasMissingGuests
        }
    }

    /// The guests whose tags were put back by a rollback, since the last call.
    package func drainRollbacks() -> Set<UInt32> {
        values.withLock { values in
            defer { values.rolledBack = [] }
            return values.rolledBack
        }
    }

    /// What the host's files say of SDN; nothing while they may be out of date.
    func sdn(at now: ContinuousClock.Instant) -> SDNReport {
        values.withLock { values in
            let observed = values.observed
            let isCurrent = observed.locations.hasQuorum && observed.problem == nil
            return values.isAuthoritative(at: now) && isCurrent ? observed.sdn : SDNReport()
        }
    }

    /// What the observer sees; `nil` while that may be out of date.
    package var observed: ObservedHost? {
        values.withLock {
            $0.isAuthoritative(at: .now) && $0.disconnectReason == nil ? $0.observed : nil
        }
    }

    /// The SDN zone of a vnet; `nil` for a plain bridge.
    package func zone(of vnet: String) -> String? { values.withLock { $0.observed.zones[vnet] } }

    /// Reads or changes what is known.
    func withValues<Result: Sendable>(_ body: (inout Values) -> Result) -> Result {
        values.withLock { body(&$0) }
    }

    /// Whether the observer covers all guests in the scope and has reported no recent change. Then
    /// only guest agents have to be polled through the API.
    func isQuiet(in scope: CollectionScope, at now: ContinuousClock.Instant) -> Bool {
        values.withLock { $0.isQuiet(in: scope, at: now) }
    }

    /// The observer's problem, for people; `nil` when it works. Only a Proxmox host needs an
    /// observer.
    var problem: String? { values.withLock { $0.disconnectReason ?? $0.observed.problem } }
}

extension HostGuest {
    /// A container whose namespace the host could read, or that is stopped.
    fileprivate var hasKnownAddresses: Bool {
        kind == .lxc && (containerInterfaces != nil || !isRunning)
    }

    /// A VM that was started, or has other interfaces than before: on the host, or in its
    /// configuration, which follows seconds later.
    fileprivate func hasStartedOrChangedNICs(since former: HostGuest?) -> Bool {
        guard kind == .qemu, isRunning else { return false }
        return former?.isRunning == false || attachments.keys != (former?.attachments ?? [:]).keys
            || networkSettings != (former?.networkSettings ?? [:])
    }

    /// Whether the guest appears rolled back: its tags changed to its parent snapshot's while it
    /// was stopped. A rollback's lock is too short to be seen, and Terraform changes the tags
    /// before it reboots.
    fileprivate func isRolledBack(since former: HostGuest?) -> Bool {
        guard let saved = settings[GuestConfigurationFile.parentTagsKey] else { return false }
        let hasChanged = former.map { $0.settings["tags"] != settings["tags"] } ?? true
        return hasChanged && !(former ?? self).isRunning
            && TagList.split(settings["tags"] ?? "") == TagList.split(saved)
    }

    /// Whether a VM with a guest agent shows a new address in its traffic, which its agent may
    /// know.
    fileprivate func hasNewAddress(since former: HostGuest?) -> Bool {
        guard heard != former?.heard, GuestConfiguration(settings, kind: kind).isAgentEnabled else {
            return false
        }
        return heard.contains { key, port in
            port.addresses.contains { heard in
                guard heard.evidence > .reply, heard.otherMAC == nil else { return false }
                guard let known = former?.heard[key]?[heard.address] else { return true }
                return known.evidence == .reply || known.sinceSeconds != heard.sinceSeconds
            }
        }
    }

    private var networkSettings: [String: String] {
        settings.filter { key, _ in
            key == "agent" || key.hasPrefix("net") || key.hasPrefix("ipconfig")
        }
    }
}

extension HostFrame {
    /// Whether the API may know more about the change.
    fileprivate var concernsAPI: Bool {
        switch self {
        case .guest(let guest): guest.kind == .qemu
        case .locations, .departed, .complete: true
        case .sdnLayout, .sdnEntries, .routerAdvertisements, .routerLinks: false
        case .begin, .zones, .links, .remoteGuest, .heartbeat, .listening, .arpSightings,
            .scanResult:
            false
        }
    }
}
