/// Which members of a site answer the leader. The leader cannot read another site's Proxmox, so
/// one of that site's members does for it what the leader does at home.
package struct SiteAttendance: Hashable, Sendable {
    /// A full member of the site, as the leader sees it.
    package struct Seat: Sendable {
        let node: NodeID
        let host: String
        let silentSeconds: UInt64?

        /// - Parameter silentSeconds: how long it has not answered; `nil` if it answers.
        package init(_ node: NodeID, on host: String, silentSeconds: UInt64?) {
            self.node = node
            self.host = host
            self.silentSeconds = silentSeconds
        }
    }

    /// The member that reports the site's hosts and SDN, and the guests of `silentHosts`.
    package internal(set) var reporter: NodeID?
    /// The names of the hosts whose members do not answer, sorted.
    package internal(set) var silentHosts: [String] = []
    /// Since when no member has answered, in seconds since 1970; `nil` while one does.
    package internal(set) var silentSinceSeconds: UInt64?
    /// Whether that has lasted for so long that its guests no longer count as running.
    package internal(set) var isAway = false

    /// A restarting host is silent for a while, so shorter silence does not count.
    package static let silenceSeconds: UInt64 = 30
    /// After this silence a site is away.
    package static let awaySeconds: UInt64 = 30 * 60

    package init() {}

    /// Since when the site has been silent, once that counts. One that has just been added has no
    /// members yet.
    package func silence(atSeconds now: UInt64) -> UInt64? {
        silentSinceSeconds.flatMap { now >= $0 + Self.silenceSeconds ? $0 : nil }
    }

    /// The attendance as the leader finds it now. A new leader counts every silence from zero, so a
    /// host that was silent stays so until it answers.
    ///
    /// - Parameter seats: in the order of preference as the reporter.
    package func updated(by seats: [Seat], atSeconds now: UInt64) -> SiteAttendance {
        let isSilent = { (seat: Seat) in
            seat.silentSeconds.map { $0 >= Self.silenceSeconds || silentHosts.contains(seat.host) }
                ?? false
        }
        let present = seats.filter { !isSilent($0) }
        var new = SiteAttendance()
        new.silentHosts = seats.filter(isSilent).map(\.host).sorted()
        new.reporter =
            (present.first { $0.node == reporter } ?? present.first { $0.silentSeconds == nil })?
            .node
        guard present.isEmpty else { return new }
        let shortest = seats.compactMap(\.silentSeconds).min() ?? 0
        let since = min(now, silentSinceSeconds ?? now - min(now, shortest))
        new.silentSinceSeconds = since
        new.isAway = now - since >= Self.awaySeconds
        return new
    }
}
