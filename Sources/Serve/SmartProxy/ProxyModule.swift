/// The modules of a Smart Proxy, by Foreman's names.
package enum ProxyModule: String, Hashable, Sendable, CaseIterable {
    case dns
    case dhcp
    case externalIPAM = "externalipam"
    case logs

    /// The beginning of the module's paths.
    var path: String {
        switch self {
        case .dns: "/dns"
        case .dhcp: "/dhcp"
        case .externalIPAM: "/ipam"
        case .logs: "/logs"
        }
    }

    /// The name of the module's provider in Foreman; `nil` for a module without providers.
    var provider: String? { self == .logs ? nil : "\(rawValue)_pipam" }

    /// The features that later versions of Foreman's interface added.
    var capabilities: [String] {
        self == .dhcp ? ["dhcp_filename_hostname", "dhcp_filename_ipv4"] : []
    }
}
