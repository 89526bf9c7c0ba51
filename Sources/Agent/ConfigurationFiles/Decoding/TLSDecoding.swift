import Inventory
import OpenSSL
import Records
import SettingsSchema

/// Decodes `[nameserver.tls]`, and the rules for zone transfers over TLS.
extension ConfigurationDecoder {
    /// Decodes the DNS over TLS settings; `nil` if the section is absent or lacks the certificate
    /// or key file. `plain` has the UDP and TCP listen addresses, which TLS must not reuse.
    mutating func decodeTLS(
        _ section: ConfigurationSection, beside plain: [Endpoint]?
    ) -> Configuration.TLS? {
        guard section.line != nil else { return nil }
        guard let certificate = section.text("certificate_file"),
            let key = section.text("key_file")
        else {
            for name in ["certificate_file", "key_file"] where !section.has(name) {
                reportMissing(section, name, "name the PEM file, or remove the section")
            }
            return nil
        }
        var tls = Configuration.TLS(
            certificateFile: absolutePath(certificate), keyFile: absolutePath(key))
        tls.listen = listenAddresses(section, defaultPort: 853)
        for address in tls.listen ?? [] where plain?.contains(address) ?? (address.port == 53) {
            report(
                section, "listen",
                "\(address) answers over UDP and TCP; TLS needs a port of its own, usually 853")
        }
        ConfigurationKey.tls.read(section, into: &tls)
        return tls
    }

    /// The SHA-256 digests of a secondary's public keys.
    package mutating func publicKeys(_ section: ConfigurationSection) -> Set<[UInt8]> {
        let wanted = "the SHA-256 of a public key, in base64 or as 64 hexadecimal digits"
        let digests = values(section, "tls_keys", wanted: wanted) { text -> [UInt8]? in
            // 64 hexadecimal digits are valid base64 too, but of more octets, so try them first.
            let octets = CertificateFingerprint(text)?.octets ?? DigitText.octets(base64: text)
            return octets?.count == 32 ? octets : nil
        }
        return Set(digests)
    }

    /// Checks that secondaries that have to use TLS can do so, and that no other setting lets them
    /// transfer zones without it. A secondary is recognised by its key alone.
    mutating func checkTransfersOverTLS(
        _ nameserver: Configuration.Nameserver, _ section: ConfigurationSection
    ) {
        let transfer = nameserver.transfer
        let secondaries = section.section("secondaries")
        let demanding = transfer.secondaries.filter(\.isOverTLSOnly)
        if section.section("tls").line == nil {
            if transfer.isOverTLSOnly {
                report(
                    section.section("transfer"), "tls",
                    "there is no [nameserver.tls], so nobody could transfer a zone; add that "
                        + "section, or remove this line")
            }
            if !demanding.isEmpty {
                report(
                    secondaries, "",
                    "a secondary must use TLS, but there is no [nameserver.tls]; add that section, "
                        + "or remove tls and tls_keys")
            }
        }
        for key in Set(demanding.compactMap(\.key)).sorted() {
            let sharing = transfer.secondaries.filter { $0.key == key }
            if Set(sharing.map(\.isOverTLSOnly)).count > 1
                || Set(sharing.map(\.publicKeys.isEmpty)).count > 1
            {
                report(
                    secondaries, "",
                    "the secondaries with the key \(key) differ in tls or tls_keys, and only the "
                        + "key identifies a secondary; give each its own key")
            }
            if transfer.allowedKeys.contains(key) {
                report(
                    section.section("transfer"), "keys",
                    "\(key) is the key of a secondary that must use TLS; remove it from this list, "
                        + "which allows transfers without TLS")
            }
        }
    }
}
