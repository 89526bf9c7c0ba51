/// What a resolver knows of a domain that pipam is about to serve. Questions can show that a domain
/// is in use, but never that it is free.
package struct DomainUse: Sendable {
    /// The kind of DNS answer that shows that the domain is in use.
    enum Evidence: Equatable {
        /// A zone or records; a line for each thing that would stop working or change.
        case names([String])
        /// The domain exists without records, so there are probably names below it.
        case namesBelow
        /// Only a wildcard further up answers.
        case parentWildcard
    }

    /// The most guests whose names are asked for.
    package static let guestLimit = 40
    /// How many names a warning lists.
    private static let shownNames = 12
    private static let timeout = Duration.milliseconds(2_500)
    /// How long all questions may take, also if other checks use up the `QueryPace`.
    private static let patience = Duration.seconds(8)

    let domain: String
    let evidence: Evidence

    /// Asks resolvers, and goes by the first that knows anything; `nil` if none does.
    ///
    /// - Parameter guests: the labels that guests would have in the domain, with their known
    ///   addresses.
    /// - Parameter primaries: the first name servers in our SOA records.
    package static func ask(
        _ resolvers: [NameServerEndpoint], about domain: String, guests: [String: [String]],
        primaries: Set<String>
    ) async -> DomainUse? {
        let survey = DomainSurvey(domain.undotted, guests: guests)
        let questions = survey.questions
        let asked = resolvers.flatMap { resolver in questions.map { (resolver, $0) } }
        let outcomes = await DNSExchange.ask(asked, timeout: timeout, deadline: .now + patience)
        for start in stride(from: 0, to: outcomes.count, by: questions.count) {
            var answered = survey
            for (question, outcome) in zip(questions, outcomes[start...]) {
                answered.replies[question] = outcome.reply
            }
            if let evidence = answered.evidence(primaries: Set(primaries.map(\.undotted))) {
                return DomainUse(domain: survey.domain, evidence: evidence)
            }
        }
        return nil
    }

    /// A subdomain to use instead; `nil` if the domain itself will do.
    package var proposal: String? { evidence == .parentWildcard ? nil : OtherDomain.below(domain) }

    /// The warning in several lines, for a dialogue.
    package var text: String {
        lead + (names.isEmpty ? ".\n" : ":\n") + names.map { "  \($0)\n" }.joined()
            + advice.prefix(1).uppercased() + advice.dropFirst() + "."
    }

    /// The warning in one line, for the answer to an edit.
    package var sentence: String {
        lead + (names.isEmpty ? "" : ": ") + names.joined(separator: ", ") + "; " + advice
    }

    /// The opening of the warning, which precedes the list of affected names.
    private var lead: String {
        switch evidence {
        case .names:
            "\(domain) is in use. Once your resolver forwards it to pipam, these names can stop "
                + "working or change"
        case .namesBelow:
            "\(domain) seems to have names already, such as those of your router's leases. They "
                + "can stop working once your resolver forwards it to pipam"
        case .parentWildcard: "a wildcard of yours now also answers for the names in \(domain)"
        }
    }

    private var names: [String] {
        guard case .names(let all) = evidence else { return [] }
        let rest = all.count - Self.shownNames
        return all.prefix(Self.shownNames) + (rest > 0 ? ["and \(rest) more"] : [])
    }

    private var advice: String {
        proposal.map { "a subdomain, such as \($0), keeps them as they are" }
            ?? "your wildcard keeps working for all other names, if you configure your resolver as "
            + "pipamctl resolver says"
    }
}
