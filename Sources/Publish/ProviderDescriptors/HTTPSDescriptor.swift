package import HTTPClient
package import SettingsSchema

/// Describes a provider whose section says which TLS certificates are trusted.
package protocol HTTPSDescriptor: ProviderDescriptor {
    /// The certificates that are trusted. `caFile` is the path that the settings name, until the
    /// agent puts in that of a copy which it can read.
    var trust: HTTPTrust { get set }
}

extension Setting where Values: HTTPSDescriptor {
    /// The keys that `ProviderDecoder.trust` reads.
    package static var trust: [Setting] {
        [
            Setting(
                "\(Values.section).ca_file", .text, default: "(the system's)",
                "Trusted CA certificates (PEM)."),
            Setting(
                "\(Values.section).fingerprint", .text, default: "(none)",
                "Accept only the certificate with this SHA-256. With ca_file, both must hold."),
            Setting(
                "\(Values.section).insecure", .boolean, default: "false",
                "Skip certificate verification; do not warn about http://."),
        ]
    }
}
