package import Inventory

/// What was heard on one port, as the agent gets it.
package struct HeardPort: Hashable, Sendable {
    /// Sorted by address, at most `HeardAddress.limit`.
    package var addresses: [HeardAddress]
    /// The IPv4 address that replaces any other at once: that of the latest lease, or of the first
    /// ARP request after a start.
    package var newest: IPAddress?
    /// The port was watched for five minutes, and an IPv4 address that is not in `addresses` was
    /// missing all that time while another one was in use.
    package var isComplete: Bool

    package init(addresses: [HeardAddress] = [], newest: IPAddress? = nil, isComplete: Bool = false)
    {
        self.addresses = addresses
        self.newest = newest
        self.isComplete = isComplete
    }
}

/// Weighs the frames of one port, and says what the port's socket should pass. It has no clock:
/// times are arguments.
package struct PortMemory: Sendable {
    /// How long an address has to be missing before another one takes its place.
    private static let watchLength = Duration.seconds(300)
    /// How long DHCP answers are heard: after the port was opened, and after a message of the
    /// guest.
    private static let answerLength = (first: Duration.seconds(300), later: Duration.seconds(10))
    private static let samplePause = Duration.seconds(10)
    /// How long the address that firmware got is not taken for the system's.
    private static let firmwareLength = Duration.seconds(120)

    private let mac: MACAddress
    package private(set) var heard = HeardPort()
    private var lastHeard: [IPAddress: ContinuousClock.Instant] = [:]
    /// When the present watch for missing addresses began; `nil` if there is none.
    private var watchStart: ContinuousClock.Instant?
    private var awaitsFirstRequest: Bool
    private var asked: (address: IPAddress, transaction: UInt32)?
    private var firmware: (address: IPAddress, until: ContinuousClock.Instant)?
    /// The sources of the latest samples.
    private var sampled: [IPAddress] = []
    /// How many samples an ARP reply has asked for.
    private var owedSamples = 0
    private var nextSample: ContinuousClock.Instant
    private var answersEnd: ContinuousClock.Instant

    /// - `isStart`: the guest has just been started.
    package init(of mac: MACAddress, isStart: Bool, at now: ContinuousClock.Instant) {
        self.mac = mac
        awaitsFirstRequest = isStart
        nextSample = now
        answersEnd = now + Self.answerLength.first
    }

    /// Whether frames to the guest are needed.
    package func wantsAnswers(at now: ContinuousClock.Instant) -> Bool { now < answersEnd }

    /// Whether the source of the guest's next packet is needed.
    package func wantsSample(at now: ContinuousClock.Instant) -> Bool {
        needsSamples && now >= nextSample
    }

    private var needsSamples: Bool {
        watchStart != nil || owedSamples > 0
            || !heard.addresses.contains { $0.address.bitWidth == 32 && $0.evidence >= .traffic }
    }

    /// When time alone changes something next; `nil` if never.
    package func nextChange(after now: ContinuousClock.Instant) -> ContinuousClock.Instant? {
        [answersEnd, needsSamples ? nextSample : nil, watchStart.map { $0 + Self.watchLength }]
            .compactMap(\.self).filter { $0 > now }.min()
    }

    /// Ends a watch that has lasted long enough. Silence alone removes nothing: a watch begins only
    /// when an address is heard.
    package mutating func advance(to now: ContinuousClock.Instant) {
        guard let start = watchStart, now >= start + Self.watchLength else { return }
        watchStart = nil
        remove { [lastHeard] in $0.address.bitWidth == 32 && lastHeard[$0.address] ?? start < start
        }
        heard.isComplete = true
    }

    /// - `seconds`: the time since 1970.
    package mutating func record(
        _ frame: PortFrame, at now: ContinuousClock.Instant, seconds: UInt64
    ) {
        let hear = {
            (memory: inout PortMemory, address: IPAddress, evidence: HeardAddress.Evidence) in
            memory.hear(HeardAddress(address, evidence: evidence, sinceSeconds: seconds), at: now)
        }
        switch frame {
        case .request(let sender):
            // The answer to a request may have passed before answers were heard.
            if sender == asked?.address { return lease(sender, nil, now, seconds) }
            guard !isFirmwares(sender, now) else { return }
            if awaitsFirstRequest { (heard.newest, awaitsFirstRequest) = (sender, false) }
            hear(&self, sender, .request)
        case .reply(let sender):
            if !isKnown(sender) { owedSamples = 2 }
            hear(&self, sender, .reply)
        case .announcement(let address):
            if address == asked?.address { return lease(address, nil, now, seconds) }
            if !isFirmwares(address, now) { hear(&self, address, .announcement) }
        case .source(let address):
            guard now >= nextSample else { return }
            (nextSample, owedSamples) = (now + Self.samplePause, max(0, owedSamples - 1))
            let isConfirmed = sampled.contains(address) || isKnown(address)
            sampled = sampled.suffix(HeardAddress.limit - 1) + [address]
            if isConfirmed, !isFirmwares(address, now) { hear(&self, address, .traffic) }
        case .discovery(let address): hear(&self, address, .request)
        case .leaseSearch:
            (asked, answersEnd) = (nil, max(answersEnd, now + Self.answerLength.later))
        case .leaseRequest(let address, let transaction, let isRenewal, let isFirmware):
            answersEnd = max(answersEnd, now + Self.answerLength.later)
            firmware = isFirmware ? (address, now + Self.firmwareLength) : nil
            if isRenewal, !isFirmware { lease(address, nil, now, seconds) }
            asked = isFirmware ? nil : (address, transaction)
        case .leaseGrant(let address, let transaction, let prefixLength):
            guard let asked, asked == (address, transaction) else { return }
            lease(address, prefixLength, now, seconds)
        }
    }

    /// A sample had no address that a guest can have.
    package mutating func skipSample(at now: ContinuousClock.Instant) {
        nextSample = max(nextSample, now + Self.samplePause)
    }

    private func isKnown(_ address: IPAddress) -> Bool {
        heard.addresses.contains { $0.address == address && $0.evidence >= .traffic }
    }

    private func isFirmwares(_ address: IPAddress, _ now: ContinuousClock.Instant) -> Bool {
        firmware.map { $0.address == address && now < $0.until } ?? false
    }

    /// A guest has one lease at a time.
    private mutating func lease(
        _ address: IPAddress, _ prefixLength: Int?, _ now: ContinuousClock.Instant,
        _ seconds: UInt64
    ) {
        remove { $0.evidence == .lease && $0.address != address }
        (heard.newest, asked, awaitsFirstRequest) = (address, nil, false)
        hear(
            HeardAddress(
                address, evidence: .lease, prefixLength: prefixLength, sinceSeconds: seconds),
            at: now)
    }

    private mutating func hear(_ new: HeardAddress, at now: ContinuousClock.Instant) {
        let isNew = !isKnown(new.address)
        if let place = heard.addresses.firstIndex(where: { $0.address == new.address }) {
            let known = heard.addresses[place]
            heard.addresses[place].evidence = max(known.evidence, new.evidence)
            heard.addresses[place].prefixLength = new.prefixLength ?? known.prefixLength
        } else {
            guard makeRoom(for: new, now) else { return }
            heard.addresses = (heard.addresses + [new]).sorted { $0.address < $1.address }
        }
        lastHeard[new.address] = now
        guard new.address.bitWidth == 32, new.evidence >= .traffic else { return }
        let isOtherQuiet = lastHeard.contains {
            isKnown($0.key) && $0.key.bitWidth == 32 && now - $0.value > Self.watchLength
        }
        if isNew || watchStart == nil && isOtherQuiet {
            (watchStart, heard.isComplete) = (now, false)
        }
    }

    /// Removes the address that is worth least, unless the new one is worth less.
    private mutating func makeRoom(for new: HeardAddress, _ now: ContinuousClock.Instant) -> Bool {
        guard heard.addresses.count >= HeardAddress.limit else { return true }
        let worth = { [self] (candidate: HeardAddress) -> (Int, ContinuousClock.Instant) in
            var rank = candidate.address == heard.newest ? .max : Int(candidate.evidence.rawValue)
            if case .v6(let address) = candidate.address, !address.isEUI64(of: mac) { rank = 0 }
            return (rank, lastHeard[candidate.address] ?? now)
        }
        guard let least = heard.addresses.min(by: { worth($0) < worth($1) }),
            worth(least) <= worth(new)
        else { return false }
        remove { $0 == least }
        return true
    }

    private mutating func remove(where isGone: (HeardAddress) -> Bool) {
        for gone in heard.addresses where isGone(gone) {
            lastHeard[gone.address] = nil
            if heard.newest == gone.address { heard.newest = nil }
        }
        heard.addresses.removeAll(where: isGone)
    }
}
