package import ConfigurationFiles
import GuardedFiles
package import OpenSSL

/// The two files with the certificate and key of DNS over TLS.
package struct ServerCertificateFiles: Equatable, Sendable {
    /// Why the files cannot be used.
    package struct Failure: Error, Equatable, CustomStringConvertible {
        /// Names the file, and what is wrong with it.
        package let reason: String
        package let remedy: String

        package init(_ reason: String, remedy: String) {
            self.reason = reason
            self.remedy = remedy
        }

        package var description: String { "\(reason); \(remedy)" }
    }

    /// The raw bytes of the certificate file and the key file.
    package struct Content: Equatable {
        let certificate: [UInt8]
        let key: [UInt8]
    }

    /// The largest file that is read. A certificate chain has a few thousand octets.
    private static let maximumOctets = 64 * 1024

    /// PEM: the server's own certificate first, then those of the CAs in its chain.
    let certificate: String
    /// PEM without a passphrase.
    let key: String
    /// Whether the key file's permissions are checked; `false` if another server uses it as it is.
    package var checksKeyMode = true

    /// Refers to a certificate file and a key file by their absolute paths.
    package init(certificate: String, key: String) {
        self.certificate = certificate
        self.key = key
    }

    /// The files that the configuration names; `nil` if it names none.
    package init?(_ configuration: Configuration) {
        guard let tls = configuration.nameserver.tls, configuration.nameserver.isEnabled else {
            return nil
        }
        self.init(certificate: tls.certificateFile, key: tls.keyFile)
    }

    /// Reads the files and checks that they can be used together. Does not check the dates.
    package func load() throws(Failure) -> ServerIdentity {
        try identity(of: try read())
    }

    /// Reads both files. Throws also if too many users may read the key.
    package func read() throws(Failure) -> Content {
        let key = try read(key)
        // The agent reads a file of root's through its group, so that may read the key: 0640.
        guard key.mode & 0o027 == 0 || !checksKeyMode else {
            throw Failure(
                "\(self.key) is accessible to other users, who could impersonate this server",
                remedy: "run chmod o=,g-w \(self.key), and have a new key made if others use "
                    + "this host")
        }
        return Content(certificate: try read(certificate).octets, key: key.octets)
    }

    /// Parses certificate and key, and checks that they belong together.
    package func identity(of content: Content) throws(Failure) -> ServerIdentity {
        let chain = try parsed(content.certificate, certificate, "certificate") {
            octets throws(OpenSSLError) in
            let chain = try Certificate.chain(in: octets)
            guard !chain.isEmpty else {
                throw .unusable(what: "certificate", reason: "there is none in PEM form")
            }
            return chain
        }
        let secret = try parsed(content.key, key, "key without a passphrase") {
            octets throws(OpenSSLError) in try PrivateKey(anyKindIn: octets)
        }
        let identity: ServerIdentity
        do throws(OpenSSLError) {
            identity = try ServerIdentity(chain: chain, key: secret)
        } catch {
            throw Failure(
                "\(key) and \(certificate) do not match: \(error.reason)",
                remedy: "name the file with the server's own certificate, which is "
                    + "fullchain.pem beside the privkey.pem of Let's Encrypt")
        }
        do throws(OpenSSLError) {
            // OpenSSL refuses keys here that it considers too weak.
            _ = try identity.context(protocols: [], asksForCertificates: false)
        } catch {
            throw Failure(
                "\(certificate) cannot be used: \(error.reason)",
                remedy: "have a certificate made for a new key, RSA with 2048 bits or on the "
                    + "curve P-256")
        }
        return identity
    }

    private func read(_ path: String) throws(Failure) -> FileContent {
        do {
            return try FileContent(path: path, maximumOctets: Self.maximumOctets)
        } catch {
            throw Failure(
                "\(path): \(error.reason)",
                remedy: "name a file that the agent's user may read (root:pipam-agent, mode "
                    + "0640)")
        }
    }

    private func parsed<Value>(
        _ octets: [UInt8], _ path: String, _ what: String,
        _ parse: ([UInt8]) throws(OpenSSLError) -> Value
    ) throws(Failure) -> Value {
        do {
            return try parse(octets)
        } catch {
            let remedy = CertificateFileForm(of: octets).flatMap { advice(on: $0, in: path) }
            throw Failure(
                "\(path) holds no \(what) that can be used: \(error.reason)",
                remedy: remedy ?? "name a file in PEM form")
        }
    }

    /// The remedy if a file holds something else; `nil` if it is of the right kind but damaged.
    private func advice(on form: CertificateFileForm, in path: String) -> String? {
        let isKey = path == key
        return switch form {
        case .key where isKey, .certificate where !isKey: nil
        case .lockedKey where !isKey, .key: "it is a private key; name the certificate's file"
        case .certificate: "it is a certificate; name the file with its private key"
        case .publicKey: "it is the public half of a key; name the file with the private one"
        case .request: "it is a signing request; name the certificate that the CA issued for it"
        case .lockedKey, .bundle, .envelope: form.conversion(of: path).map { "the command \($0)" }
        }
    }
}
