/// Distinguishes a server that cannot write now from a record set that it never writes. The answer
/// is the same in both cases: BIND fails an update that gives a name more records than
/// `max-records-per-type`, and PowerDNS one that its database has no room for.
///
///     first failure -------> everything is tried again later: most failures pass
///     the next one --------> the request is divided until groups fail alone
///     others succeed ------> those that failed alone are refused
///     nothing succeeds ----> the server fails; a group that is all there is, is refused the third
///                            time
package struct ServerFailures<Group: SentGroup>: Sendable where Group: Sendable {
    /// A group that failed in a request of its own.
    package typealias Lone = (group: Group, reason: String)

    /// If so many lone groups fail and nothing succeeds, the server itself has failed.
    package static var maximumAlone: Int { 3 }
    /// How many calls in a row may write nothing before a lone group is refused.
    package static var maximumFailures: Int { 2 }

    /// How many consecutive attempts to write a chunk have ended in a failure of the whole server.
    private var calls = 0
    private var alone: [Lone] = []

    package init() {}

    /// Whether to split a failing request to find the cause: true if an earlier call failed too.
    package var arePursued: Bool { calls > 0 }

    /// Records a group that failed alone. False if the server seems to fail at everything.
    package mutating func add(_ group: Group, reason: String, isAnythingDone: Bool) -> Bool {
        alone.append((group, reason))
        return isAnythingDone || alone.count < Self.maximumAlone
    }

    /// Ends a call in which everything was sent. Returns the groups that the server will not write;
    /// `nil` if the server itself seems to fail.
    package mutating func end(isAnythingDone: Bool) -> [Lone]? {
        let lone = alone
        guard isAnythingDone || lone.isEmpty || calls >= Self.maximumFailures else {
            giveUp()
            return nil
        }
        if isAnythingDone || !lone.isEmpty { self = Self() }
        return lone
    }

    /// Counts a call as a failure of the whole server, and forgets the groups that failed alone.
    package mutating func giveUp() {
        alone = []
        calls += 1
    }
}
