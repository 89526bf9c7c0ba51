package import Inventory

extension Configuration {
    /// Foreman's Smart Proxy on this host.
    package struct SmartProxy: Equatable, Sendable {
        /// The files for TLS.
        package struct Files: Equatable, Sendable {
            /// PEM file of the server's certificate, an absolute path.
            package var certificate: String
            /// PEM file of its key, an absolute path.
            package var key: String
            /// PEM file of the authorities that clients' certificates have to be from.
            package var caCertificates: String
        }

        /// Where it listens with TLS; `nil`: at the node's management address.
        package var listen: [Endpoint]?
        /// Where it listens without TLS.
        package var httpListen: [Endpoint] = []
        /// `nil` if it listens without TLS only.
        package var files: Files?
        /// Names of clients, in lower case; `nil` for all that have a certificate.
        package var trustedHosts: Set<String>?
        /// The names of the modules that run.
        package var modules: Set<String> = Self.moduleNames
        /// The version of the Smart Proxy that Foreman is told.
        package var version = "3.13.0"
        /// The form of its answers about IPAM: "plugin", or "core" for newer Foremans.
        package var dialect = "plugin"
        /// Whether addresses are checked for a host that uses them before they are offered.
        package var probes = true
        /// The directory that dnsmasq reads hosts from, an absolute path.
        package var hostsDirectory: String?
        /// The directory that dnsmasq reads options from, an absolute path.
        package var optionsDirectory: String?
        /// The files that dnsmasq keeps leases in, absolute paths.
        package var leaseFiles: [String] = []
        /// Networks that only this host knows, sorted. With any, those of mappings are not offered.
        package var networks: [Network] = []

        /// The names that `modules` may have.
        package static let moduleNames: Set<String> = ["dns", "dhcp", "externalipam", "logs"]

        package init() {}
    }
}
