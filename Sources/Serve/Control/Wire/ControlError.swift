/// Why a request over the control socket failed. The cases with a status are answers of the API.
/// The first value is the problem, `remedy` what to do about it.
package enum ControlError: Error, Hashable, Sendable {
    /// The request is not valid: status 400.
    case invalid(String, remedy: String)
    /// A name in the request is not legal, but `proposal` would be: status 400.
    case illegalName(String, remedy: String, given: String, proposal: String)
    /// The user may not use the socket or this operation: status 403, or the socket's mode.
    case notPermitted(String, remedy: String)
    /// What was asked for does not exist: status 404.
    case notFound(String, remedy: String)
    /// The resource does not support the method: status 405.
    case methodNotAllowed(String, remedy: String)
    /// The present state forbids the request: status 409.
    case conflict(String, remedy: String)
    /// An address cannot be claimed, confirmed or released: status 409.
    case addressConflict(String, remedy: String, AddressConflict)
    /// The events asked for are no longer kept, or do not exist yet; `oldest` is the first that is
    /// kept, or the next one: status 410.
    case gone(String, remedy: String, oldest: UInt64)
    /// The request's body is too large: status 413.
    case tooLarge(String, remedy: String)
    /// The request cannot be carried out now, but perhaps later: status 503.
    case unavailable(String, remedy: String)

    /// The cluster did not answer in time, so the change may or may not take effect: status 504.
    case unknownOutcome(String, remedy: String)

    /// No agent answers at the socket.
    case noAgent(String, remedy: String)
    /// The agent cannot listen at the socket or address.
    case cannotListen(String, remedy: String)
    /// The agent's answer cannot be read, the exchange broke, or the agent failed.
    case broken(String, remedy: String)

    package var problem: String { parts.problem }

    /// What to do; empty if there is nothing.
    package var remedy: String { parts.remedy }

    private var parts: (problem: String, remedy: String) {
        switch self {
        case .invalid(let problem, let remedy), .notPermitted(let problem, let remedy),
            .notFound(let problem, let remedy), .methodNotAllowed(let problem, let remedy),
            .conflict(let problem, let remedy), .addressConflict(let problem, let remedy, _),
            .gone(let problem, let remedy, _), .unknownOutcome(let problem, let remedy),
            .tooLarge(let problem, let remedy), .unavailable(let problem, let remedy),
            .noAgent(let problem, let remedy), .cannotListen(let problem, let remedy),
            .broken(let problem, let remedy), .illegalName(let problem, let remedy, _, _):
            (problem, remedy)
        }
    }
}

extension ControlError: CustomStringConvertible {
    package var description: String { remedy.isEmpty ? problem : "\(problem); \(remedy)" }
}
