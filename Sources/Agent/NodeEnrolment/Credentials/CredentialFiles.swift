package import GuardedFiles
package import OpenSSL

/// The key and certificate of a node, and the CAs that it checks peers' certificates with: the
/// files below `tls` in its data directory.
///
/// Key and certificate are in one file, so that they are replaced together. The bundle of CAs is
/// always written before a certificate from one of them.
package struct CredentialFiles: Equatable, Sendable {
    static let directoryName = "tls"
    static let nodeName = "node.pem"
    static let bundleName = "ca.crt"
    private static let maximumOctets = 65_536

    /// The node's own key.
    package let key: PrivateKey
    /// The node's certificate.
    package let certificate: Certificate
    /// The CAs that are trusted.
    package let caCertificates: [Certificate]
    /// The file with key and certificate as it was read.
    package let nodePEM: String
    /// The CA bundle in PEM form, as it was read.
    package let bundlePEM: String

    /// Reads `node.pem` and `ca.crt`; `nil` if one of them is missing. Throws if they are damaged,
    /// do not belong together, or the key can be read by others than its owner.
    package static func read(
        in data: GuardedDirectory
    ) throws(OperationError) -> CredentialFiles? {
        guard let directory = try data.subdirectory(directoryName),
            let node = try directory.read(nodeName, maximumOctets: maximumOctets),
            let bundle = try directory.read(bundleName, maximumOctets: maximumOctets)
        else { return nil }
        let path = "\(directory.path)/\(nodeName)"
        let remedy = "run pipam enroll as root, or join again with a token"
        guard node.mode & 0o077 == 0 else {
            throw .damaged(
                path: path, reason: "users other than its owner can read the key", remedy: remedy)
        }
        let nodePEM = String(decoding: node.octets, as: UTF8.self)
        let bundlePEM = String(decoding: bundle.octets, as: UTF8.self)
        do {
            let key = try PrivateKey(pem: nodePEM)
            let certificate = try Certificate(pem: nodePEM)
            guard try key.publicKey == certificate.publicKey else {
                throw OperationError.damaged(
                    path: path, reason: "the key does not match the certificate", remedy: remedy)
            }
            return CredentialFiles(
                key: key, certificate: certificate,
                caCertificates: try Certificate.chain(pem: bundlePEM), nodePEM: nodePEM,
                bundlePEM: bundlePEM)
        } catch let error as OperationError {
            throw error
        } catch {
            throw .damaged(path: path, reason: "\(error)", remedy: remedy)
        }
    }

    /// The files in a data directory; `nil` if there are none, or if they cannot be read. Makes no
    /// directory, since that may have to wait for the disk.
    package static func readable(inDirectory path: String) -> CredentialFiles? {
        guard let data = try? GuardedDirectory(path: path) else { return nil }
        return try? read(in: data)
    }

    /// The trusted CAs in PEM form, the one that issued the node's certificate first.
    package var authorities: [String] {
        let issuers = caCertificates.filter(certificate.isIssued)
        return (issuers + caCertificates.filter { !issuers.contains($0) }).compactMap {
            try? $0.pem
        }
    }

    /// When the node's certificate expires, in seconds since 1970.
    package var expirySeconds: Int64 { certificate.notAfterSeconds }

    /// When the CA that issued the node's certificate expires, and whether a later CA is trusted
    /// already; `nil` unless it is time to replace it.
    package func expiringCA(nowSeconds: Int64) -> (expirySeconds: Int64, hasSuccessor: Bool)? {
        let latest = nowSeconds + CertificatePolicy().caWarningSeconds
        let ending = caCertificates.filter { $0.notAfterSeconds < latest }
        return ending.first(where: certificate.isIssued).map {
            ($0.notAfterSeconds, ending.count < caCertificates.count)
        }
    }

    /// The octets of both files, without parsing, which takes a hundred times as long; `nil` if one
    /// is missing or others can read the key.
    static func octets(in data: GuardedDirectory) throws(OperationError) -> [UInt8]? {
        guard let directory = try data.subdirectory(directoryName),
            let node = try directory.read(nodeName, maximumOctets: maximumOctets),
            let bundle = try directory.read(bundleName, maximumOctets: maximumOctets),
            node.mode & 0o077 == 0
        else { return nil }
        return node.octets + [0] + bundle.octets
    }

    /// The bundle alone, as it was last copied.
    static func bundle(in data: GuardedDirectory) throws(OperationError) -> String? {
        guard let directory = try data.subdirectory(directoryName) else { return nil }
        return try directory.read(bundleName, maximumOctets: maximumOctets).map {
            String(decoding: $0.octets, as: UTF8.self)
        }
    }

    /// The owner of the file with the key; `nil` without one.
    package static func owner(
        in data: GuardedDirectory
    ) throws(OperationError) -> GuardedDirectory.Owner? {
        guard let directory = try data.subdirectory(directoryName) else { return nil }
        return try directory.read(nodeName, maximumOctets: maximumOctets)?.owner
    }

    static func writeBundle(
        _ pem: String, in data: GuardedDirectory
    ) throws(OperationError) {
        let directory = try data.makeSubdirectory(directoryName)
        try directory.replace(bundleName, with: Array(pem.utf8))
    }

    static func write(
        _ key: PrivateKey, _ certificate: Certificate, in data: GuardedDirectory
    ) throws(OperationError) {
        let text: String
        do { text = key.pem + (try certificate.pem) } catch { throw .cryptography(error) }
        let directory = try data.makeSubdirectory(directoryName)
        try directory.replace(nodeName, with: Array(text.utf8))
    }

    /// Why peers would reject these credentials; `nil` if they are valid.
    package func rejectionReason(uri: String, nowSeconds: Int64) -> String? {
        guard certificate.uris == [uri] else { return "the certificate belongs to another node" }
        guard certificate.notAfterSeconds > nowSeconds else { return "the certificate has expired" }
        guard caCertificates.contains(where: certificate.isIssued) else {
            return "no CA of the bundle issued the certificate"
        }
        return nil
    }
}

extension OperationError {
    /// Wraps an OpenSSL error that no operator can cause, and asks for a bug report.
    package static func cryptography(_ error: OpenSSLError) -> OperationError {
        .refused(reason: "\(error)", remedy: "report this as a bug in pipam")
    }
}
