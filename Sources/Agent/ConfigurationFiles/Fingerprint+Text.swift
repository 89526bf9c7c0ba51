extension [UInt8] {
    /// The bytes as lower-case hexadecimal, the form in which fingerprints are compared.
    package var hexadecimal: String {
        map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
    }
}
