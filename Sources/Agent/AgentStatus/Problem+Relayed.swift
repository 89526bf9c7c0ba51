package import Control
package import Problems

/// Problems that the leader reported. They keep its words, whichever version it runs.
extension Problem {
    /// `nil` if this version does not know the problem's code.
    package init?(_ reported: ReportedProblem) {
        guard let code = reported.code.flatMap(ProblemCode.init(named:)) else { return nil }
        let given = reported.subject ?? .init()
        let subject: Subject? =
            given.provider.map { .provider($0, zone: given.zone ?? "") }
            ?? given.zone.map(Subject.zone) ?? given.host.map(Subject.host)
        self.init(code, subject ?? .agent, relaying: reported, message: reported.message)
        sinceSeconds = reported.since
        items = reported.subjects ?? []
        // Without its subjects, only the leader can tell.
        isMuted = items.isEmpty && reported.isMuted == true
    }

    /// A problem whose code this version does not know.
    package init(unknown reported: ReportedProblem, of leader: String) {
        self.init(
            .leaderProblem, .host(leader), relaying: reported,
            message: "\(leader): \(reported.about): \(reported.message)",
            lead: "on the leader \(leader): ")
        items = ["\(leader) \(reported.code ?? "") \(reported.about)"]
    }

    private init(
        _ code: ProblemCode, _ subject: Subject, relaying reported: ReportedProblem,
        message: String, lead: Phrase = ""
    ) {
        let explanation = reported.explained.first
        let remedies =
            reported.remedy.isEmpty
            ? []
            : (explanation?.remedies ?? []).map { remedy in
                Remedy(
                    steps: remedy.steps.map { Phrase($0) },
                    action: remedy.action.flatMap { Action($0) })
            }
        self.init(
            code, subject, "\(lead)\(verbatim: explanation?.summary ?? message)",
            details: explanation?.details.map { Phrase($0) }, message: message, remedies: remedies)
        if !remedies.isEmpty { remedy = reported.remedy }
    }
}

extension Phrase {
    /// Converts a sentence that another host has already formatted, so that `sentence` leaves it
    /// unchanged.
    package init(_ sentence: ProblemSentence) {
        self.init(
            parts: sentence.parts.map { part in
                if let words = part.command { return .command(ShellCommand(words: words)) }
                return part.isUnbroken == true ? .verbatim(part.text) : .value(part.text)
            })
    }
}

extension Problem.Action {
    /// Converts an action that the leader reported; `nil` for the actions of problems that every
    /// host finds by itself.
    fileprivate init?(_ reported: ReportedProblem.Action) {
        switch reported.kind {
        case "approve": self = .approve
        case "review_plan": self = .reviewPlan
        case "configure_resolver": self = .configureResolver(recipe: reported.recipe)
        default: return nil
        }
    }
}
