import Inventory
package import Problems
import ResolverSetup
import TerminalText

/// The problems of zones, providers and resolvers.
extension Problem {
    static let noDomain = Problem(.noDomain, .agent, "no guest has a name, since no domain is set")

    static let publishingPaused = Problem(
        .publishingPaused, .agent, "publishing is paused: nothing is written to providers",
        message: "paused: nothing is written to providers")

    /// The problem that the brake (the guard against mass changes) holds back changes in a zone.
    ///
    /// - Parameter cause: a problem that may have made the brake hold, and so has to be solved
    ///   first.
    static func zoneBrake(_ zone: String, sets: Int, reason: String, cause: Problem?) -> Problem {
        var remedy = Remedy.reviewBrake
        if let cause {
            remedy.steps =
                [cause.summary] + cause.remedies.flatMap(\.steps)
                + remedy.prefixed("if the brake still holds, ").steps
        }
        let effect = "\(reason); DNS still answers with the old data"
        return Problem(
            .zoneBrake, .zone(zone),
            "pipam holds back changes in zone \(domain: zone), as a precaution: \(effect)",
            message: "\(Wording.count(sets, "record set")) held back: \(effect)", remedies: [remedy]
        )
    }

    static func zoneNotSigned(_ apex: DomainName, reason: String) -> Problem {
        Problem(
            .zoneNotSigned, .zone("\(apex)"), "zone \(domain: apex) cannot be signed: \(reason)",
            message: "cannot be signed: \(reason)",
            remedies: ["see `pipamctl zone dnssec status \(apex)`"])
    }

    static func providerSilent(_ name: String, seconds: Int) -> Problem {
        let fault = "does not answer within \(seconds) s"
        return Problem(
            .providerFailing, .provider(name), "provider \(name) \(fault)", message: fault)
    }

    static func providersDiffer(on host: String, leader: String, keys: [String]) -> Problem {
        let message =
            "\(host) and the leader \(leader) differ in the settings "
            + keys.prefix(3).joined(separator: ", ")
        return Problem(.providersDiffer, .host(host), "host \(message)", message: message)
    }

    /// The problem that a provider's zone has pipam's records of an earlier domain or network.
    static func providerZoneLeft(_ zone: String, at provider: String) -> Problem {
        let subject = Subject.provider(provider, zone: zone)
        let state = "still has pipam's records of a domain or network that it no longer gets"
        return Problem(
            .providerZoneLeft, subject, "\(subject.phrase) \(state)", message: state,
            remedies: [
                .cleanFormerZone(DomainName(zone)?.undotted ?? zone, at: provider), .listFormerZone,
            ])
    }

    /// The problem that a provider's list of zones leaves out a domain.
    ///
    /// - Parameter isLoss: see `UnlistedDomain.isLikelyMistake`.
    static func providerDomainUnlisted(_ domain: DomainName, at provider: String, isLoss: Bool)
        -> Problem
    {
        let cause = "since dns.\(provider).zones leaves it out"
        return Problem(
            isLoss ? .providerZoneBlocked : .providerDomainUnlisted,
            .provider(provider, zone: "\(domain)"),
            "provider \(provider) does not get the names in \(domain: domain), \(cause)",
            message: "its names are not written, \(cause)",
            remedies: [.listDomain(domain.undotted, at: provider)])
    }

    static func providerNotBack(_ name: String) -> Problem {
        Problem(
            .providerNotBack, .provider(name),
            "provider \(name) of the restored backup is not connected again, so it gets no changes",
            remedies: [
                "to use the backup's settings, run `pipamctl restore FILE --write-settings`",
                "to do without it, run `pipamctl provider remove \(name) --keep-records`",
            ])
    }

    static func providerAbandoned(_ name: String, zones: [String]) -> Problem {
        let state: Phrase =
            "no longer configured, but pipam's records are still there: \(domains: zones)"
        let clean: ShellCommand = "pipam clean --provider \(name)"
        let remedy: Remedy =
            name.hasPrefix("webhook.")
            ? "run \(clean) to remove them, or add --forget to leave them"
            : Remedy(
                """
                to remove them, put [dns.\(name)] back, run \(clean), take it out again, and run \
                `pipamctl publish resume`
                """,
                "then, or to leave them, run `\(clean) --forget`")
        return Problem(
            .providerAbandoned, .provider(name), "provider \(name) is \(state)",
            message: state.description, remedies: [remedy])
    }

    /// The notice that a watched resolver fails to resolve these zones. Whatever the cause, one of
    /// the remedies offers the resolver's configuration.
    package static func resolverFailing(
        _ address: String, zones: [String], cause: String, remedies: [Remedy]
    ) -> Problem {
        var remedies = remedies
        if remedies.allSatisfy({ $0.action == nil }) {
            remedies.append(Remedy.configureResolver(nil).prefixed("if names still fail, "))
        }
        remedies.append("if you no longer use it, run `pipamctl resolver unwatch \(address)`")
        return Problem(
            .resolverFailing, .agent,
            "names in \(domains: zones) fail at the resolver \(address): \(cause)",
            remedies: remedies, items: zones.map { "\(address) \($0)" }, namesAllItems: true)
    }
}
