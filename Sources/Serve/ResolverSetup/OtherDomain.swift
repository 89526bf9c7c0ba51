/// Proposes a domain for the guests where a resolver keeps their present one to itself.
enum OtherDomain {
    /// For a resolver that keeps only the domain itself.
    static func below(_ zone: String) -> String { (zone.hasPrefix("vm.") ? "pve." : "vm.") + zone }

    /// For a resolver that also keeps all below its own domain, which may be a parent of the zone.
    static func apart(from zone: String) -> String {
        ".\(zone)".hasSuffix(".internal") ? "vm.home.arpa" : "vm.internal"
    }
}
