import DNSWire
import TSIG

/// A secondary's error response to a NOTIFY.
package struct NotifyRefusal: Hashable, Sendable {
    /// The response code, 1...15.
    package let code: UInt16
    /// The TSIG error in the answer (RFC 8945 section 3); 0 if there is none.
    package var signatureError: UInt16 = 0
    /// How often in a row NOTIFY messages of one zone were refused.
    package var count = 1

    /// Whether the secondary lacks NOTIFY, so this one is not retried (RFC 1996 section 3.6).
    var isFinal: Bool { code == ResponseCode.notImplemented.rawValue }

    /// Whether the operator has to step in. One refusal is not enough: a secondary may learn of a
    /// new zone a moment after the NOTIFY, from a catalog.
    package var isLasting: Bool { isFinal || count > 1 }

    /// What the operator should change at the secondary.
    package var remedy: String {
        switch (TSIGError(rawValue: signatureError), ResponseCode(rawValue: code)) {
        case (.badTime, _):
            "its clock and ours differ: set both by NTP"
        case (.badKey, _), (.badSignature, _), (.badTruncation, _):
            "give it the key of nameserver.keys with the same name, algorithm and secret"
        case (nil, .notImplemented):
            "it does not know NOTIFY (RFC 1996) and sees changes after dns.soa_refresh only"
        case (nil, .refused):
            "allow NOTIFY from this host (allow-notify in BIND and NSD, an acl with action notify "
                + "in Knot), and add the zone there: PowerDNS says the same where it has none"
        // NSD says that there is no such name.
        case (nil, .notAuthorized), (nil, .nameError):
            "it is not a secondary for this zone: add the zone there with this host as primary, "
                + "and let this host notify (allow-notify), or list the zones that it has in "
                + "nameserver.secondaries"
        case (nil, _):
            "its log says why"
        }
    }
}

extension NotifyRefusal: CustomStringConvertible {
    /// The response code and any TSIG error: `REFUSED`, or `NOTAUTH (BADKEY)`.
    package var description: String {
        let name = ResponseCode(rawValue: code).map { "\($0)" } ?? "response code \(code)"
        let reason: String? =
            switch TSIGError(rawValue: signatureError) {
            case .badSignature: "BADSIG"
            case .badKey: "BADKEY"
            case .badTime: "BADTIME"
            case .badTruncation: "BADTRUNC"
            case nil: nil
            }
        return name + (reason.map { " (\($0))" } ?? "")
    }
}
