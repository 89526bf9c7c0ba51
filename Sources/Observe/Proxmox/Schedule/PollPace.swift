import Inventory

/// Decides how soon a guest is asked for its interfaces again: often while an address is to be
/// expected, and seldom otherwise.
struct PollPace {
    /// What a guest's reported interfaces imply about whether more addresses are to be expected.
    struct Answer {
        /// The guest has an address, or no interface that could have one.
        let isSettled: Bool
        /// How many NICs have an IPv4 address.
        let nicsWithIPv4: Int
        /// A NIC that is plugged in has no IPv4 address, which often comes later than IPv6.
        let lacksIPv4: Bool
        /// The configuration has an address that the guest does not use.
        let differs: Bool

        /// Evaluates interfaces that have the observed addresses in place of the configured ones.
        init(_ interfaces: [GuestInterface], isSettled: Bool) {
            let bare = interfaces.filter { $0.sightings(of: .ipv4).isEmpty }
            self.isSettled = isSettled
            nicsWithIPv4 = interfaces.count - bare.count
            lacksIPv4 = nicsWithIPv4 == 0 || bare.contains { !$0.isLinkDown }
            differs = interfaces.contains { $0.addresses.contains(where: \.origin.isConfigured) }
        }
    }

    private var backOff = BackOff()
    /// When the guest last started or moved, its interfaces changed, or it lost an IPv4 address.
    private var stirredAt: ContinuousClock.Instant?
    private var nicsWithIPv4 = 0
    /// The remaining pauses after a change that the guest agent may notice late.
    private var followUps: ArraySlice<Duration> = []

    private static let followUpPauses: [Duration] = [
        .seconds(2), .seconds(5), .seconds(15), .seconds(60),
    ]
    /// For `length` after a start or change, a guest that does not answer or lacks an IPv4 address
    /// is polled every `pause`.
    private static let booting = (length: Duration.seconds(90), pause: Duration.seconds(2))
    /// How long after a start or change a missing IPv4 address is polled for with backoff.
    private static let waitingLength = Duration.seconds(600)
    /// The longest pauses while a configured address is unused: within `waitingLength`, and after
    /// it.
    private static let differing = (soon: Duration.seconds(5), later: Duration.seconds(30))

    /// Restarts fast polling, after an event that may give the guest other addresses.
    mutating func stir(at now: ContinuousClock.Instant) {
        stirredAt = now
        backOff.reset()
    }

    /// Restarts fast polling, and schedules several polls whatever the guest answers.
    mutating func followUp(from now: ContinuousClock.Instant) {
        stir(at: now)
        followUps = Self.followUpPauses[...]
    }

    /// The time until the next call.
    ///
    /// - Parameter answer: `nil` if there was none.
    /// - Parameter interval: the pause if nothing is expected.
    /// - Parameter stretch: the factor by which that pause is lengthened.
    /// - Parameter random: 0..<1.
    mutating func pause(
        after answer: Answer?, at now: ContinuousClock.Instant, interval: Duration, stretch: Double,
        _ settings: ProxmoxSettings, random: Double
    ) -> Duration {
        if let answer {
            if answer.nicsWithIPv4 < nicsWithIPv4 { stir(at: now) }
            nicsWithIPv4 = answer.nicsWithIPv4
        }
        let age = stirredAt.map { now - $0 } ?? Self.waitingLength
        let isRecent = age < Self.waitingLength
        let usual = interval * stretch
        var pause: Duration
        if answer?.lacksIPv4 ?? true, age < Self.booting.length {
            pause = min(Self.booting.pause, settings.firstBackOff, usual)
        } else if let answer, answer.isSettled, !(answer.lacksIPv4 && isRecent) {
            backOff.reset()
            pause = usual * (1 - settings.intervalSpread + 2 * settings.intervalSpread * random)
        } else {
            let most = answer == nil ? settings.maximumBackOff : min(usual, settings.maximumBackOff)
            pause = backOff.next(first: settings.firstBackOff, maximum: most, random: random)
        }
        if answer?.differs ?? false {
            pause = min(pause, isRecent ? Self.differing.soon : Self.differing.later * stretch)
        }
        return min(pause, followUps.popFirst() ?? pause)
    }
}
