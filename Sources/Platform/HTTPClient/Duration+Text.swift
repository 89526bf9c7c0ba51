extension Duration {
    /// The duration rounded for messages about a timeout, which may be what was left of a longer
    /// one: "2 s", or below a second "300 ms".
    package var roundedText: String {
        self < .seconds(1)
            ? "\(Int((self / .milliseconds(1)).rounded())) ms"
            : "\(Int((self / .seconds(1)).rounded())) s"
    }
}
