package import ClusterState
import Inventory

extension Command.Body {
    /// What a command does to a site, in words; `nil` if that is of no interest to people.
    package var siteEvent: (subject: String, what: String)? {
        switch self {
        case .addSite(let addition): ("site \(addition.site)", "added")
        case .changeSite(.remove(let site)): ("site \(site)", "removed")
        case .changeSite(.makeHome(let site)): ("site \(site)", "made home")
        case .changeSite(.rules(let site, _)): ("site \(site)", "given other filters or trust")
        case .changeSite(.logins(let site, let logins)):
            ("site \(site)", "set to --logins \(logins)")
        default: nil
        }
    }
}
