/// Proposes another domain for the guests if a resolver treats their present one as local and does
/// not forward it.
enum OtherDomain {
    /// A subdomain of `zone`, for a resolver that does forward subdomains of its local domain.
    static func below(_ zone: String) -> String { (zone.hasPrefix("vm.") ? "pve." : "vm.") + zone }

    /// An unrelated domain, for a resolver that forwards nothing below its local domain, which may
    /// be a parent of `zone`.
    static func apart(from zone: String) -> String {
        ".\(zone)".hasSuffix(".internal") ? "vm.home.arpa" : "vm.internal"
    }
}
