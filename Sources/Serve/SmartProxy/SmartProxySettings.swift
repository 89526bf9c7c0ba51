package import Inventory

/// The endpoints, clients and modules of the Smart Proxy.
package struct SmartProxySettings: Hashable, Sendable {
    /// The form of External IPAM's answer to whether an address is taken.
    package enum IPAMDialect: String, Hashable, Sendable, CaseIterable {
        /// The format of the plugin smart_proxy_ipam, which every Foreman reads.
        case plugin
        /// The format of the Smart Proxy's own core, for Foreman 3.3 and later.
        case core
    }

    /// The addresses and ports to listen on for HTTPS.
    package var httpsEndpoints: [Endpoint] = []
    /// The endpoints of HTTP without TLS, which others on the network can read and change.
    package var httpEndpoints: [Endpoint] = []
    /// The names, in lower case, of clients that may use the modules; `nil` for every client with a
    /// certificate from the trusted CA.
    package var trustedHosts: Set<String>?
    /// The modules that run.
    package var modules = Set(ProxyModule.allCases)
    /// The version reported to Foreman: it should be Foreman's own, or one minor version above.
    package var version = "3.13.0"
    /// The format of External IPAM's answers. Foreman before 3.3 reads only `plugin`.
    package var dialect = IPAMDialect.plugin

    /// The longest body of a request, in octets.
    package static let maximumBodyOctets = 64 << 10
    /// The longest path and query, in octets.
    package static let maximumTargetOctets = 8_192
    /// The timeout of a request: below Foreman's one minute, so that Foreman gets the cause.
    package static let deadline = Duration.seconds(50)

    /// Creates the defaults: every client with a certificate from the CA may use all modules.
    package init() {}
}
