import Inventory

/// When an address was last heard on a port.
struct Hearing: Sendable {
    let moment: Moment
    /// Counts the frames of the port, several of which are read at one moment.
    let order: UInt64
    /// The frame came from another MAC address than the interface's.
    var isFromOtherMAC = false
}

/// Finds out whether a guest still uses its published address when others (rivals) are heard.
///
///     at rest ── a rival is heard ──> suspicion ── 1 min ──> doubt ── 5 min ──> missing
///        ^                               │ asks
///        └─ the old one is heard or answers ┴─ only a rival answers ──> decided
struct AddressTrial: Sendable {
    /// The ARP inquiries made about one rival address of late, and their result.
    private struct Attempts {
        /// When they are forgotten.
        var end: ContinuousClock.Instant
        var count = 0
        /// The rival needs no further inquiry.
        var isSettled = false
        /// The old address answered, so that the rival is no evidence against it.
        var isHarmless = false
    }

    private static let doubtLength = Duration.seconds(60)
    private static let watchLength = Duration.seconds(300)
    /// How often a rival is asked for in a row, while the guest may be changing its addresses.
    private static let attemptLimit = 3
    /// The most rivals in one inquiry.
    private static let rivalLimit = 3

    private(set) var contest: AddressContest
    /// The last sign of the old address.
    private var oldSign: Hearing?
    /// The first hearing of a rival since then.
    private var suspicion: (rival: IPAddress, since: Moment)?
    private(set) var inquiry: Inquiry?
    private var attempts: [IPAddress: Attempts] = [:]
    /// People add a new address before they remove the old one, so two answers settle nothing for
    /// long.
    private var pauses: [IPAddress: GrowingPause] = [:]
    /// The rivals that are asked for again even if the guest is quiet, during the first pauses.
    private var repeated: Set<IPAddress> = []
    /// Only a rival answered, and the old address was not heard since.
    private var isDecided = false

    init(_ contest: AddressContest, oldSign: Hearing?) {
        self.contest = contest
        self.oldSign = oldSign
    }

    /// Takes over new rivals for the same old address.
    mutating func update(to contest: AddressContest) {
        // An address that turns up at another guest may have moved there.
        if contest.isShared, !self.contest.isShared { attempts = [:] }
        attempts = attempts.filter { contest.rivals.contains($0.key) }
        pauses = pauses.filter { contest.rivals.contains($0.key) }
        repeated.formIntersection(contest.rivals)
        if !contest.mayAsk { inquiry = nil }
        self.contest = contest
    }

    /// Whether the sources of the guest's packets are needed.
    var wantsSamples: Bool { suspicion != nil }

    /// The doubt about the old address; `nil` unless a suspicion has lasted for a minute.
    func doubt(at now: ContinuousClock.Instant) -> AddressDoubt? {
        guard let suspicion, let old = contest.old,
            now >= suspicion.since.instant + Self.doubtLength
        else { return nil }
        return AddressDoubt(old: old, new: suspicion.rival, sinceSeconds: suspicion.since.seconds)
    }

    /// Since when the old address has been missing; `nil` unless that is five minutes ago.
    func missingSince(at now: ContinuousClock.Instant) -> ContinuousClock.Instant? {
        (suspicion?.since.instant).flatMap { now >= $0 + Self.watchLength ? $0 : nil }
    }

    /// The deadlines at which the trial's state changes without a frame.
    var changes: [ContinuousClock.Instant] {
        let since = suspicion?.since.instant
        return [
            inquiry?.nextStep, since.map { $0 + Self.doubtLength },
            since.map { $0 + Self.watchLength }, attempts.values.map(\.end).min(),
        ]
        .compactMap(\.self)
    }

    // MARK: Frames

    mutating func hear(_ address: IPAddress, _ hearing: Hearing) {
        guard address == contest.old else { return }
        oldSign = hearing
        suspicion = nil
        isDecided = false
    }

    /// Returns whether the reply answers a request of ours.
    mutating func record(replyFor address: IPAddress, to asker: IPAddress) -> Bool {
        inquiry?.record(replyFor: address, to: asker) ?? false
    }

    /// The guest checks an address, or gives up its lease: what was asked about it is out of date.
    mutating func forget(_ address: IPAddress) {
        if inquiry?.targets.contains(address) ?? false { inquiry = nil }
        attempts = attempts.filter { address != contest.old && $0.key != address }
    }

    // MARK: Time

    /// Begins or ends a suspicion, and asks. Returns what has to be sent now.
    ///
    /// - `isProbed`: the guest has just checked an address, and might drop it if it were asked.
    mutating func advance(
        to now: Moment, heard: [IPAddress: Hearing], isProbed: (IPAddress) -> Bool
    ) -> [ARPRequest] {
        attempts = attempts.filter { now.instant < $0.value.end }
        let suspects = suspects(among: heard)
        let own = suspects.first { heard[$0]?.isFromOtherMAC == false }
        if own == nil || contest.old == nil {
            suspicion = nil
        } else if let own, !(suspicion.map { suspects.contains($0.rival) } ?? false) {
            suspicion = (own, suspicion?.since ?? now)
        }
        let quiet = contest.rivals.filter {
            repeated.contains($0) && !suspects.contains($0) && attempts[$0]?.isSettled != true
        }
        let asked = (suspects + quiet).prefix(Self.rivalLimit)
        let targets = [contest.old].compactMap(\.self) + asked
        if inquiry == nil, contest.mayAsk, !targets.contains(where: isProbed),
            asked.contains(where: { attempts[$0]?.isSettled != true })
        {
            inquiry = Inquiry(for: targets, in: contest.networks, tag: contest.tag, at: now.instant)
        }
        return inquiry?.advance(to: now.instant) ?? []
    }

    /// The rivals that were heard since the last sign of the old address, the latest first. Without
    /// an old address, only what comes from another MAC address is worth a request.
    private func suspects(among heard: [IPAddress: Hearing]) -> [IPAddress] {
        guard !isDecided else { return [] }
        let rivals = contest.rivals.compactMap { rival in heard[rival].map { (rival, $0) } }
        return rivals.filter { rival, hearing in
            hearing.order > oldSign?.order ?? 0 && hearing.moment.seconds >= contest.seenSeconds
                && attempts[rival]?.isHarmless != true
                && (contest.old != nil || hearing.isFromOtherMAC)
        }
        .sorted { $0.1.order > $1.1.order }.map(\.0)
    }

    /// Ends an inquiry that is over. Returns its outcome, and the addresses that it has outdated.
    ///
    /// - `sign`: this moment among the port's frames.
    mutating func conclude(
        at sign: Hearing, heard: [IPAddress: Hearing]
    ) -> (question: AddressQuestion, outdated: [IPAddress])? {
        guard let asked = inquiry, asked.isOver else { return nil }
        inquiry = nil
        let rivals = asked.targets.filter { $0 != contest.old }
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
        if let old = contest.old, answer == .old || answer == .both { hear(old, sign) }
        let question = AddressQuestion(
            old: contest.old, new: new, answer: answer, seconds: sign.moment.seconds)
        guard answer == .new else { return (question, []) }
        isDecided = true
        suspicion = nil
        repeated = []
        let outdated = ([contest.old].compactMap(\.self) + contest.rivals).filter { address in
            !asked.didAnswerLast(address) && heard[address]?.isFromOtherMAC != true
                && heard[address]?.moment.instant ?? asked.start <= asked.start
        }
        return (question, outdated)
    }

    private func answer(of asked: Inquiry, hasRival: Bool) -> AddressQuestion.Answer {
        guard !asked.isProxy else { return .any }
        guard let old = contest.old else { return hasRival ? .new : .unclear }
        if asked.didAnswerLast(old) { return hasRival ? .both : .old }
        let wasHeard = oldSign.map { $0.moment.instant > asked.start } ?? false
        return hasRival && !asked.didEverAnswer(old) && !wasHeard ? .new : .unclear
    }
}
