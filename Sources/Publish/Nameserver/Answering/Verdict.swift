import DNSWire

extension Responder {
    /// The outcome of a query: response code, AA flag, extended error and the source of the answer.
    struct Verdict: BitwiseCopyable {
        var code: ResponseCode
        var isAuthoritative: Bool
        var reason: ExtendedError?
        /// The number of the zone it is from.
        var zone: Int?
        /// What it was made from: a name, a wildcard, a delegation or a zone.
        var origin: UInt = 0

        static func refuse(_ code: ResponseCode, _ reason: ExtendedError? = nil) -> Verdict {
            Verdict(code: code, isAuthoritative: false, reason: reason)
        }
    }
}

extension Responder.Verdict {
    /// `origin` is that of the first name found, `zone` that of the last one.
    mutating func note(_ node: NodeView) {
        if origin == 0 { origin = UInt(bitPattern: node.base) }
        zone = node.zone
    }

    mutating func note(_ number: Int) {
        if origin == 0 { origin = UInt(number) + 1 }
        zone = number
    }
}
