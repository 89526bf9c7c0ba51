import Inventory

/// When an address was last heard on a port.
struct LastSeen: Sendable {
    let moment: Moment
    /// The frame's sequence number on its port, which orders frames that were read at once.
    let sequence: UInt64
    /// The frame came from another MAC address than the interface's.
    var isFromOtherMAC = false
}

/// Finds out whether a guest still uses its published ("old") IPv4 address when other addresses
/// ("candidates") are seen on the same NIC.
///
///     idle ── a candidate is heard ──> suspected ── 1 min ──> unconfirmed ── 5 min ──> missing
///      ^                                  │ ARP query
///      └─ the old one is heard or answers ┴─ only a candidate answers ──> confirmed
struct AddressChangeDetector: Sendable {
    /// The ARP queries made about one candidate address of late, and their result.
    private struct QueryHistory {
        /// When this record expires, so that the candidate may be queried again.
        var expiry: ContinuousClock.Instant
        var count = 0
        /// The candidate needs no further query.
        var isFinal = false
        /// The old address answered, so that the candidate is no evidence against it.
        var oldAddressAnswered = false
    }

    private static let reportDelay = Duration.seconds(60)
    private static let missingTimeout = Duration.seconds(300)
    /// The most consecutive queries about one candidate. One is not enough, since the guest may be
    /// in the middle of changing its addresses.
    private static let attemptLimit = 3
    /// The most candidates in one query.
    private static let candidateLimit = 3

    private(set) var check: AddressChangeCheck
    /// When the guest last used the old address or answered for it.
    private var oldLastSeen: LastSeen?
    /// A candidate seen after the old address was last used, and when the first such candidate was
    /// noticed.
    private var suspectedChange: (candidate: IPAddress, since: Moment)?
    private(set) var query: ARPQuery?
    private var histories: [IPAddress: QueryHistory] = [:]
    /// The backoff for each candidate that answered along with the old address. The query is
    /// repeated because people often add a new address before they remove the old one.
    private var backoffs: [IPAddress: ProbeBackoff] = [:]
    /// The candidates that are queried again even without new traffic, while their backoff is
    /// short.
    private var addressesToRequery: Set<IPAddress> = []
    /// Only a candidate answered, and the old address was not heard since.
    private var isChangeConfirmed = false

    init(_ check: AddressChangeCheck, oldLastSeen: LastSeen?) {
        self.check = check
        self.oldLastSeen = oldLastSeen
    }

    /// Takes over new candidates for the same old address.
    mutating func update(to check: AddressChangeCheck) {
        // An address that turns up at another guest may have moved there.
        if check.isShared, !self.check.isShared { histories = [:] }
        histories = histories.filter { check.newAddresses.contains($0.key) }
        backoffs = backoffs.filter { check.newAddresses.contains($0.key) }
        addressesToRequery.formIntersection(check.newAddresses)
        if !check.mayProbe { query = nil }
        self.check = check
    }

    /// Whether the observer should sample the source addresses of the guest's packets.
    var wantsSamples: Bool { suspectedChange != nil }

    /// Reports that a candidate may have replaced the old address; `nil` until the old address has
    /// stayed unseen for a minute after a candidate appeared.
    func unconfirmedChange(at now: ContinuousClock.Instant) -> UnconfirmedAddressChange? {
        guard let suspectedChange, let old = check.old,
            now >= suspectedChange.since.instant + Self.reportDelay
        else { return nil }
        return UnconfirmedAddressChange(
            old: old, new: suspectedChange.candidate, sinceSeconds: suspectedChange.since.seconds)
    }

    /// When the old address went missing; `nil` until it has been missing for five minutes.
    func missingSince(at now: ContinuousClock.Instant) -> ContinuousClock.Instant? {
        (suspectedChange?.since.instant).flatMap { now >= $0 + Self.missingTimeout ? $0 : nil }
    }

    /// The deadlines at which the detector's state changes without a frame.
    var deadlines: [ContinuousClock.Instant] {
        let since = suspectedChange?.since.instant
        return [
            query?.nextStep, since.map { $0 + Self.reportDelay },
            since.map { $0 + Self.missingTimeout }, histories.values.map(\.expiry).min(),
        ]
        .compactMap(\.self)
    }

    // MARK: Frames

    mutating func recordUse(_ address: IPAddress, _ seen: LastSeen) {
        guard address == check.old else { return }
        oldLastSeen = seen
        suspectedChange = nil
        isChangeConfirmed = false
    }

    /// Records an ARP reply. Returns whether it answers a request of the running query.
    mutating func record(replyFor address: IPAddress, to replyTarget: IPAddress) -> Bool {
        query?.record(replyFor: address, to: replyTarget) ?? false
    }

    /// Discards the queries about an address. They are out of date once the guest probes the
    /// address for conflicts or gives up its lease.
    mutating func forget(_ address: IPAddress) {
        if query?.targets.contains(address) ?? false { query = nil }
        histories = histories.filter { address != check.old && $0.key != address }
    }

    // MARK: Time

    /// Updates whether the old address is suspected to be gone, and starts or continues a query.
    /// Returns the ARP requests to send now.
    ///
    /// - Parameter isProbed: whether the guest has just probed an address for conflicts. A request
    ///   might then make it drop the address.
    mutating func advance(
        to now: Moment, heard: [IPAddress: LastSeen], isProbed: (IPAddress) -> Bool
    ) -> [ARPRequest] {
        histories = histories.filter { now.instant < $0.value.expiry }
        let replacements = possibleReplacements(among: heard)
        let own = replacements.first { heard[$0]?.isFromOtherMAC == false }
        if own == nil || check.old == nil {
            suspectedChange = nil
        } else if let own, !(suspectedChange.map { replacements.contains($0.candidate) } ?? false) {
            suspectedChange = (own, suspectedChange?.since ?? now)
        }
        let quiet = check.newAddresses.filter {
            addressesToRequery.contains($0) && !replacements.contains($0)
                && histories[$0]?.isFinal != true
        }
        let queried = (replacements + quiet).prefix(Self.candidateLimit)
        let targets = [check.old].compactMap(\.self) + queried
        if query == nil, check.mayProbe, !targets.contains(where: isProbed),
            queried.contains(where: { histories[$0]?.isFinal != true })
        {
            query = ARPQuery(for: targets, in: check.networks, tag: check.tag, at: now.instant)
        }
        return query?.advance(to: now.instant) ?? []
    }

    /// The candidates seen since the old address was last used, the latest first. If there is no
    /// old address, only candidates sent from a MAC address other than the NIC's are returned.
    private func possibleReplacements(among heard: [IPAddress: LastSeen]) -> [IPAddress] {
        guard !isChangeConfirmed else { return [] }
        let candidates = check.newAddresses.compactMap { candidate in
            heard[candidate].map { (candidate, $0) }
        }
        return candidates.filter { candidate, seen in
            seen.sequence > (oldLastSeen?.sequence ?? 0)
                && seen.moment.seconds >= check.agentSeenSeconds
                && histories[candidate]?.oldAddressAnswered != true
                && (check.old != nil || seen.isFromOtherMAC)
        }
        .sorted { $0.1.sequence > $1.1.sequence }.map(\.0)
    }

    /// Evaluates a finished query. Returns its outcome and the addresses that the guest no longer
    /// uses, or `nil` if no query has finished.
    ///
    /// - Parameter now: the current time and frame sequence number of the port.
    mutating func finishQuery(
        at now: LastSeen, heard: [IPAddress: LastSeen]
    ) -> (result: ARPCheckResult, outdated: [IPAddress])? {
        guard let queried = query, queried.isFinished else { return nil }
        query = nil
        let candidates = queried.targets.filter { $0 != check.old }
        let alive = candidates.first(where: queried.didAlwaysAnswer)
        guard let new = alive ?? candidates.first else { return nil }
        let answer = answer(of: queried, hasCandidateAnswered: alive != nil)
        for candidate in candidates {
            var history =
                histories[candidate]
                ?? QueryHistory(expiry: now.moment.instant + ProbeBackoff.maximumDelay)
            history.count += 1
            // A guest that answered for one address only may be about to take the other.
            history.isFinal =
                answer == .any || history.count >= Self.attemptLimit
                || heard[candidate]?.isFromOtherMAC ?? false
                || answer == .both && candidate == alive
                || !queried.targets.contains(where: queried.didEverAnswer)
            history.oldAddressAnswered = history.isFinal && (answer == .old || answer == .both)
            if history.isFinal { addressesToRequery.remove(candidate) }
            if answer == .both, candidate == alive, heard[candidate]?.isFromOtherMAC == false {
                history.expiry =
                    now.moment.instant + backoffs[candidate, default: ProbeBackoff()].next()
                if backoffs[candidate]?.isShort == true { addressesToRequery.insert(candidate) }
            }
            histories[candidate] = history
        }
        if let old = check.old, answer == .old || answer == .both { recordUse(old, now) }
        let result = ARPCheckResult(
            old: check.old, new: new, answer: answer, seconds: now.moment.seconds)
        guard answer == .new else { return (result, []) }
        isChangeConfirmed = true
        suspectedChange = nil
        addressesToRequery = []
        let outdated = ([check.old].compactMap(\.self) + check.newAddresses).filter { address in
            !queried.didAnswerLast(address) && heard[address]?.isFromOtherMAC != true
                && (heard[address]?.moment.instant ?? queried.start) <= queried.start
        }
        return (result, outdated)
    }

    private func answer(of queried: ARPQuery, hasCandidateAnswered: Bool) -> ARPCheckResult.Answer {
        guard !queried.isProxy else { return .any }
        guard let old = check.old else { return hasCandidateAnswered ? .new : .unclear }
        if queried.didAnswerLast(old) { return hasCandidateAnswered ? .both : .old }
        let wasHeard = oldLastSeen.map { $0.moment.instant > queried.start } ?? false
        return hasCandidateAnswered && !queried.didEverAnswer(old) && !wasHeard ? .new : .unclear
    }
}
