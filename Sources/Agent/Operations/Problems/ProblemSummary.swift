import AgentStatus
import ClusterState
import Inventory
import Problems

/// Turns a problem's message into a phrase that stands alone. Many messages rely on a label before
/// them, as in "proxmox node pve3: offline".
struct ProblemSummary {
    /// How messages begin that lack their subject, and the words that join them to it.
    private static let predicates: [(start: String, joined: String)] = [
        ("it ", " "), ("its ", "'s "), ("paused", " is paused"), ("offline", " is offline"),
        ("not served", " is not served"), ("no longer ", " is no longer "),
        ("cannot be ", " cannot be "), ("does not ", " does not "), ("differs ", " differs "),
    ]

    private let problem: Problem
    private let message: String
    /// What the problem is about, such as "web (CT 101)" or "host pve1".
    private let subject: String

    init(_ problem: Problem, in state: ReplicatedState) {
        self.problem = problem
        message = Self.withoutRequests(problem.message)
        subject =
            switch problem.subject {
            case .guest(let vmid):
                state.guest(numbered: vmid)?.guest.label ?? "guest \(vmid)"
            case .host(let name): "host \(name)"
            case .provider(let name, let zone):
                ["", name].contains(zone) || problem.message.contains(zone)
                    ? "provider \(name)" : "zone \(zone) at provider \(name)"
            case .zone, .secondary: "\(problem.subject)"
            case .agent, .api, .guests, .file: problem.about
            }
    }

    /// - `isBelowTitle`: the problem's title is shown too, and is not repeated.
    func text(isBelowTitle: Bool) -> String {
        guard problem.others == 0 else {
            return "\(subject) and \(problem.others) more: \(message)"
        }
        if problem.code == .apiCallFailed {
            let isGeneral = [.agent, .api].contains(problem.subject)
            return "a request to Proxmox\(isGeneral ? "" : " about \(subject)") failed: \(message)"
        }
        if [.zoneBrake, .providerBrake].contains(problem.code),
            let count = message.firstRange(of: ": ")
        {
            let reason = message[count.upperBound...]
            return "pipam holds back changes in \(subject), as a precaution: \(reason)"
        }
        if let (start, joined) = Self.predicates.first(where: { message.hasPrefix($0.start) }) {
            return subject + joined + message.dropFirst(start.count)
        }
        switch problem.subject {
        case .host(let name) where message.hasPrefix(name): return "host \(message)"
        case .host(let name) where message.contains(" \(name)"): return message
        case .zone(let name) where message.contains(name.dropLast()): return message
        case .guest where message.contains(subject): return message
        case .guest, .host, .zone, .provider, .secondary: return "\(subject): \(message)"
        case .agent, .api, .guests, .file:
            return isBelowTitle || !needsTitle ? message : "\(problem.code.title): \(message)"
        }
    }

    /// Whether the message alone does not tell which part has the problem.
    private var needsTitle: Bool {
        guard ![.guests, .network, .cluster, .agent].contains(problem.code.part) else {
            return false
        }
        let title = problem.code.title.lowercased().split(separator: " ")
        let text = message.lowercased()
        return !text.trimmingPrefix("the ").hasPrefix(title[0])
            && !title.suffix(2).contains { $0.count > 2 && text.contains($0) }
    }

    /// The message with the first reason why a request failed, in place of all URLs and reasons.
    private static func withoutRequests(_ message: String) -> String {
        guard let request = message.firstRange(of: ": GET http") else { return message }
        let reason = message[request.upperBound...].drop { $0 != " " }.prefix { $0 != ";" }
        let words = reason.trimmingPrefix(" no connection:").split(separator: " ")
        return "\(message[..<request.lowerBound]): \(words.joined(separator: " "))"
    }
}
