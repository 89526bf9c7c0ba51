import Inventory

/// The devices of one network, and the bounds that keep a flood or a router with proxy ARP from
/// filling the table. A report that says nothing new leaves it equal, and is not proposed.
struct NetworkDevices: Equatable, Sendable {
    /// The most devices in one network.
    static let limit = 4_096
    /// The most devices at one address; a new one replaces the one that was seen longest ago.
    static let addressLimit = 4
    /// The most addresses that a MAC address may reply for in a day before it counts as proxy ARP.
    static let proxyThreshold = 16
    /// The proxy ARP threshold for a guest, which may be a load balancer; lower in small networks.
    static let guestProxyThreshold = 96
    /// More new devices than this within `floodWindowSeconds` are a flood; fewer in small networks.
    static let arrivalLimit = 1_024
    /// How many new devices are still recorded per window during a flood, unless they come in bulk.
    private static let arrivalLimitInFlood = 32
    private static let floodWindowSeconds: UInt64 = 600
    /// How long it may take from the first frames of a flood until it is detected.
    private static let floodDetectionSeconds: UInt64 = 30
    /// How long a MAC address counts as a proxy's after it last answered for others.
    private static let proxyLifetimeSeconds: UInt64 = 86_400
    private static let proxyLimit = 16
    /// The interval at which the timestamp of an ongoing conflict is refreshed.
    private static let conflictRefreshSeconds: UInt64 = 120

    var devices: [Device.Key: Device] = [:]
    /// MAC addresses that were seen at too many addresses, and when.
    var proxies: [MACAddress: UInt64] = [:]
    /// How many new devices were heard since `arrivalsSinceSeconds`.
    var arrivals = 0
    var arrivalsSinceSeconds: UInt64 = 0
    /// When a flood of new devices was last detected; `nil` if it is over.
    var floodSeconds: UInt64?

    var isEmpty: Bool { devices.isEmpty && proxies.isEmpty && floodSeconds == nil }

    func isFlooded(atSeconds now: UInt64) -> Bool {
        floodSeconds.map { now < $0.adding(Self.floodWindowSeconds) } ?? false
    }

    /// Whether a device first appeared in a flood's present window, or just before that. A host
    /// may read the first few frames of a flood apart from the rest, and report them as devices.
    func arrivedWithFlood(_ device: Device, atSeconds now: UInt64) -> Bool {
        isFlooded(atSeconds: now)
            && device.firstSeconds.adding(Self.floodDetectionSeconds) >= arrivalsSinceSeconds
    }

    /// Updates known devices from a report and adds new ones, except from proxy ARP or a flood.
    ///
    /// - Parameter hasRoom: the cluster's table is not full.
    mutating func record(
        _ report: DeviceReport, of senders: DeviceTable.Senders, _ rules: DerivationRules,
        hasRoom: Bool, atSeconds now: UInt64
    ) {
        if let range = report.scanned { applyScan(range, answering: report, atSeconds: now) }
        var new: [Device.Key: Device] = [:]
        for seen in report.devices where report.pool.subnet.contains(seen.address) {
            if let known = devices[seen.key] {
                devices[seen.key] = Self.updated(known, by: seen, report.wasAsked, atSeconds: now)
                // A scan's answer keeps the recorded port, unless it surely came from elsewhere.
                if report.scanned != nil, seen.port == nil { devices[seen.key]?.port = nil }
            } else if seen.conflict?.isResolved != true {
                new[seen.key] = seen
            }
        }
        let proxyThreshold = Self.proxyThreshold(of: senders, in: report.pool)
        let arrived = removingProxyARP(
            new.values.sorted { $0.key < $1.key }, limit: proxyThreshold, rules, atSeconds: now)
        guard !arrived.isEmpty else { return }
        let count = senders == .guests ? floodCount(ofGuests: arrived) : arrived.count
        // So many in one report may be the beginning of a flood.
        let isBulk = !report.wasAsked && count >= proxyThreshold
        guard hasRoom, devices.count + arrived.count <= Self.limit,
            report.wasAsked || admit(count, to: report.pool, isBulk, atSeconds: now)
        else { return recordFlood(atSeconds: now) }
        for var device in arrived {
            device.firstSeconds = now
            device.lastSeconds = now
            device.arrivedInBulk = isBulk
            if isBulk || isFlooded(atSeconds: now) { device.conflict = nil }
            devices[device.key] = device
        }
        enforceAddressLimit()
    }

    private static func proxyThreshold(of senders: DeviceTable.Senders, in pool: ClaimPool) -> Int {
        senders == .guests
            ? min(guestProxyThreshold, max(proxyThreshold, size(of: pool) / 4 * 3)) : proxyThreshold
    }

    private static func size(of pool: ClaimPool) -> Int {
        let hosts = pool.subnet.hostNumbers
        return Int(clamping: hosts.upperBound - hosts.lowerBound)
    }

    /// How many of guests' new sightings count towards a flood. An address that moves between
    /// guests does not, nor does the first one of each NIC, since nobody can make up guests.
    private func floodCount(ofGuests arrived: [Device]) -> Int {
        var addresses = Set(devices.keys.map(\.address))
        var macs = Set(devices.keys.map(\.mac))
        return arrived.count { device in
            let isFirstOfNIC = macs.insert(device.mac).inserted
            return addresses.insert(device.address).inserted && !isFirstOfNIC
        }
    }

    /// The known device after it was seen again.
    static func updated(_ known: Device, by seen: Device, _ wasAsked: Bool, atSeconds now: UInt64)
        -> Device
    {
        var device = known
        if let end = seen.conflict, end.isResolved {
            if known.conflict?.isResolved == false { device.conflict = end }
            return device
        }
        if Device.day(of: now) > Device.day(of: known.lastSeconds) { device.lastSeconds = now }
        device.isReply = known.isReply && seen.isReply
        device.arrivedInBulk =
            known.arrivedInBulk && !wasAsked && device.lastSeconds == known.lastSeconds
        if !wasAsked, seen.port != known.port {
            // A port that may be wrong goes at once. A frame may pass several, so one comes slowly.
            device.port = seen.port != nil && known.mayMove(atSeconds: now) ? seen.port : nil
            if device.port != nil { device.lastSeconds = now }
        }
        guard let conflict = seen.conflict else { return device }
        let due = known.conflict.map {
            $0.seconds.adding($0.isResolved ? Device.reportDelaySeconds : conflictRefreshSeconds)
        }
        if wasAsked || conflict.seconds > (due ?? 0) { device.conflict = conflict }
        return device
    }

    /// Applies a scan's result: drops silent devices that arrived in bulk, and ends the conflicts
    /// of other silent ones. A scan from the start of the network also resets flood and proxy ARP
    /// detection.
    private mutating func applyScan(
        _ range: AddressRange, answering report: DeviceReport, atSeconds now: UInt64
    ) {
        if range.first.number <= report.pool.subnet.hostNumbers.lowerBound {
            proxies = [:]
            floodSeconds = nil
            arrivals = 0
        }
        let answered = Set(report.devices.map(\.key))
        for (key, device) in devices where range.contains(key.address) && !answered.contains(key) {
            if device.arrivedInBulk {
                devices[key] = nil
            } else if device.conflict != nil {
                devices[key]?.conflict?.isResolved = true
                devices[key]?.conflict?.seconds = now
            }
        }
    }

    /// Removes the devices of MAC addresses that are at too many addresses, from the table and from
    /// the new ones. Addresses from which it has sent requests stay and do not count, since a Wi-Fi
    /// repeater lends its MAC address to all its clients.
    private mutating func removingProxyARP(
        _ new: [Device], limit: Int, _ rules: DerivationRules, atSeconds now: UInt64
    ) -> [Device] {
        guard !new.isEmpty else { return [] }
        let mayBeProxied = { (device: Device) in device.isReply || !rules.replay.probesDevices }
        let known = Dictionary(grouping: devices.values.filter(mayBeProxied), by: \.mac)
        let suspects = Dictionary(grouping: new.filter(mayBeProxied), by: \.mac)
        let firstDay = rules.replay.probesDevices ? Device.day(of: now) : 0
        var accepted = new.filter { !mayBeProxied($0) }
        for (mac, arrived) in suspects.sorted(by: { $0.key < $1.key }) {
            let former = known[mac] ?? []
            let recent = former.count { Device.day(of: $0.lastSeconds) >= firstDay }
            guard proxies[mac] != nil || recent + arrived.count > limit else {
                accepted += arrived
                continue
            }
            let isDue = proxies[mac].map { now >= $0.adding(Self.proxyLifetimeSeconds / 2) }
            if isDue ?? (proxies.count < Self.proxyLimit) { proxies[mac] = now }
            let oldestRequest = former.filter { !$0.isReply }
                .min { ($0.firstSeconds, $0.key) < ($1.firstSeconds, $1.key) }
            for device in former where device != oldestRequest { devices[device.key] = nil }
            let requests = arrived.filter { !$0.isReply }
            if oldestRequest == nil, requests.count == 1 { accepted += requests }
        }
        return accepted
    }

    /// Counts new devices against the rate limit. Returns `false` if they would exceed it.
    private mutating func admit(
        _ count: Int, to pool: ClaimPool, _ isBulk: Bool, atSeconds now: UInt64
    ) -> Bool {
        if now >= arrivalsSinceSeconds.adding(Self.floodWindowSeconds) {
            arrivals = 0
            arrivalsSinceSeconds = now
        }
        let size = Self.size(of: pool)
        let normalLimit = size > 512 ? min(Self.arrivalLimit, size - 8) : max(64, size / 2)
        let allowed =
            isFlooded(atSeconds: now) ? isBulk ? 0 : Self.arrivalLimitInFlood : normalLimit
        guard arrivals + count <= allowed else { return false }
        arrivals += count
        return true
    }

    /// Starts or extends a flood. At its start, drops the devices that recently arrived in bulk,
    /// since they were part of it.
    private mutating func recordFlood(atSeconds now: UInt64) {
        guard let last = floodSeconds, isFlooded(atSeconds: now) else {
            floodSeconds = now
            arrivals = 0
            arrivalsSinceSeconds = now
            devices = devices.filter { _, device in
                !device.arrivedInBulk || device.firstSeconds.adding(Self.floodWindowSeconds) < now
            }
            return
        }
        if now >= last.adding(Self.floodWindowSeconds / 2) { floodSeconds = now }
    }

    /// Keeps at most `addressLimit` devices per address, dropping bulk arrivals, then the oldest.
    private mutating func enforceAddressLimit() {
        for atAddress in Dictionary(grouping: devices.values, by: \.address).values
        where atAddress.count > Self.addressLimit {
            let rank = { (device: Device) in
                (device.arrivedInBulk ? 0 : 1, device.lastSeconds, device.mac)
            }
            for device in atAddress.sorted(by: { rank($0) < rank($1) }).dropLast(Self.addressLimit)
            {
                devices[device.key] = nil
            }
        }
    }

    /// Forgets what has not been seen for long.
    mutating func expire(
        atSeconds now: UInt64, isInPool: (IPAddress) -> Bool, isKept: (Device.Key) -> Bool
    ) {
        let today = Device.day(of: now)
        for (key, device) in devices {
            let day = Device.day(of: device.lastSeconds)
            guard today > day + Device.retentionDaysInDHCPRange, !isKept(key) else { continue }
            if today > day + Device.retentionDays || isInPool(key.address) { devices[key] = nil }
        }
        proxies = proxies.filter { now < $0.value.adding(Self.proxyLifetimeSeconds) }
        if !isFlooded(atSeconds: now) { floodSeconds = nil }
    }

    /// Clamps all timestamps to `now`, and drops conflicts that are dated later.
    mutating func turnClockBack(to now: UInt64) {
        devices = devices.mapValues { device in
            var device = device
            device.firstSeconds = min(device.firstSeconds, now)
            device.lastSeconds = min(device.lastSeconds, now)
            if (device.conflict?.seconds ?? 0) > now { device.conflict = nil }
            return device
        }
        proxies = proxies.mapValues { min($0, now) }
        arrivalsSinceSeconds = min(arrivalsSinceSeconds, now)
        floodSeconds = floodSeconds.map { min($0, now) }
    }
}
