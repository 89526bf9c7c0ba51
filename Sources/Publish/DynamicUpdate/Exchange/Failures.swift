import DNSWire
import Inventory
import Planning
import Records
import TSIG

/// Turns failures of a server into errors that tell the operator what to do.
struct Failures: Sendable {
    /// The server's host and port, for messages.
    private let place: String
    private let key: TSIGKey?
    private let keyOrigin: SecretOrigin
    /// The server is another pipam.
    private let isPipam: Bool
    /// A domain that is written there, for remedies.
    private let domain: String

    init(_ settings: DynamicUpdateSettings, isPipam: Bool = false) {
        self.isPipam = isPipam
        domain = settings.zones.first?.undotted ?? "DOMAIN"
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
            giving: "the server's secret of that key", to: DynamicUpdateSettings.name)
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
        var error = ProviderError(
            isTransient ? .transient : .permanent,
            reason: "\(place) answers \(call) with \(Self.text(of: code))",
            remedy: pipamRemedy(for: code, to: call) ?? call.remedy(for: code))
        if case .transfer = call {
            error.isZoneMissing = code == ResponseCode.notAuthorized.rawValue
        }
        return error
    }

    /// How another pipam lets the key at a zone; `nil` for other servers and other causes.
    private func pipamRemedy(for code: UInt16, to call: Call) -> String? {
        guard isPipam, [.refused, .notAuthorized].contains(ResponseCode(rawValue: code)) else {
            return nil
        }
        let right =
            call.name.isReverse ? "--network \(Self.network(of: call.name))" : "--zone \(call.name)"
        return "on the pipam there, run \(grant) \(right)"
    }

    /// Why another pipam has no zone for a reverse name, with the remedy; `nil` for other servers.
    func pipamLacksZone(for name: DomainName) -> String? {
        guard isPipam, name.isReverse else { return nil }
        let network = Self.network(of: name)
        let label = (["net"] + network.split { !$0.isHexDigit }.dropLast()).joined(separator: "-")
        return "the pipam at \(place) has no reverse zone for \(network); there, run pipamctl "
            + "network add \(label) \(network) --domain \(domain), and "
            + "\(grant) --network \(network)"
    }

    private var grant: String {
        "pipamctl key set \(key.flatMap { DomainName(wire: $0.name) }?.undotted ?? "NAME") --add"
    }

    /// The /24 or /64 network that a reverse name lies in, or the larger one that it stands for.
    private static func network(of name: DomainName) -> String {
        let isIPv4 = name.isAtOrBelow(.inAddrArpa)
        let digits = name.undotted.split(separator: ".").dropLast(2).reversed()
            .prefix(isIPv4 ? 3 : 16)
        let padded = digits + Array(repeating: "0", count: (isIPv4 ? 4 : 32) - digits.count)
        let groups = stride(from: 0, to: padded.count, by: 4).map { padded[$0..<$0 + 4].joined() }
        let text = isIPv4 ? padded.joined(separator: ".") : groups.joined(separator: ":")
        return IPAddress(text).map { "\($0)/\(digits.count * (isIPv4 ? 8 : 4))" } ?? "NETWORK"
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
