package import Inventory

extension Configuration {
    /// The settings of this host's Smart Proxy API for Foreman.
    package struct SmartProxy: Equatable, Sendable {
        /// The files for TLS.
        package struct Files: Equatable, Sendable {
            /// PEM file of the server's certificate, an absolute path.
            package var certificate: String
            /// PEM file of the server's private key, an absolute path.
            package var key: String
            /// PEM file of the CAs that clients' certificates have to be from.
            package var caCertificates: String
        }

        /// The HTTPS listen addresses; `nil`: the node's management address.
        package var listen: [Endpoint]?
        /// The listen addresses for plain HTTP.
        package var httpListen: [Endpoint] = []
        /// The TLS certificate, key and client CAs; `nil` if only plain HTTP is served.
        package var files: Files?
        /// Names of the allowed clients, in lower case; `nil` only without TLS, for all.
        package var trustedHosts: Set<String>?
        /// The names of the modules that run.
        package var modules: Set<String> = Self.moduleNames
        /// The Smart Proxy version that is reported to Foreman.
        package var version = "3.13.0"
        /// The format of IPAM responses: "plugin", or "core" for newer versions of Foreman.
        package var dialect = "plugin"
        /// Whether an address is probed, to see if it is in use, before it is offered.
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
    }
}
