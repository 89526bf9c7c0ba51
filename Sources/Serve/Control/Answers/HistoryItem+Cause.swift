extension HistoryItem {
    /// The commands of `pipamctl` whose routes begin with another word.
    private static let commands = [
        "addresses": "address", "guests": "guest", "keys": "key", "missing-guests": "guest",
        "networks": "network", "publishing": "publish", "records": "record",
        "signing": "zone dnssec", "static-zones": "zone", "problems": "problem",
        "resolvers": "resolver",
    ]

    /// The cause of a change as people type it. The history keeps a request in the words of its
    /// route: "guests set" for `guest set`. Any other cause stays as it is.
    package static func command(for cause: String) -> String {
        let words = cause.split(separator: " ").map { String($0) }
        guard words.count == 2, let command = commands[words[0]] else { return cause }
        let verb = cause == "signing parent" ? "ds-seen" : words[1]
        return "\(command) \(verb)"
    }
}
