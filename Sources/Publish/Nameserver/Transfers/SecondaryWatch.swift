import Inventory
import Records

/// Every secondary's `ZoneCopy` of each zone that it is notified of. It finds the secondaries that
/// a request may be from. It has no clock: callers give the time in milliseconds.
struct SecondaryWatch {
    /// The most zones that one secondary is asked for at a time.
    static let burst = 128

    private let settings: TransferSettings
    private let keys: [DomainName?]
    /// By the secondary's index, as are the lags.
    private var copies: [[DomainName: ZoneCopy]]
    private(set) var lags: [[DomainName: SecondaryStatus.Lag]]

    init(_ settings: TransferSettings) {
        self.settings = settings
        keys = settings.secondaries.map { $0.key.flatMap { DomainName(wire: $0) } }
        copies = settings.secondaries.map { _ in [:] }
        lags = settings.secondaries.map { _ in [:] }
    }

    /// Records the serial that this host serves; `nil` for a zone that is gone or withheld.
    mutating func serve(_ apex: DomainName, at serial: SerialNumber?, now: Int64) {
        for (index, secondary) in settings.secondaries.enumerated()
        where secondary.zones.isEmpty || secondary.zones.contains(apex) {
            guard let serial else {
                copies[index][apex] = nil
                lags[index][apex] = nil
                continue
            }
            copies[index][apex, default: ZoneCopy(own: serial, settings: settings, now: now)].own =
                serial
        }
    }

    /// Changes one copy, if there is such a copy.
    mutating func update(_ apex: DomainName, at secondary: Int, _ change: (inout ZoneCopy) -> Void)
    {
        guard var zoneCopy = copies[secondary][apex] else { return }
        change(&zoneCopy)
        copies[secondary][apex] = zoneCopy
        lags[secondary][apex] = zoneCopy.lag
    }

    /// Records a secondary's answer, and returns whether it should be notified again.
    mutating func answered(
        _ holding: SerialReply.Holding, of apex: DomainName, by secondary: Int,
        signsItself: Bool = false, now: Int64
    ) -> ZoneCopy.Reminder? {
        var reminder: ZoneCopy.Reminder?
        update(apex, at: secondary) {
            reminder = $0.answered(holding, signsItself: signsItself, now: now)
        }
        return reminder
    }

    /// The zones whose serials a secondary is to be asked for now, the longest overdue first.
    func due(at secondary: Int, now: Int64) -> [DomainName] {
        copies[secondary].filter { $0.value.dueAt <= now }
            .sorted { $0.value.dueAt < $1.value.dueAt }.prefix(Self.burst).map(\.key)
    }

    /// Records a refused request for a zone.
    ///
    /// - Parameters:
    ///   - having: the serial that the client says it has.
    ///   - isInRound: the request came while one of the `SerialRounds` was under way.
    mutating func refused(
        _ refusal: TransferRefusal, of apex: DomainName, having: SerialNumber? = nil,
        isInRound: Bool = false, now: Int64
    ) {
        let senders = senders(refusal.client, key: refusal.key)
        for index in senders {
            // It waits for its own transfers of other zones.
            if refusal.cause == .busy, copies[index].values.contains(where: { $0.transfers > 0 }) {
                continue
            }
            copies[index][apex]?.refused(refusal, now: now)
        }
        guard senders.isEmpty else { return }
        for index in copies.indices {
            copies[index][apex]?.refusedStranger(
                refusal, having: having, isInRound: isInRound, now: now)
        }
    }

    mutating func began(_ transfer: Transfer.Subject) {
        for index in senders(transfer.client, key: transfer.key) {
            copies[index][transfer.apex]?.transferBegan()
        }
    }

    mutating func ended(_ transfer: Transfer.Subject, hasTimedOut: Bool) {
        for index in senders(transfer.client, key: transfer.key) {
            copies[index][transfer.apex]?.transferEnded(hasTimedOut: hasTimedOut)
        }
    }

    /// The secondaries at an address, or else those with a key. Several may share either.
    private func senders(_ client: IPAddress?, key: DomainName?) -> [Int] {
        let there = keys.indices.filter { settings.secondaries[$0].endpoint.address == client }
        guard there.isEmpty, let key else { return there }
        return keys.indices.filter { keys[$0] == key }
    }
}
