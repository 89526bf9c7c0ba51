package import GuardedFiles
import NodeEnrolment
package import OpenSSL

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
        guard let secret = octets(content.octets) else {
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
        let text = key.secret.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
        try directory.replace(fileName, with: Array("\(text)\n".utf8))
        return key
    }

    private static func octets(_ text: [UInt8]) -> [UInt8]? {
        let line = text.last == 0x0A ? text.dropLast() : text[...]
        let digits = line.compactMap { Character(UnicodeScalar($0)).hexDigitValue }
        guard digits.count == line.count, digits.count == 2 * AgreementKey.octets else {
            return nil
        }
        return stride(from: 0, to: digits.count, by: 2).map {
            UInt8(digits[$0] << 4 | digits[$0 + 1])
        }
    }
}
