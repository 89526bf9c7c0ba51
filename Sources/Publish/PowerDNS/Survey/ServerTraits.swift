/// What is known of a server, as far as it changes how zones are read and written.
struct ServerTraits {
    /// The name in messages: "PowerDNS 4.7.3".
    let name: String
    /// Whether disabled records are shown when a single name is read: since 5.0.
    let showsDisabled: Bool
    /// The key may not ask about the server itself, and may see only some of its zones.
    let isHidden: Bool
    /// Its `default-api-rectify`; `nil` if that was not read yet.
    var rectifiesByDefault: Bool?
    /// When the version was read.
    let readAt: ContinuousClock.Instant

    /// The first major version that includes disabled records when a single name is read.
    private static let firstToShowDisabled = 5

    /// How long the traits are cached. An upgrade or changed settings are noticed after that.
    private static let lifetime: Duration = .seconds(60)

    /// `version` is the API's. One that is hidden, or does not begin with a number, counts as old.
    init(version: String?, now: ContinuousClock.Instant) {
        name = "PowerDNS" + (version.map { " \($0.prefix(40))" } ?? "")
        isHidden = version == nil
        let major = version?.split(separator: ".", maxSplits: 1).first.flatMap { Int($0) }
        showsDisabled = (major ?? 0) >= Self.firstToShowDisabled
        readAt = now
    }

    /// The server has to be asked again.
    func isOld(now: ContinuousClock.Instant) -> Bool { now - readAt > Self.lifetime }
}
