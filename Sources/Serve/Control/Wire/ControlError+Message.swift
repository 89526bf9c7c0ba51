/// An error as JSON.
/// - Name: Error
private struct ErrorMessage: Encodable {
    /// The kind of error, for programs.
    let code: ControlError.Code
    /// What is wrong, for people.
    let error: String
    /// What to do; empty if nothing can be done.
    let remedy: String
    /// With status 410, the index of the oldest event in the buffer, or of the next event if the
    /// buffer is empty.
    let oldest: UInt64?
    /// Only with the code "address_conflict".
    let reason: AddressConflict.Reason?
    /// With the code "address_conflict", the key or guest that has the address, if there is one.
    let holder: String?
    /// With the reason "in_use", the guest's number.
    let vmid: UInt32?
    /// With `vmid`, the guest's site; missing while there is only one.
    let site: String?
    /// With the reason "in_use", the guest's name in Proxmox.
    let guestName: String?
    /// With `vmid`, what a claim of the address would have given that guest.
    let guestSettings: GuestNetworkSettings?
    /// With the code "invalid", a name in the request that is not a legal host name.
    var givenName: String?
    /// With `given_name`, a legal name to use instead.
    var proposedName: String?
}

extension ControlError {
    /// The codes by which programs tell errors apart. They never change.
    /// - Name: ErrorCode
    enum Code: String, CaseIterable, Encodable {
        case invalid
        case notPermitted = "not_permitted"
        case notFound = "not_found"
        case methodNotAllowed = "method_not_allowed"
        case conflict
        case addressConflict = "address_conflict"
        case gone
        case tooLarge = "too_large"
        case unavailable
        case unknownOutcome = "unknown_outcome"
        case broken
    }

    /// The code in the error's JSON.
    var code: Code {
        switch self {
        case .invalid, .illegalName: .invalid
        case .notPermitted: .notPermitted
        case .notFound: .notFound
        case .methodNotAllowed: .methodNotAllowed
        case .conflict: .conflict
        case .addressConflict: .addressConflict
        case .gone: .gone
        case .tooLarge: .tooLarge
        case .unavailable: .unavailable
        case .unknownOutcome: .unknownOutcome
        case .noAgent, .cannotListen, .broken: .broken
        }
    }

    /// The HTTP status of the answer.
    package var status: Int {
        switch code {
        case .invalid: 400
        case .notPermitted: 403
        case .notFound: 404
        case .methodNotAllowed: 405
        case .conflict, .addressConflict: 409
        case .gone: 410
        case .tooLarge: 413
        case .unavailable: 503
        case .unknownOutcome: 504
        case .broken: 500
        }
    }

    /// One line of JSON, as the control API sends it and programs print it with `--json`.
    package var octets: [UInt8] {
        var oldest: UInt64?
        if case .gone(_, _, let index) = self { oldest = index }
        var conflict: AddressConflict?
        if case .addressConflict(_, _, let details) = self { conflict = details }
        var message = ErrorMessage(
            code: code, error: problem, remedy: remedy, oldest: oldest,
            reason: conflict?.reason, holder: conflict?.holder, vmid: conflict?.vmid,
            site: conflict?.site,
            guestName: conflict?.guestName, guestSettings: conflict?.guestSettings)
        if case .illegalName(_, _, let given, let proposal) = self {
            message.givenName = given
            message.proposedName = proposal
        }
        do {
            return try JSONText.encode(message)
        } catch {
            preconditionFailure("texts and a number are not JSON: \(error)")
        }
    }
}
