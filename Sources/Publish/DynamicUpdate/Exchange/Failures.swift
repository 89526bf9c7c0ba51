import DNSWire
import Inventory
import Planning

/// Turns failures of a server into errors that tell the operator what to do.
struct Failures: Sendable {
    /// The server's host and port, for messages.
    private let place: String
    private let key: TSIGKey?
    private let keyOrigin: SecretOrigin

    init(_ settings: DynamicUpdateSettings) {
        place = settings.place
        key = settings.key
        keyOrigin = settings.keyOrigin
    }

    /// The task was cancelled.
    var cancelled: ProviderError {
        ProviderError(.cancelled, reason: "the request to \(place) was cancelled")
    }

    /// The error for a connection that closed before the exchange was complete.
    var broken: ProviderError { noAnswer("it closed the connection") }

    /// No answer came.
    func noAnswer(_ reason: String) -> ProviderError {
        ProviderError(
            .transient, reason: "\(place) does not answer: \(reason)",
            remedy: "check that it runs, accepts DNS over TCP from this host, and that "
                + "dns.rfc2136.server points to it")
    }

    /// An answer that cannot be read.
    func malformed(_ what: String) -> ProviderError {
        ProviderError(
            "\(place) sent an invalid answer: \(what)",
            remedy: "check that dns.rfc2136.server points to a DNS server")
    }

    /// The error for an answer whose TSIG signature is missing or wrong. `code` is its RCODE.
    func unbelievable(_ failure: TSIGFailure, code: UInt16, to call: Call) -> ProviderError {
        let name = key.flatMap { DomainName(wire: $0.name) }.map { "\($0)" } ?? "of the settings"
        var kind = ProviderError.Kind.permanent
        let reason: String
        let origin = keyOrigin.place.map { " (in \($0))" } ?? ""
        var remedy =
            "compare dns.rfc2136.key, \(name), with the server's: name, algorithm and secret"
            + origin
        let otherSecret = keyOrigin.remedy(
            giving: "the server's secret of that key", to: ProviderName.dynamicUpdate)
        switch failure {
        case .missing:
            reason = "answers \(call) with \(Self.text(of: code)) and does not sign the answer"
            // PowerDNS answers alike to a wrong key and to one without permission.
            remedy =
                code == ResponseCode.notImplemented.rawValue
                ? call.remedy(for: code) : "\(remedy); \(call.permission)"
        case .foreign:
            reason = "signs with another key than \(name)"
        case .wrong:
            reason = "signs with another secret for the key \(name)"
            remedy = otherSecret
        case .refused(TSIGError.badKey.rawValue):
            reason = "does not know the key \(name), or not with its algorithm, or not for \(call)"
            // Knot answers so to a key that no acl permits.
            remedy += "; \(call.permission)"
        case .refused(TSIGError.badSignature.rawValue):
            reason = "has another secret for the key \(name)"
            remedy = otherSecret
        case .tooLate, .refused(TSIGError.badTime.rawValue):
            kind = .transient
            reason = "has a clock that differs by more than five minutes"
            remedy = "set the clocks of both, by NTP"
        case .refused(let error):
            reason = "refuses the signature with error \(error)"
        }
        return ProviderError(kind, reason: "\(place) \(reason)", remedy: remedy)
    }

    /// The error for an unsigned answer that denies having a zone for `name`, although the server
    /// is known to have one.
    func denied(_ name: DomainName) -> ProviderError {
        ProviderError(
            .transient,
            reason:
                "\(place) says in an unsigned answer that it does not have \(name), although it "
                + "has a zone that contains that name",
            remedy: "see the server's log; if the query is not there, another server is answering")
    }

    /// An answer with a response code other than NOERROR.
    func refused(_ code: UInt16, to call: Call) -> ProviderError {
        var isTransient = code == ResponseCode.serverFailure.rawValue
        // After a transient error the other zones would have to wait, too.
        if case .transfer = call { isTransient = false }
        return ProviderError(
            isTransient ? .transient : .permanent,
            reason: "\(place) answers \(call) with \(Self.text(of: code))",
            remedy: call.remedy(for: code))
    }

    /// The message for a record set whose UPDATE failed without a stated cause (such as SERVFAIL).
    /// The most frequent cause is a set of more `records` than the server accepts.
    func failed(_ code: UInt16, to zone: DomainName, records: Int) -> String {
        let refusal = refused(code, to: .update(zone))
        let reason = refusal.reason
        guard records > Self.usualRoom else { return "\(reason); \(refusal.remedy)" }
        return "\(reason): \(records) records of one type may be more than it accepts for one "
            + "name; publish fewer addresses there, or raise max-records-per-type if it is BIND"
    }

    /// The default of BIND's `max-records-per-type`.
    private static let usualRoom = 100

    /// The mnemonic of the IANA registry "DNS RCODEs".
    static func text(of code: UInt16) -> String {
        switch UpdateResult(rawValue: UInt8(clamping: code)) {
        case .setExists: "YXRRSET"
        case .setMissing: "NXRRSET"
        case .outsideZone: "NOTZONE"
        default: ResponseCode(rawValue: code).map { "\($0)" } ?? "response code \(code)"
        }
    }
}
