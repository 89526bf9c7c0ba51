import Inventory
import Testing

@testable import Nameserver

/// Which secondary gets which notice, and when.
@Suite struct NotifyScheduleTests {
    private var schedule = NotifySchedule(secondaries: 2, delayMilliseconds: 2_000)
    private var nextID: UInt16 = 0

    private mutating func due(_ now: Int64) -> [NotifySchedule.Notify] {
        schedule.due(now: now) {
            nextID += 1
            return nextID
        }
    }

    private mutating func isHeard(_ apex: String, _ secondary: Int, _ id: UInt16) -> Bool {
        schedule.acknowledge(name(apex), secondary: secondary, id: id)
    }

    @Test mutating func changesAreGatheredAndReportedToEverybody() throws {
        let zone = name("example.com")
        schedule.enqueue([zone: soa("example.com", serial: 1)], now: 0)
        let early = due(1_999)
        #expect(early.isEmpty)
        schedule.enqueue([zone: soa("example.com", serial: 2)], now: 1_999)
        #expect(schedule.nextDueMilliseconds == 2_000)
        let notifies = due(2_000)
        #expect(Set(notifies.map(\.secondary)) == [0, 1])
        #expect(notifies.allSatisfy { $0.authority == soa("example.com", serial: 2) })
        #expect(Set(notifies.map(\.id)).count == 2)
    }

    @Test func whoHasSomeZonesIsNotifiedOfNoOthers() throws {
        var schedule = NotifySchedule(
            secondaries: 2, zones: [1: [name("example.org")]], delayMilliseconds: 0)
        schedule.enqueue(
            [name("example.com"): soa("example.com"), name("example.org"): soa("example.org")],
            now: 0)
        let reported = schedule.due(now: 0) { 1 }.map { "\($0.secondary) \($0.apex)" }
        #expect(Set(reported) == ["0 example.com.", "0 example.org.", "1 example.org."])
    }

    @Test mutating func theyAreReportedAgainUntilTheyAreHeard() throws {
        let zone = name("example.com")
        schedule.enqueue([zone: soa("example.com")], now: 0)
        var reported: [Int64] = []
        var first: NotifySchedule.Notify?
        for now in stride(from: Int64(0), through: 2_000_000, by: 500) {
            let notifies = due(now).filter { $0.secondary == 0 }
            reported += notifies.map { _ in now }
            first = first ?? notifies.first
        }
        #expect(
            reported.prefix(5) == [2_000, 3_000, 5_000, 9_000, 17_000])
        #expect(zip(reported, reported.dropFirst()).dropFirst(4).allSatisfy { $1 - $0 == 10_000 })
        let old = try #require(first)
        let isOldHeard = isHeard("example.com", 0, old.id)
        #expect(!isOldHeard)
        let again = due(4_000_000)
        let last = try #require(again.first { $0.secondary == 0 })
        #expect(schedule.awaits(zone, secondary: 0, id: last.id))
        let heard = [
            isHeard("example.com", 1, last.id), isHeard("example.net", 0, last.id),
            isHeard("example.com", 0, last.id), isHeard("example.com", 0, last.id),
        ]
        #expect(heard == [false, false, true, false])
        let later = due(9_000_000)
        #expect(later.allSatisfy { $0.secondary == 1 })
    }

    @Test mutating func aChangeBehindANotifyIsSentAnew() throws {
        let zone = name("example.com")
        schedule.enqueue([zone: soa("example.com", serial: 1)], now: 0)
        let early = due(2_000)
        schedule.enqueue([zone: soa("example.com", serial: 2)], now: 2_100)
        // The answer to an earlier notice does not confirm the change.
        for notify in early {
            let isHeard = isHeard("example.com", notify.secondary, notify.id)
            #expect(!isHeard)
        }
        let before = due(4_099)
        let after = due(4_100)
        #expect(before.isEmpty && after.count == 2)
    }

    @Test mutating func whoRefusesIsLeftAloneWhateverChanges() throws {
        let zone = name("example.com")
        schedule.enqueue([zone: soa("example.com", serial: 1)], now: 0)
        var reported: [Int64] = []
        for now in stride(from: Int64(0), through: 72_000, by: 1_000) {
            if now > 0, now % 10_000 == 0 {
                schedule.enqueue([zone: soa("example.com", serial: UInt32(now))], now: now)
            }
            for notify in due(now) where notify.secondary == 0 {
                reported.append(now)
                let isTaken = schedule.refuse(zone, secondary: 0, id: notify.id, now: now)
                let isTakenTwice = schedule.refuse(zone, secondary: 0, id: notify.id, now: now)
                #expect(isTaken && !isTakenTwice && !notify.isRepeated)
                #expect(now < 10_000 || notify.authority != soa("example.com", serial: 1))
            }
        }
        #expect(reported.prefix(4) == [2_000, 12_000, 22_000, 32_000])
        #expect(reported.count == 8)
    }

    @Test mutating func nobodyIsNotifiedOfZonesThatAreGone() {
        let zone = name("example.com")
        schedule.enqueue([zone: soa("example.com")], now: 0)
        schedule.enqueue([zone: nil], now: 1)
        let notifies = due(10_000)
        #expect(notifies.isEmpty)
        #expect(schedule.nextDueMilliseconds == nil)
    }

    @Test(arguments: [
        ("192.0.2.53", "192.0.2.1"), ("127.0.0.2", "127.0.0.1"), ("2001:db8::53", "::1"),
    ])
    func aSecondaryElsewhereIsNotNotifiedFromLoopback(target: String, source: String) throws {
        let own = try ["127.0.0.1", "::1", "192.0.2.1"].map {
            Endpoint(address: try #require(IPAddress($0)), port: 53)
        }
        let target = try #require(IPAddress(target))
        #expect(NotifyService.source(for: target, among: own) == IPAddress(source))
    }

    @Test mutating func manyZonesAreReportedInParts() {
        var counts: [String: Int] = [:]
        for number in 0..<500 {
            let apex = "z\(number).example"
            schedule.enqueue([name(apex): soa(apex)], now: 0)
        }
        var rounds = 0
        while counts.values.reduce(0, +) < 1_000, rounds < 100 {
            // All at the same time: nothing is repeated before everything was sent once.
            let notifies = due(2_000)
            #expect(notifies.count <= NotifySchedule.burst)
            for notify in notifies { counts["\(notify.secondary) \(notify.apex)", default: 0] += 1 }
            rounds += 1
        }
        #expect(counts.count == 1_000)
        #expect(counts.values.allSatisfy { $0 == 1 })
        #expect(rounds == (1_000 + NotifySchedule.burst - 1) / NotifySchedule.burst)
    }
}
