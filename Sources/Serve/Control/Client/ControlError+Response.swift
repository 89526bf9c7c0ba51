import FoundationEssentials

extension ControlError {
    /// The error of an answer with this status and body.
    package init(status: Int, octets: [UInt8]) {
        guard let message = Self.message(in: octets) else {
            self = .broken(
                "the agent answered with status \(status)",
                remedy: "see the agent's log: journalctl -u pipam")
            return
        }
        let problem = message.error
        let remedy = message.remedy ?? ""
        switch status {
        case 400: self = .invalid(problem, remedy: remedy)
        case 403: self = .notPermitted(problem, remedy: remedy)
        case 404: self = .notFound(problem, remedy: remedy)
        case 405: self = .methodNotAllowed(problem, remedy: remedy)
        case 409:
            let conflict = message.reason.flatMap(AddressConflict.Reason.init)
                .map { AddressConflict($0, holder: message.holder) }
            self =
                conflict.map { .addressConflict(problem, remedy: remedy, $0) }
                ?? .conflict(problem, remedy: remedy)
        case 410: self = .gone(problem, remedy: remedy, oldest: message.oldest ?? 0)
        case 413: self = .tooLarge(problem, remedy: remedy)
        case 503: self = .unavailable(problem, remedy: remedy)
        case 504: self = .unknownOutcome(problem, remedy: remedy)
        default: self = .broken(problem, remedy: remedy)
        }
    }

    /// The error that the agent sent as the last line when it ended a stream of events.
    init(lostEvents line: [UInt8]) {
        let message = Self.message(in: line)
        let problem = message?.error ?? "the stream of events was interrupted"
        let remedy = message?.remedy ?? ""
        self =
            switch message?.oldest {
            case .some(let oldest) where oldest > 0: .gone(problem, remedy: remedy, oldest: oldest)
            default: .unavailable(problem, remedy: remedy)
            }
    }

    /// Whether a JSON object is an error, and not an event or an answer.
    static func isMessage(_ octets: [UInt8]) -> Bool { Self.message(in: octets) != nil }

    /// The fields that are read, as `ControlError.octets` writes them.
    private struct Message: Decodable {
        let error: String
        let remedy: String?
        let oldest: UInt64?
        let reason: String?
        let holder: String?
    }

    /// `nil` if the JSON is not an error.
    private static func message(in octets: [UInt8]) -> Message? {
        try? JSONDecoder().decode(Message.self, from: Data(octets))
    }
}
