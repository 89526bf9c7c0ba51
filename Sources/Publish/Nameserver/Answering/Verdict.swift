import DNSWire

extension Responder {
    /// The outcome of a query: response code, AA flag, extended error and the source of the answer.
    struct Verdict: BitwiseCopyable {
        var code: ResponseCode
        var isAuthoritative: Bool
        var reason: ExtendedError?
        /// The number of the zone it is from.
        var zone: Int?
        /// Identifies the name, wildcard, delegation or zone that the answer comes from, as a key
        /// for rate limiting.
        var origin: UInt = 0

        static func refuse(_ code: ResponseCode, _ reason: ExtendedError? = nil) -> Verdict {
            Verdict(code: code, isAuthoritative: false, reason: reason)
        }
    }
}

extension Responder.Verdict {
    /// Records a node as a source of the answer. The first source sets `origin`, the last `zone`.
    mutating func addSource(_ node: NodeView) {
        if origin == 0 { origin = UInt(bitPattern: node.base) }
        zone = node.zone
    }

    /// Records the zone with this number as a source of the answer, for a name without a node.
    mutating func addSource(_ number: Int) {
        if origin == 0 { origin = UInt(number) + 1 }
        zone = number
    }
}
