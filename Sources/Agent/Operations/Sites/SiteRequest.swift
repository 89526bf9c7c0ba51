import FoundationEssentials

/// What an installation sends home to become a site: the parts of its state, then the application.
enum SiteRequest: Codable, Sendable {
    case part(position: Int, octets: Data)
    case application(SiteApplication)

    /// The most of a state in one request.
    static let partOctets = 600 << 10
    /// The largest state that a site can bring along.
    static let stateLimitOctets = 64 << 20
}
