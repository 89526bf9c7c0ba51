package import Inventory

/// The endpoints, clients and modules of the Smart Proxy.
package struct SmartProxySettings: Hashable, Sendable {
    /// The form of External IPAM's answer to whether an address is taken.
    package enum IPAMDialect: String, Hashable, Sendable, CaseIterable {
        /// That of the plugin smart_proxy_ipam, which every Foreman reads.
        case plugin
        /// That of the Smart Proxy's own core, for Foreman 3.3 and later.
        case core
    }

    /// The endpoints of HTTPS.
    package var httpsEndpoints: [Endpoint] = []
    /// The endpoints of HTTP without TLS, which others on the network can read and change.
    package var httpEndpoints: [Endpoint] = []
    /// The names, in lower case, of clients that may use the modules; `nil` for every client with a
    /// certificate of the authority.
    package var trustedHosts: Set<String>?
    /// The modules that run.
    package var modules = Set(ProxyModule.allCases)
    /// The version that Foreman is told: it should be Foreman's own, or one minor version above.
    package var version = "3.13.0"
    /// Foreman before 3.3 reads only `plugin`.
    package var dialect = IPAMDialect.plugin

    /// The longest body of a request, in octets.
    package static let maximumBodyOctets = 64 << 10
    /// The longest path and query, in octets.
    package static let maximumTargetOctets = 8_192
    /// Foreman waits a minute; an error that comes before that tells it the cause.
    package static let deadline = Duration.seconds(50)

    /// By default every client with a certificate of the authority may use all modules.
    package init() {}
}
