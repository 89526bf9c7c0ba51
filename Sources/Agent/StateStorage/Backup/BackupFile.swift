import ClusterState
package import Control
import FoundationEssentials
package import OpenSSL
import Records
import TerminalText

/// A backup as a text file: lines for people, which name the cluster and the protection, an empty
/// line, and the content in base64.
package enum BackupFile {
    /// The start of a backup's first line, which the format's version number follows.
    private static let name = "pipam backup "
    private static let made = "Made"
    private static let program = " by pipam "
    private static let protection = "Protection"
    private static let checksum = "Checksum"
    private static let encrypted = "encrypted"
    private static let keyStart = "-----BEGIN PRIVATE KEY-----"
    private static let keyEnd = "-----END PRIVATE KEY-----"
    /// How many leading bytes are searched for header lines, with room for a private key before
    /// them.
    private static let headLimitOctets = 8_192
    private static let remedy = "give the whole file that pipamctl backup wrote"

    /// The first line, which says whether the content begins with settings.
    private static func title(hasSettings: Bool) -> String { name + (hasSettings ? "2\n" : "1\n") }

    /// Formats a backup's content as the text of its file.
    ///
    /// - Parameter lines: further lines for people, by name.
    /// - Parameter reader: the public key that the backup is encrypted for; `nil` for no
    ///   encryption.
    /// - Parameter holdsKeys: the backup contains private keys of zones.
    package static func text(
        _ content: [UInt8], lines: KeyValuePairs<String, String>, reader: [UInt8]?, holdsKeys: Bool,
        hasSettings: Bool = false
    ) throws(OpenSSLError) -> String {
        let octets = try reader.map { key throws(OpenSSLError) in
            try BackupCipher.seal(content, for: key)
        }
        let openText =
            holdsKeys
            ? "NONE. Whoever reads this file can sign your zones: keep it like a private key."
            : "none. The file is not encrypted, and contains no private keys."
        let protectionText = reader.map {
            "\(encrypted). Only the private half of this key opens it: \(BackupKey.text($0))"
        }
        let data = octets ?? content
        var text = title(hasSettings: hasSettings)
        for (name, value) in lines { text += "\(name): \(value.printable)\n" }
        text += "\(protection): \(protectionText ?? openText)\n"
        text += "\(checksum): \(sum(data))\n\n"
        return text
            + Data(data).base64EncodedString(
                options: [.lineLength76Characters, .endLineWithLineFeed]) + "\n"
    }

    /// Decodes a backup file. An encrypted one must be preceded by the private key in PEM form.
    package static func content(of octets: [UInt8]) throws(ControlError) -> BackupContent {
        let (content, hasSettings) = try body(of: octets)
        do {
            return try BackupContent(decoding: content, hasSettings: hasSettings)
        } catch let error as ClusterStateError where error.isOfLaterVersion {
            throw later(than: octets)
        } catch {
            throw .invalid("the backup cannot be read: \(error)", remedy: "use another backup")
        }
    }

    /// The checked and decrypted content of a file, and whether it begins with settings.
    package static func body(of octets: [UInt8]) throws(ControlError) -> (
        content: [UInt8], hasSettings: Bool
    ) {
        guard var text = String(validating: octets, as: UTF8.self)?[...] else { throw unreadable }
        var key: AgreementKey?
        if text.hasPrefix(keyStart) {
            guard let end = text.firstRange(of: keyEnd) else { throw unreadable }
            let body = text[..<end.lowerBound].dropFirst(keyStart.count)
            key = BackupKey.privateKey(String(body))
            guard key != nil else {
                throw .invalid(
                    "the key is not an X25519 private key, which backups need",
                    remedy: "make one with openssl genpkey -algorithm X25519")
            }
            text = text[end.upperBound...].drop { $0 == "\n" }
        }
        let hasSettings = text.hasPrefix(title(hasSettings: true))
        let isKnown = hasSettings || text.hasPrefix(title(hasSettings: false))
        guard isKnown || !text.hasPrefix(name) else { throw later(than: octets) }
        guard isKnown, let end = text.firstRange(of: "\n\n") else { throw unreadable }
        let head = text[..<end.lowerBound].split(separator: "\n")
        let data = Data(
            base64Encoded: String(text[end.upperBound...]), options: .ignoreUnknownCharacters)
        guard let data, head.contains("\(checksum): \(sum(Array(data)))") else {
            throw .invalid("the backup is damaged or cut off", remedy: "use another backup")
        }
        let isSealed = head.contains { $0.hasPrefix("\(protection): \(encrypted)") }
        return (isSealed ? try open(Array(data), with: key) : Array(data), hasSettings)
    }

    private static func open(
        _ octets: [UInt8], with key: AgreementKey?
    ) throws(ControlError) -> [UInt8] {
        guard let key else {
            throw .invalid(
                "the backup is encrypted", remedy: "give the private key: --key FILE")
        }
        do throws(OpenSSLError) {
            return try BackupCipher.open(octets, with: key)
        } catch {
            throw .invalid(
                "this key does not open the backup",
                remedy: "head FILE shows the public half of the one that does")
        }
    }

    /// The error for a backup that only a later version can read.
    package static func later(than octets: [UInt8]) -> ControlError {
        let version = maker(of: octets).map { "pipam \($0)" } ?? "a later version"
        return .invalid(
            "the backup is of \(version), and this is \(PipamVersion.text), which cannot read it; "
                + "nothing was changed",
            remedy: "install \(version) on all hosts here, then restore it")
    }

    /// The version that made a backup, from its lines for people, such as "0.2.0".
    private static func maker(of octets: [UInt8]) -> Substring? {
        let text = String(decoding: octets.prefix(headLimitOctets), as: UTF8.self)
        let line = text.split(separator: "\n").first { $0.hasPrefix("\(made): ") }
        guard let line, let start = line.firstRange(of: program)?.upperBound else { return nil }
        let version = line[start...].prefix { character in
            character == "." || character.isASCII && (character.isLetter || character.isNumber)
        }
        return version.isEmpty ? nil : version
    }

    private static func sum(_ octets: [UInt8]) -> String {
        DigitText.hexadecimal(SHA256Digest.of(octets))
    }

    private static var unreadable: ControlError {
        .invalid("this is not a backup that this version reads", remedy: remedy)
    }
}
