/// The problems that an agent has now. Each part sets its own, and whatever shows problems reads
/// them here.
package struct ProblemRegistry: Sendable {
    /// A component that raises problems. It replaces all of its own at once, which clears those
    /// that are over.
    package enum Owner: Hashable, Comparable, Sendable {
        case nameServer, certificateFiles, controlSocket, webSocket, metrics
        case smartProxy, smartProxyCertificates, dhcpFiles
        case configuration, api, observer, listening, guestReports, addressTags
        /// Reports what the observer leaves out, since there is too much of it.
        case hostLimits
        /// Checks the cluster, the zones and the clock.
        case state
        /// Checks all guests.
        case guests
        /// Checks the devices that are not guests.
        case devices
        /// On the leader: checks the providers, the members and the signer.
        case leader
        /// On hosts other than the leader: fetches the problems that only the leader detects.
        case relayed
        /// Compares the members' states: on the leader, and for `pipamctl cluster status`.
        case digests
        /// On the leader: compares the members' settings of providers.
        case providerSettings
        /// Checks what is left of the cluster that this host had before.
        case formerCluster
        /// Checks whose the directory is that the hosts share.
        case sharedDirectory
        /// Asks systemd about the other units.
        case units
        /// Counts the time without a backup.
        case backups
        /// Carries out dynamic updates.
        case updates
        /// On the leader: checks the watched resolvers.
        case resolvers
        /// Reports what the retrying loops have been failing at for minutes.
        case retries
    }

    /// The problems that began and ended with one call.
    package struct Changes: Equatable, Sendable {
        package let raised: [Problem]
        package let cleared: [Problem]
    }

    /// Identifies a problem across checks, even if numbers and names in its message change.
    private struct Identity: Hashable {
        let code: ProblemCode
        let subject: Problem.Subject
        let variant: String

        init(_ problem: Problem) {
            code = problem.code
            subject = problem.subject
            variant = problem.variant ?? problem.remedy
        }
    }

    private var owned: [Owner: [Problem]] = [:]
    package private(set) var mutes = Mutes()
    private var host: String?
    /// All current problems, most urgent first. One that several owners raise appears once.
    package private(set) var all: [Problem] = []

    package init() {}

    /// The problems that one owner has set.
    package func problems(of owner: Owner) -> [Problem] { owned[owner] ?? [] }

    /// Replaces an owner's problems. One that was there before keeps its time.
    package mutating func set(
        _ problems: [Problem], of owner: Owner, atSeconds seconds: UInt64
    ) -> Changes {
        guard problems != self.problems(of: owner) else { return Changes(raised: [], cleared: []) }
        owned[owner] = problems
        return gather(atSeconds: seconds)
    }

    /// Sets what is muted, and the name of this host in the keys of its own problems.
    package mutating func mute(_ mutes: Mutes, on host: String) {
        guard mutes != self.mutes || host != self.host else { return }
        self.mutes = mutes
        self.host = host
        // No problem begins, so none needs the time.
        _ = gather(atSeconds: 0)
    }

    /// Rebuilds `all` from every owner's problems and applies the mutes. Returns the problems that
    /// began or ended.
    private mutating func gather(atSeconds seconds: UInt64) -> Changes {
        let former = all
        let times = Dictionary(former.map { (Identity($0), $0.sinceSeconds) }) { first, _ in first }
        var present: Set<Identity> = []
        all = []
        for (_, problems) in owned.sorted(by: { $0.key < $1.key }) {
            for var problem in problems where !present.contains(Identity(problem)) {
                problem.sinceSeconds = times[Identity(problem)] ?? problem.sinceSeconds ?? seconds
                all.append(problem)
            }
            present.formUnion(problems.map(Identity.init))
        }
        all.sort { $0.code.rank < $1.code.rank }
        // Reports fail for want of a quorum, and are tried again only some time after it is back.
        let cause =
            all.first { [.noQuorum, .homeUnreachable].contains($0.code) }
            ?? former.first { $0.code == .guestsNotRecorded }
        for place in all.indices {
            let code = all[place].code
            if code.keyHead == .ownHost { all[place].host = host }
            if code == .guestsNotRecorded { all[place].absentHosts = cause?.absentHosts ?? [] }
            if let item = all[place].formerItem, mutes[all[place].key(of: item)] {
                all[place].items = [item]
            }
            if mutes.covers(all[place]) { all[place].isMuted = true }
        }
        return Changes(
            raised: all.filter { times[Identity($0)] == nil },
            cleared: former.filter { !present.contains(Identity($0)) })
    }
}
