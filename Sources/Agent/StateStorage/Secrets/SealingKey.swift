package import GuardedFiles
import NodeEnrolment
package import OpenSSL
import Records

/// The key with which this node decrypts its copies of the cluster's secrets. The private key stays
/// in the data directory; other members get the public one.
package enum SealingKey {
    static let fileName = "sealing.key"
    private static let remedy =
        "remove it and restart the agent: the other hosts encrypt the cluster's secrets for a new "
        + "key"

    /// Reads the key, or makes one if there is none. Throws if it is damaged, or if users other
    /// than its owner can read it.
    package static func loadOrCreate(
        in directory: GuardedDirectory
    ) throws(OperationError) -> AgreementKey {
        let path = "\(directory.path)/\(fileName)"
        guard let content = try directory.read(fileName, maximumOctets: 256) else {
            return try make(in: directory)
        }
        guard content.mode & 0o077 == 0 else {
            throw .damaged(
                path: path, reason: "users other than its owner can read the key", remedy: remedy)
        }
        let line = content.octets.dropLast(content.octets.last == 0x0A ? 1 : 0)
        guard let secret = DigitText.octets(hexadecimal: String(decoding: line, as: UTF8.self)),
            secret.count == AgreementKey.octets
        else {
            throw .damaged(path: path, reason: "it is not 64 hexadecimal digits", remedy: remedy)
        }
        do {
            return try AgreementKey(secret: secret)
        } catch {
            throw .damaged(path: path, reason: "\(error)", remedy: remedy)
        }
    }

    private static func make(
        in directory: GuardedDirectory
    ) throws(OperationError) -> AgreementKey {
        let key: AgreementKey
        do { key = try .generate() } catch { throw .cryptography(error) }
        let text = DigitText.hexadecimal(key.secret)
        try directory.replace(fileName, with: Array("\(text)\n".utf8))
        return key
    }
}
