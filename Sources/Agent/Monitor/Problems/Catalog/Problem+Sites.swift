import Inventory
import Problems
import TerminalText

extension Problem {
    static func siteAway(_ site: SiteID, sinceSeconds: UInt64) -> Problem {
        var problem = Problem(
            .siteAway, .host(site.name),
            "no host of the site \(site.name) answers; its guests keep their names",
            remedies: [
                "if it is off on purpose, run `pipamctl problem mute site_away \(site.name)`",
                "if its hosts run, see `pipamctl status` there",
                "if it is gone for good, run `pipamctl site remove \(site.name)`",
            ])
        problem.sinceSeconds = sinceSeconds
        return problem
    }

    /// - Parameter voters: the members that vote, each with an address.
    static func homeUnreachable(_ home: SiteID, voters: [(name: String, address: String)])
        -> Problem
    {
        let places = voters.map(\.address).joined(separator: ", ")
        return Problem(
            .homeUnreachable, .agent,
            """
            the site \(home.name) cannot be reached: DNS still answers, but new guests get no \
            names, and claims and edits fail
            """,
            remedies: [
                """
                start the hosts of \(home.name), and check that \(places) and this host reach each \
                other
                """,
                "if \(home.name) is lost for good, see `pipamctl cluster recover --help`",
            ], absentHosts: voters.map(\.name))
    }

    static func twoHomes(_ first: String, _ second: String) -> Problem {
        Problem(
            .twoHomes, .agent,
            """
            both \(min(first, second)) and \(max(first, second)) act as home since a recovery, and \
            may give out the same address
            """,
            remedies: [
                """
                on each host of the site whose changes since then are to be put aside, run `pipam \
                reset`
                """
            ])
    }
}
