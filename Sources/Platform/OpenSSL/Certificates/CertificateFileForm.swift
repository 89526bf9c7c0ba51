import GuardedFiles

/// What kind of file was given for a certificate or a key, so that an error can say how to convert
/// it.
package enum CertificateFileForm: Hashable, Sendable {
    /// A private key that needs a passphrase.
    case lockedKey
    case key
    /// A public key.
    case publicKey
    /// A certificate request (PKCS #10).
    case request
    /// Certificates and their key, as Windows exports them (PKCS #12, .pfx and .p12).
    case bundle
    /// Certificates without a key (PKCS #7, .p7b).
    case envelope
    case certificate

    /// Kinds by the text between "-----BEGIN " and the next dashes.
    private static let labels: [(text: String, form: Self)] = [
        ("ENCRYPTED PRIVATE KEY", .lockedKey), ("PRIVATE KEY", .key), ("PUBLIC KEY", .publicKey),
        ("CERTIFICATE REQUEST", .request), ("PKCS7", .envelope), ("CERTIFICATE", .certificate),
    ]
    /// PKCS #7 signedData (RFC 2315 section 14), which follows the length of a sequence.
    private static let signedData: [UInt8] = [
        0x06, 0x09, 0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 0x01, 0x07, 0x02,
    ]
    /// Version 3 of PKCS #12 (RFC 7292 section 4), and the sequence that follows it.
    private static let bundleVersion: [UInt8] = [0x02, 0x01, 0x03, 0x30]

    /// Detects the kind of file from its content; `nil` if it is not recognised.
    package init?(of octets: [UInt8]) {
        if octets.first == 0x30, octets.count > 16 {
            let content = octets.dropFirst(4)
            if content.starts(with: Self.bundleVersion) {
                self = .bundle
            } else if content.starts(with: Self.signedData) {
                self = .envelope
            } else {
                return nil
            }
            return
        }
        let blocks = PEMText.blocks(of: TextFile.utf8(octets))
        guard let begin = blocks.split(whereSeparator: \.isNewline).first,
            let form = Self.labels.first(where: { begin.contains($0.text) })?.form
        else { return nil }
        // Encrypted keys of OpenSSL before version 1.0 say so in a header.
        self = form == .key && blocks.contains("ENCRYPTED") ? .lockedKey : form
    }

    /// The command that converts the file to a form that can be read; `nil` if there is none.
    package func conversion(of file: String) -> String? {
        switch self {
        case .lockedKey: "openssl pkey -in \(file) -out NEWFILE writes it without a passphrase"
        case .bundle: "openssl pkcs12 -in \(file) -nodes -out NEWFILE unpacks it"
        case .envelope: "openssl pkcs7 -in \(file) -print_certs -out NEWFILE unpacks it"
        case .key, .publicKey, .request, .certificate: nil
        }
    }
}
