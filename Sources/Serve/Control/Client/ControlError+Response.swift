import FoundationEssentials

extension ControlError {
    /// The error of an answer with this status and body.
    package init(status: Int, octets: [UInt8]) {
        guard let message = Message(octets) else {
            self = .broken(
                "the agent answered with status \(status)",
                remedy: "see the agent's log: journalctl -u pipam")
            return
        }
        self.init(message, status: status)
    }

    private init(_ message: Message, status: Int) {
        let (problem, remedy) = (message.problem, message.remedy)
        switch status {
        case 400: self = .invalid(problem, remedy: remedy)
        case 403: self = .notPermitted(problem, remedy: remedy)
        case 404: self = .notFound(problem, remedy: remedy)
        case 405: self = .methodNotAllowed(problem, remedy: remedy)
        case 409:
            self =
                message.conflict.map { .addressConflict(problem, remedy: remedy, $0) }
                ?? .conflict(problem, remedy: remedy)
        case 410: self = .gone(problem, remedy: remedy, oldest: message.oldest)
        case 413: self = .tooLarge(problem, remedy: remedy)
        case 503: self = .unavailable(problem, remedy: remedy)
        case 504: self = .unknownOutcome(problem, remedy: remedy)
        default: self = .broken(problem, remedy: remedy)
        }
    }

    /// The error that the agent sent as the last line when it ended a stream of events.
    init(lostEvents line: [UInt8]) {
        let message = Message(line)
        let problem = message?.problem ?? "the stream of events was interrupted"
        let remedy = message?.remedy ?? ""
        self =
            switch message?.oldest {
            case .some(let oldest) where oldest > 0: .gone(problem, remedy: remedy, oldest: oldest)
            default: .unavailable(problem, remedy: remedy)
            }
    }

    /// Whether a JSON object is an error, and not an event or an answer.
    static func isMessage(_ octets: [UInt8]) -> Bool { Message(octets) != nil }

    /// An error as JSON.
    private struct Message {
        /// The fields that are read, as `ControlError.octets` writes them.
        private struct Fields: Decodable {
            let error: String
            let remedy: String?
            let oldest: UInt64?
            let reason: String?
            let holder: String?
        }

        let problem: String
        let remedy: String
        let oldest: UInt64
        let conflict: AddressConflict?

        /// `nil` if the JSON is not an error.
        init?(_ octets: [UInt8]) {
            guard let fields = try? JSONDecoder().decode(Fields.self, from: Data(octets)) else {
                return nil
            }
            problem = fields.error
            remedy = fields.remedy ?? ""
            oldest = fields.oldest ?? 0
            conflict = fields.reason.flatMap(AddressConflict.Reason.init)
                .map { AddressConflict($0, holder: fields.holder) }
        }
    }
}
