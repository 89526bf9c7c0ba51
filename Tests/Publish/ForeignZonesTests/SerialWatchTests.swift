import ForeignZones
import Inventory
import TestSupport
import Testing

/// Which serials our own writes explain.
@Suite struct SerialWatchTests {
    private let zone: DomainName
    private let known: SerialWatch

    init() throws {
        zone = try Sample.name("a.")
        var watch = SerialWatch()
        watch.see(7, of: zone)
        known = watch
    }

    @Test(
        arguments: [
            (0, 7, false), (0, 8, true), (0, 6, true), (2, 9, false), (2, 10, true), (1, 7, true),
        ] as [(Int, UInt32, Bool)])
    func eachWriteExplainsOneStep(writes: Int, serial: UInt32, isForeign: Bool) {
        var watch = known
        for _ in 0..<writes { watch.recordWrite(to: zone) }
        watch.see(serial, of: zone)
        #expect(watch.drain() == (isForeign ? [zone] : []))
        watch.see(serial, of: zone)
        #expect(watch.drain().isEmpty)
    }

    @Test(arguments: [7, 8] as [UInt32]) func aWriteHidesNoChangeBeforeIt(old: UInt32) {
        var watch = known
        watch.recordWrite(to: zone, from: old, to: 500)
        watch.see(500, of: zone)
        #expect(watch.drain().isEmpty == (old == 7))
    }
}
