package import Control
import ControlText
import TerminalText

/// The end of `pipamctl restore`: offers the backup's settings, asks for their secrets, and puts
/// them in place.
package struct SettingsRestoration {
    let answer: RestoreAnswer
    let client: ControlClient
    /// Whether a person at the terminal can be asked.
    let isAsked: Bool
    /// Whether standard output is for JSON.
    let isQuiet: Bool

    package init(answer: RestoreAnswer, client: ControlClient, isAsked: Bool, isQuiet: Bool) {
        self.answer = answer
        self.client = client
        self.isAsked = isAsked
        self.isQuiet = isQuiet
    }

    private var questions: SetupQuestions { SetupQuestions(given: .init(), isAsked: isAsked) }

    /// Returns whether nothing is left to do. The state is restored already, so a failure here is
    /// only printed.
    package func run(isAgreed: Bool) async throws -> Bool {
        var left = answer.problems
        do {
            if let missing = try write(isAgreed: isAgreed) {
                left = left.filter { !["settings", "secrets"].contains($0.about) } + missing
            }
        } catch let error as ControlError {
            left = left.filter { !["settings", "secrets"].contains($0.about) }
            left.append(
                ReportedProblem(about: "settings", message: error.problem, remedy: error.remedy))
        }
        if !left.isEmpty {
            StandardStreams.complain(
                "To do:\n" + left.map { "  \($0.line)" }.joined(separator: "\n"))
        }
        return left.isEmpty
    }

    /// Returns a problem for each secret that is still missing; `nil` if the person declines.
    private func write(isAgreed: Bool) throws -> [ReportedProblem]? {
        guard let text = answer.settingsFile, let placement = answer.settingsPlacement else {
            return nil
        }
        let host = try SetupHost(root: "")
        let service = try AgentService()
        var files = try RestoredFiles(text, placement, on: host)
        try say("\nThe backup has other settings. With them:\n" + files.document.preview)
        guard try isAgreed || questions.agrees(isSure: files.document.onlyAdds) else { return nil }
        var missing: [RestoreAnswer.NeededSecret] = []
        for secret in answer.secrets ?? [] where try !files.supply(secret, ask: { try ask(secret) })
        {
            missing.append(secret)
        }
        let places = missing.map { "\($0.name) into \(files.path(of: $0))" }.joined(separator: ", ")
        do throws(ControlError) {
            try files.write(check: service.checkSettings)
        } catch {
            throw ControlError.conflict(
                "the backup's settings were not written: \(error.problem)",
                remedy: (missing.isEmpty ? "correct that" : "put \(places)")
                    + ", and restore again with --write-settings")
        }
        // Every start of the agent renews the spare copies of the secrets too.
        if host.isProxmox { try? service.enroll() }
        try service.reload(client)
        try say("\nThe settings are written.\n")
        return missing.map {
            ReportedProblem(
                about: "secrets", message: "\($0.name) is missing",
                remedy: $0.table.first == "nameserver"
                    ? "put it into \(files.path(of: $0))"
                    : "give it to pipamctl provider add \($0.table.last ?? "")")
        }
    }

    private func ask(_ secret: RestoreAnswer.NeededSecret) throws -> String? {
        guard isAsked else { return nil }
        return try questions.askSecret("The secret \(secret.name.printable) (Enter skips it)") {
            $0.isEmpty ? nil : $0
        }
    }

    private func say(_ text: String) throws {
        if !isQuiet { try StandardStreams.emit(text) }
    }
}
