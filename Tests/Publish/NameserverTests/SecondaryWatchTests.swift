import Inventory
import Records
import Testing

@testable import Nameserver

/// Secondaries are judged by the serial that they serve, with a passed clock.
@Suite struct SecondaryWatchTests {
    private let zone = name("example.com")
    private let address: IPAddress
    private let stranger: IPAddress
    private var watch: SecondaryWatch
    private var seconds: Int64 = 0
    /// What the secondary answers; `nil` while it is silent.
    private var holding: SerialReply.Holding? = .serial(SerialNumber(1))
    /// The request that it makes when it is notified, and that is refused.
    private var reaction: (refusal: TransferRefusal, having: SerialNumber?)?
    private var signsItself = false
    private var queries = 0
    private var reminders = 0

    private var now: Int64 { seconds * 1_000 }
    private var lag: SecondaryStatus.Lag? { watch.lags[0][zone] }
    private var unsigned: TransferRefusal { TransferRefusal(.notAllowed, client: address) }
    private var transfer: Transfer.Subject { .init(apex: zone, client: address) }

    init() throws {
        address = try #require(IPAddress("192.0.2.53"))
        stranger = try #require(IPAddress("192.0.2.99"))
        var settings = TransferSettings()
        settings.secondaries = [
            .init(endpoint: Endpoint(address: address, port: 53), key: name("xfr").wire)
        ]
        watch = SecondaryWatch(settings)
        change(to: 1)
    }

    private mutating func change(to serial: UInt32) {
        watch.serve(zone, at: SerialNumber(serial), now: now)
        notify()
    }

    private mutating func notify() {
        let now = now
        watch.update(zone, at: 0) { $0.notified(now: now) }
        if let reaction {
            watch.refused(reaction.refusal, of: zone, having: reaction.having, now: now)
        }
        ask()
    }

    private mutating func ask() {
        let now = now
        queries += 1
        watch.update(zone, at: 0) { $0.asked(now: now) }
        guard let holding,
            watch.answered(holding, of: zone, by: 0, signsItself: signsItself, now: now) != nil
        else { return }
        reminders += 1
        notify()
    }

    /// Lets time pass, and returns whether there was a lag at any moment.
    @discardableResult
    private mutating func pass(_ span: Int64, each: (inout Self) -> Void = { _ in }) -> Bool {
        var hasLagged = false
        for _ in 0..<span {
            seconds += 1
            each(&self)
            if seconds % 5 == 0, !watch.due(at: 0, now: now).isEmpty { ask() }
            hasLagged = hasLagged || lag != nil
        }
        return hasLagged
    }

    private mutating func refuse(_ refusal: TransferRefusal) {
        // `pass` has a round every five seconds.
        watch.refused(refusal, of: zone, isInRound: seconds % 5 <= 2, now: now)
    }

    @Test mutating func oneThatSignsLagsOnlyIfItsSerialStandsStill() {
        (signsItself, holding) = (true, .serial(SerialNumber(3)))
        change(to: 500)
        let hasLagged = pass(600)
        change(to: 900)
        holding = .serial(SerialNumber(4))
        let hasLaggedAfterChange = pass(600)
        #expect(!hasLagged && !hasLaggedAfterChange)
        change(to: 1_000)
        pass(600)
        #expect(lag?.served == SerialNumber(4))
    }

    @Test(arguments: [SerialReply.Holding.serial(SerialNumber(1)), .nothing])
    mutating func refusalsExplainALagUntilItHasOurSerial(held: SerialReply.Holding) {
        holding = held
        reaction = (unsigned, nil)
        change(to: 2)
        #expect(pass(10) == false)
        pass(10)
        #expect(lag?.refusal == unsigned)
        pass(3_600) { test in
            let lag = test.lag
            #expect(lag?.refusal != nil)
        }
        holding = .serial(SerialNumber(2))
        pass(5)
        #expect(lag == nil)
    }

    @Test mutating func aRefusalAtRestHasItAsked() {
        pass(1)
        holding = .nothing
        reaction = (unsigned, nil)
        refuse(unsigned)
        pass(25)
        #expect(lag == .init(served: nil, refusal: unsigned))
    }

    @Test mutating func refusalsMeanNothingWhileItHasOurSerialOrALaterOne() {
        for serial: UInt32 in [1, 2] {
            holding = .serial(SerialNumber(serial))
            let hasLagged = pass(600) { $0.refuse($0.unsigned) }
            #expect(!hasLagged && reminders == 0)
        }
    }

    @Test(arguments: [SerialReply.Holding.untold, nil])
    mutating func oneThatDoesNotSayIsUnknown(answer: SerialReply.Holding?) {
        reaction = (unsigned, nil)
        change(to: 2)
        pass(30)
        #expect(lag != nil)
        holding = answer
        pass(20)
        let hasLagged = pass(3_600) { $0.refuse($0.unsigned) }
        #expect(!hasLagged)
    }

    @Test mutating func otherLagTakesMinutesAndOneRefusalDoesNotExplainIt() {
        change(to: 2)
        pass(20)
        refuse(unsigned)
        refuse(unsigned)
        #expect(pass(220) == false)
        pass(5)
        #expect(lag == .init(served: SerialNumber(1)) && reminders < 8)
        watch.serve(zone, at: nil, now: now)
        #expect(lag == nil)
    }

    @Test mutating func aZoneThatIsLostAtRestIsFoundWithinFiveMinutes() {
        pass(3_600)
        #expect(queries <= 61)
        holding = .nothing
        pass(305)
        #expect(lag == .init(served: nil))
    }

    @Test mutating func aBusyZoneIsNoLagEvenIfThisHostRefuses() {
        reaction = (unsigned, nil)
        let hasLagged = pass(3_600) { test in
            test.change(to: UInt32(test.seconds) + 20)
            if test.seconds % 8 == 0 { test.holding = .serial(SerialNumber(UInt32(test.seconds))) }
        }
        #expect(!hasLagged)
    }

    @Test mutating func aRestartBeginsAnew() {
        change(to: 2)
        pass(200)
        holding = nil
        #expect(pass(100) == false)
        holding = .nothing
        notify()
        #expect(pass(200) == false)
    }

    @Test mutating func aSlowTransferIsNoLagUntilItTimesOut() {
        change(to: 2)
        watch.began(transfer)
        let hasLagged = pass(600) { $0.refuse($0.unsigned) }
        #expect(!hasLagged && reminders == 0)
        watch.ended(transfer, hasTimedOut: true)
        watch.began(transfer)
        pass(5)
        #expect(lag == .init(served: SerialNumber(1), hasTimedOut: true))
    }

    @Test mutating func transfersThatItDropsDoNotExcuseItForEver() {
        change(to: 2)
        watch.began(transfer)
        pass(850)
        #expect(lag != nil)
    }

    @Test mutating func itWaitsForItsOwnTransferOfAnotherZone() {
        watch.serve(name("example.net"), at: SerialNumber(1), now: now)
        watch.began(.init(apex: name("example.net"), client: address))
        reaction = (TransferRefusal(.busy, client: address), nil)
        change(to: 2)
        #expect(pass(50) == false)
    }

    @Test(arguments: [nil, SerialNumber(1)], [nil, name("xfr")])
    mutating func itIsRecognisedAtAnotherAddress(having: SerialNumber?, key: DomainName?) {
        let refusal = TransferRefusal(.withoutTLS, client: stranger, key: key)
        reaction = (refusal, having)
        change(to: 2)
        pass(20)
        #expect(lag?.refusal == refusal)
    }

    @Test mutating func itIsRecognisedAlthoughOtherHostsRemindItToo() {
        let refusal = TransferRefusal(.notAllowed, client: stranger)
        holding = .nothing
        reaction = (refusal, nil)
        change(to: 2)
        pass(20) { if $0.seconds % 5 == 0 { $0.refuse(refusal) } }
        #expect(lag?.refusal == refusal)
        pass(600) { test in
            if test.seconds % 5 == 0 { test.refuse(refusal) }
            let lag = test.lag
            #expect(lag?.refusal == refusal)
        }
    }

    @Test(arguments: [10, 15, 30, 60])
    mutating func aMonitorThatAsksDuringRoundsExplainsNoLag(period: Int64) {
        change(to: 2)
        let refusal = TransferRefusal(.notAllowed, client: stranger)
        pass(3_600) { test in
            if test.seconds % period == 1 { test.refuse(refusal) }
            let lag = test.lag
            #expect(lag?.refusal == nil)
        }
        #expect(lag != nil)
    }

    @Test(arguments: [(0, 5_500), (1_234, 4_266), (4_900, 600), (5_499, 5_501)])
    func allHostsHaveTheirRoundsTogether(now: Int, pause: Int) {
        let wall = UInt64(1_760_000_000_000 + now)
        #expect(SerialRounds.pauseMilliseconds(from: wall) == UInt64(pause))
    }

    @Test(arguments: [SerialReply.Holding.serial(SerialNumber(1)), .nothing])
    mutating func aStrangerExplainsNoLag(held: SerialReply.Holding) {
        holding = held
        change(to: 2)
        let refusal = TransferRefusal(.notAllowed, client: stranger)
        pass(600) { test in
            test.refuse(refusal)
            let lag = test.lag
            #expect(lag?.refusal == nil)
        }
        #expect(lag != nil)
    }
}
