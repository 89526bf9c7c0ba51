import DNSWire

/// A buffer for a query's name in canonical form.
struct QuestionBuffer: ~Copyable {
    let octets: UnsafeMutableBufferPointer<UInt8>

    init() {
        octets = .allocate(capacity: QuestionName.maximumOctets)
        octets.initialize(repeating: 0)
    }

    deinit {
        octets.deallocate()
    }

    var start: UnsafePointer<UInt8> {
        guard let start = octets.baseAddress else { preconditionFailure("room without memory") }
        return UnsafePointer(start)
    }
}
