import Testing

@testable import ResolverSetup

/// How fast resolvers are asked. Tests/Scenarios/dns/laptop_names.py has one that drops queries.
@Suite struct QueryPaceTests {
    private let pace = QueryPace()
    private let start = ContinuousClock.now
    private let resolver = NameServerEndpoint(address: "10.0.0.53")

    /// Two processes may ask, and AdGuard Home takes 20 queries a second.
    @Test(arguments: [0, 7, 90, 330])
    func noSecondHasMoreThanTenQueries(pauseMilliseconds: Int) {
        var now = start
        let times = (0..<60).map { _ in
            now += .milliseconds(pauseMilliseconds)
            while let later = pace.postponement(ofQueryTo: resolver, at: now) { now = later }
            return now
        }
        #expect(zip(times, times.dropFirst(10)).allSatisfy { $1 - $0 > .seconds(1) })
        #expect(now - start <= .milliseconds(60 * max(pauseMilliseconds, 120)))
    }

    @Test func onlyWhatReachesThatResolverCounts() {
        for _ in 0..<10 { #expect(pace.postponement(ofQueryTo: resolver, at: start) == nil) }
        #expect(pace.postponement(ofQueryTo: resolver, at: start) != nil)
        #expect(pace.postponement(ofQueryTo: .init(address: "10.0.0.54"), at: start) == nil)
        pace.forget(resolver)
        #expect(pace.postponement(ofQueryTo: resolver, at: start) == nil)
    }
}
