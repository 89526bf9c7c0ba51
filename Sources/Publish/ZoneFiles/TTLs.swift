import Records

/// The TTL of records without one of their own: that of $TTL (RFC 2308 section 4), else the last
/// field of an SOA record without a time of its own, else the time of the record before (RFC 1035
/// section 5.1), as with BIND.
struct TTLs {
    /// The fallback for when the file has given no TTL at all.
    private let usualSeconds: UInt32
    private var defaultSeconds: UInt32?
    private var lastSeconds: UInt32?

    /// The longest TTL (RFC 2181 section 8).
    private static let limitSeconds: UInt32 = 1 << 31 - 1

    init(usualSeconds: UInt32) {
        self.usualSeconds = usualSeconds
    }

    static func seconds(_ text: String) -> UInt32? {
        WrittenNumber.seconds(text, limit: limitSeconds)
    }

    /// Applies the value of a $TTL directive; `false` if it is not a valid TTL.
    mutating func setDefault(_ text: String) -> Bool {
        guard let seconds = Self.seconds(text) else { return false }
        defaultSeconds = seconds
        return true
    }

    /// Returns a record's TTL: `stated`, its own, or else the default in effect.
    mutating func seconds(stated: UInt32?, for type: RecordType, data: [UInt8]) -> UInt32 {
        if let stated {
            lastSeconds = stated
            return stated
        }
        if defaultSeconds == nil, lastSeconds == nil, type == .soa {
            let minimum = data.suffix(4).reduce(UInt32(0)) { $0 << 8 | UInt32($1) }
            defaultSeconds = min(minimum, Self.limitSeconds)
        }
        return defaultSeconds ?? lastSeconds ?? usualSeconds
    }
}
