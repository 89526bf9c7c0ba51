extension FixedWidthInteger {
    /// The number's octets, most significant first.
    package var networkOctets: [UInt8] {
        stride(from: Self.bitWidth - 8, through: 0, by: -8).map {
            UInt8(truncatingIfNeeded: self >> Self($0))
        }
    }
}
