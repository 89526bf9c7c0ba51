import AgentStatus
import ClusterMembership
package import Control
import Inventory
import Nameserver
import Problems
import TerminalText
import ZonePublishing

/// Runs the agent's health checks.
package struct HealthCheck: Sendable {
    private let survey: ProblemSurvey

    package init(_ survey: ProblemSurvey) { self.survey = survey }

    /// Runs all health checks, which includes probing every provider.
    package func health() async throws(ControlError) -> HealthAnswer {
        let findings = await survey.probeProviders()
        var overview = await survey.overview()
        overview.findings = findings
        return HealthAnswer(
            isHealthy: overview.errors.isEmpty, checks: checks(overview),
            problems: overview.reportedErrors, notices: overview.reportedNotices)
    }

    /// One check for each part that is in use or has an error. It fails with the part's first
    /// error.
    func checks(_ overview: Overview) -> [HealthAnswer.Check] {
        let errors = Dictionary(grouping: overview.errors, by: \.checkName)
        let named = Set(overview.errors.filter { $0.code.part == .provider }.map(\.checkName))
        return ProblemCode.Part.allCases.flatMap { part -> [HealthAnswer.Check] in
            guard part == .provider else {
                return HealthAnswer.Check(
                    part.rawValue, errors[part.rawValue], well: wellness(of: part, overview)
                ).map { [$0] } ?? []
            }
            return named.union(overview.parts.providers.keys).sorted().compactMap { name in
                let state = overview.providers.first { $0.name == name }?.state
                let well = "answers" + (state.map { ", \(Wording.words($0))" } ?? "")
                return HealthAnswer.Check(name, errors[name], well: well)
            }
        }
    }

    /// What a part's check says if it passes; `nil` if it is listed only when it fails.
    private func wellness(of part: ProblemCode.Part, _ overview: Overview) -> String? {
        let parts = overview.parts
        let answers = { (listener: PartStatus.Listener) in
            "answers at \(listener.endpoints.joined(separator: ", "))"
        }
        return switch part {
        case .cluster: "agrees"
        case .settings: survey.files.map { _ in "in force" }
        case .proxmox: survey.peers.isWitness || parts.source.isOff ? nil : "answers"
        case .host: parts.source.isOff || parts.host != nil ? "reports its guests" : nil
        case .state: "kept"
        case .nameServer: parts.nameserver.map(answers)
        case .dnsOverTLS:
            parts.certificate.map { certificate in
                certificate.dates.map {
                    "its certificate expires on \(UTCText.minute($0.notAfterSeconds))"
                }
                    ?? "has no certificate yet"
            }
        case .metrics: parts.metrics.map(answers)
        case .smartProxy: parts.smartProxy.map(answers)
        case .secondaries:
            survey.counters.transfers()?.secondaries.isEmpty ?? true ? nil : "answer NOTIFY"
        case .signing: overview.signing.zones.isEmpty ? nil : "in step"
        case .brake: "holds nothing back"
        case .clock: "plausible"
        case .agent, .configuration, .nameServers, .controlSocket, .zones, .guests, .network,
            .publishing, .provider:
            nil
        }
    }
}

extension HealthAnswer.Check {
    /// A check that fails with the first error, or passes with the message `well`; else `nil`.
    fileprivate init?(_ name: String, _ errors: [Problem]?, well: String?) {
        guard let errors, let first = errors.first else {
            guard let well else { return nil }
            self.init(name: name, isHealthy: true, message: well)
            return
        }
        let subject =
            switch first.subject {
            case .zone, .secondary: "\(first.subject): "
            case .provider(_, let zone) where !zone.isEmpty: "\(zone): "
            case .guest, .host: first.code.part == .proxmox ? "\(first.subject): " : ""
            case .agent, .api, .guests, .provider, .file: ""
            }
        let more = errors.count > 1 ? " (and \(errors.count - 1) more)" : ""
        self.init(
            name: name, isHealthy: false, message: subject + first.message + more,
            remedy: first.remedy, code: first.code.name)
    }
}

extension Problem {
    fileprivate var checkName: String {
        guard code.part == .provider, case .provider(let name, _) = subject else {
            return code.part.rawValue
        }
        return name
    }
}

extension HealthAnswer {
    /// The health answer for a host whose agent is not running.
    ///
    /// - Parameter rest: the result of the checks that are possible without one.
    package init(withoutAgent rest: HealthAnswer?) {
        let stopped = Problem.agentStopped
        let check = Check(stopped.checkName, [stopped], well: nil)
        self.init(
            isHealthy: false, checks: [check].compactMap(\.self) + (rest?.checks ?? []),
            problems: [ReportedProblem(stopped)] + (rest?.problems ?? []),
            notices: rest?.notices ?? [])
    }
}
