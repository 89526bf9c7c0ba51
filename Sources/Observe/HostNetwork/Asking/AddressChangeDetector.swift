import Inventory

/// When an address was last heard on a port.
struct Hearing: Sendable {
    let moment: Moment
    /// The frame's sequence number on its port, which orders frames that were read at once.
    let order: UInt64
    /// The frame came from another MAC address than the interface's.
    var isFromOtherMAC = false
}

/// Finds out whether a guest still uses its published ("old") IPv4 address when other addresses
/// ("rivals") are seen on the same NIC.
///
///     at rest ── a rival is heard ──> suspicion ── 1 min ──> doubt ── 5 min ──> missing
///        ^                               │ asks
///        └─ the old one is heard or answers ┴─ only a rival answers ──> decided
struct AddressChangeDetector: Sendable {
    /// The ARP inquiries made about one rival address of late, and their result.
    private struct Attempts {
        /// When this record expires, so that the rival may be queried again.
        var end: ContinuousClock.Instant
        var count = 0
        /// The rival needs no further inquiry.
        var isSettled = false
        /// The old address answered, so that the rival is no evidence against it.
        var isHarmless = false
    }

    private static let reportDelay = Duration.seconds(60)
    private static let watchLength = Duration.seconds(300)
    /// The most consecutive inquiries about one rival. One is not enough, since the guest may be in
    /// the middle of changing its addresses.
    private static let attemptLimit = 3
    /// The most rivals in one inquiry.
    private static let rivalLimit = 3

    private(set) var check: AddressChangeCheck
    /// When the guest last used the old address or answered for it.
    private var oldSign: Hearing?
    /// A rival seen after the old address was last used, and when the first such rival was noticed.
    private var suspicion: (rival: IPAddress, since: Moment)?
    private(set) var inquiry: Inquiry?
    private var attempts: [IPAddress: Attempts] = [:]
    /// The backoff for each rival that answered along with the old address. The inquiry is repeated
    /// because people often add a new address before they remove the old one.
    private var pauses: [IPAddress: GrowingPause] = [:]
    /// The rivals that are queried again even without new traffic, while their backoff is short.
    private var repeated: Set<IPAddress> = []
    /// Only a rival answered, and the old address was not heard since.
    private var isDecided = false

    init(_ check: AddressChangeCheck, oldSign: Hearing?) {
        self.check = check
        self.oldSign = oldSign
    }

    /// Takes over new rivals for the same old address.
    mutating func update(to check: AddressChangeCheck) {
        // An address that turns up at another guest may have moved there.
        if check.isShared, !self.check.isShared { attempts = [:] }
        attempts = attempts.filter { check.newAddresses.contains($0.key) }
        pauses = pauses.filter { check.newAddresses.contains($0.key) }
        repeated.formIntersection(check.newAddresses)
        if !check.mayProbe { inquiry = nil }
        self.check = check
    }

    /// Whether the observer should sample the source addresses of the guest's packets.
    var wantsSamples: Bool { suspicion != nil }

    /// Reports that a rival may have replaced the old address; `nil` until the old address has
    /// stayed unseen for a minute after a rival appeared.
    func unconfirmedChange(at now: ContinuousClock.Instant) -> UnconfirmedAddressChange? {
        guard let suspicion, let old = check.old,
            now >= suspicion.since.instant + Self.reportDelay
        else { return nil }
        return UnconfirmedAddressChange(
            old: old, new: suspicion.rival, sinceSeconds: suspicion.since.seconds)
    }

    /// When the old address went missing; `nil` until it has been missing for five minutes.
    func missingSince(at now: ContinuousClock.Instant) -> ContinuousClock.Instant? {
        (suspicion?.since.instant).flatMap { now >= $0 + Self.watchLength ? $0 : nil }
    }

    /// The deadlines at which the trial's state changes without a frame.
    var changes: [ContinuousClock.Instant] {
        let since = suspicion?.since.instant
        return [
            inquiry?.nextStep, since.map { $0 + Self.reportDelay },
            since.map { $0 + Self.watchLength }, attempts.values.map(\.end).min(),
        ]
        .compactMap(\.self)
    }

    // MARK: Frames

    mutating func hear(_ address: IPAddress, _ hearing: Hearing) {
        guard address == check.old else { return }
        oldSign = hearing
        suspicion = nil
        isDecided = false
    }

    /// Records an ARP reply. Returns whether it answers a request of the running inquiry.
    mutating func record(replyFor address: IPAddress, to asker: IPAddress) -> Bool {
        inquiry?.record(replyFor: address, to: asker) ?? false
    }

    /// Discards the inquiries about an address. They are out of date once the guest probes the
    /// address for conflicts or gives up its lease.
    mutating func forget(_ address: IPAddress) {
        if inquiry?.targets.contains(address) ?? false { inquiry = nil }
        attempts = attempts.filter { address != check.old && $0.key != address }
    }

    // MARK: Time

    /// Updates whether the old address is suspected to be gone, and starts or continues an inquiry.
    /// Returns the ARP requests to send now.
    ///
    /// - Parameter isProbed: whether the guest has just probed an address for conflicts. A request
    ///   might then make it drop the address.
    mutating func advance(
        to now: Moment, heard: [IPAddress: Hearing], isProbed: (IPAddress) -> Bool
    ) -> [ARPRequest] {
        attempts = attempts.filter { now.instant < $0.value.end }
        let suspects = suspects(among: heard)
        let own = suspects.first { heard[$0]?.isFromOtherMAC == false }
        if own == nil || check.old == nil {
            suspicion = nil
        } else if let own, !(suspicion.map { suspects.contains($0.rival) } ?? false) {
            suspicion = (own, suspicion?.since ?? now)
        }
        let quiet = check.newAddresses.filter {
            repeated.contains($0) && !suspects.contains($0) && attempts[$0]?.isSettled != true
        }
        let asked = (suspects + quiet).prefix(Self.rivalLimit)
        let targets = [check.old].compactMap(\.self) + asked
        if inquiry == nil, check.mayProbe, !targets.contains(where: isProbed),
            asked.contains(where: { attempts[$0]?.isSettled != true })
        {
            inquiry = Inquiry(for: targets, in: check.networks, tag: check.tag, at: now.instant)
        }
        return inquiry?.advance(to: now.instant) ?? []
    }

    /// The rivals seen since the old address was last used, the latest first. If there is no old
    /// address, only rivals sent from a MAC address other than the NIC's are returned.
    private func suspects(among heard: [IPAddress: Hearing]) -> [IPAddress] {
        guard !isDecided else { return [] }
        let rivals = check.newAddresses.compactMap { rival in heard[rival].map { (rival, $0) } }
        return rivals.filter { rival, hearing in
            hearing.order > (oldSign?.order ?? 0)
                && hearing.moment.seconds >= check.agentSeenSeconds
                && attempts[rival]?.isHarmless != true
                && (check.old != nil || hearing.isFromOtherMAC)
        }
        .sorted { $0.1.order > $1.1.order }.map(\.0)
    }

    /// Evaluates a finished inquiry. Returns its outcome and the addresses that the guest no longer
    /// uses, or `nil` if no inquiry has finished.
    ///
    /// - Parameter sign: the current time and frame sequence number of the port.
    mutating func conclude(
        at sign: Hearing, heard: [IPAddress: Hearing]
    ) -> (question: ARPCheckResult, outdated: [IPAddress])? {
        guard let asked = inquiry, asked.isOver else { return nil }
        inquiry = nil
        let rivals = asked.targets.filter { $0 != check.old }
        let alive = rivals.first(where: asked.didAlwaysAnswer)
        guard let new = alive ?? rivals.first else { return nil }
        let answer = answer(of: asked, hasRival: alive != nil)
        for rival in rivals {
            var fared = attempts[rival] ?? Attempts(end: sign.moment.instant + GrowingPause.longest)
            fared.count += 1
            // A guest that answered for one address only may be about to take the other.
            fared.isSettled =
                answer == .any || fared.count >= Self.attemptLimit
                || heard[rival]?.isFromOtherMAC ?? false || answer == .both && rival == alive
                || !asked.targets.contains(where: asked.didEverAnswer)
            fared.isHarmless = fared.isSettled && (answer == .old || answer == .both)
            if fared.isSettled { repeated.remove(rival) }
            if answer == .both, rival == alive, heard[rival]?.isFromOtherMAC == false {
                fared.end = sign.moment.instant + pauses[rival, default: GrowingPause()].next()
                if pauses[rival]?.isShort == true { repeated.insert(rival) }
            }
            attempts[rival] = fared
        }
        if let old = check.old, answer == .old || answer == .both { hear(old, sign) }
        let question = ARPCheckResult(
            old: check.old, new: new, answer: answer, seconds: sign.moment.seconds)
        guard answer == .new else { return (question, []) }
        isDecided = true
        suspicion = nil
        repeated = []
        let outdated = ([check.old].compactMap(\.self) + check.newAddresses).filter { address in
            !asked.didAnswerLast(address) && heard[address]?.isFromOtherMAC != true
                && (heard[address]?.moment.instant ?? asked.start) <= asked.start
        }
        return (question, outdated)
    }

    private func answer(of asked: Inquiry, hasRival: Bool) -> ARPCheckResult.Answer {
        guard !asked.isProxy else { return .any }
        guard let old = check.old else { return hasRival ? .new : .unclear }
        if asked.didAnswerLast(old) { return hasRival ? .both : .old }
        let wasHeard = oldSign.map { $0.moment.instant > asked.start } ?? false
        return hasRival && !asked.didEverAnswer(old) && !wasHeard ? .new : .unclear
    }
}
