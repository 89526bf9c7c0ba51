import COpenSSL
import Glibc
import GuardedFiles

/// Reads and writes texts in PEM form, in OpenSSL's memory.
enum PEMText {
    /// The largest text that is read, in octets: some dozens of certificates.
    static let maximumOctets = 64 * 1024
    /// The largest CA file, in octets; that of an operating system has some 200,000.
    private static let maximumFileOctets = 8 << 20
    /// Certificates and keys in DER form begin with this, which is "0" in a text.
    private static let sequenceTag: UInt8 = 0x30

    /// The text that `write` puts into a `BIO`.
    static func written(
        _ what: String, by write: (OpaquePointer) -> Int32
    ) throws(OpenSSLError) -> String {
        let memory = try OwnedObject.memory()
        try require(write(memory.pointer) == 1, for: what)
        var text = [UInt8](repeating: 0, count: Int(BIO_ctrl_pending(memory.pointer)))
        let count = BIO_read(memory.pointer, &text, Int32(text.count))
        try require(count == text.count, for: what)
        return String(decoding: text, as: UTF8.self)
    }

    /// Prepares a text for reading; `what` names it in errors.
    static func reading(_ octets: [UInt8], as what: String) throws(OpenSSLError) -> OwnedObject {
        guard octets.count <= maximumOctets else {
            throw .unusable(what: what, reason: "more than \(maximumOctets) bytes")
        }
        if let reason = objection(to: octets) { throw .unusable(what: what, reason: reason) }
        return try reading(octets)
    }

    /// Loads a CA file, of at most `maximumFileOctets`, into OpenSSL's memory for reading.
    static func reading(file: String) throws(OpenSSLError) -> OwnedObject {
        guard let opened = BIO_new_file(file, "r") else {
            let reason = strerror(errno).map { String(cString: $0) }
            ERR_clear_error()
            throw .unreadableAuthorities(file: file, reason: reason ?? "it cannot be opened")
        }
        let source = try OwnedObject(opened, "file") { BIO_free($0) }
        var octets: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: maximumOctets)
        while octets.count <= maximumFileOctets {
            let count = BIO_read(source.pointer, &buffer, Int32(buffer.count))
            guard count > 0 else { break }
            octets += buffer.prefix(Int(count))
        }
        ERR_clear_error()
        guard octets.count <= maximumFileOctets else {
            throw .unreadableAuthorities(
                file: file, reason: "it is longer than \(maximumFileOctets) bytes")
        }
        let text = TextFile.utf8(octets)
        if let reason = objection(to: text) {
            throw .unreadableAuthorities(file: file, reason: reason)
        }
        return try reading(text)
    }

    /// Why octets with a NUL are refused, unless they are DER. Others that are not UTF-8 do no
    /// harm around the blocks.
    private static func objection(to octets: [UInt8]) -> String? {
        guard octets.first != sequenceTag, octets.contains(0) else { return nil }
        return TextFile.fault(in: octets).map { "\($0); \(TextFile.remedy)" }
    }

    private static func reading(_ octets: [UInt8]) throws(OpenSSLError) -> OwnedObject {
        let memory = try OwnedObject.memory()
        let blocks = Array((text(ofDER: octets) ?? blocks(of: octets)).utf8)
        guard
            blocks.isEmpty
                || BIO_write(memory.pointer, blocks, Int32(blocks.count)) == blocks.count
        else { throw .unavailable(what: "memory", reason: lastErrorText()) }
        return memory
    }

    /// Passes each certificate of a text to `consume`, as an `X509` that is freed afterwards.
    /// Throws if one of them is damaged.
    static func readCertificates(
        _ memory: borrowing OwnedObject,
        _ consume: (OpaquePointer) throws(OpenSSLError) -> Void
    ) throws(OpenSSLError) {
        while let read = PEM_read_bio_X509_AUX(memory.pointer, nil, { _, _, _, _ in 0 }, nil) {
            let certificate = try OwnedObject.certificate(read)
            try consume(certificate.pointer)
        }
        // At the end of the text OpenSSL reports a missing first line; any other error is damage.
        let reason = UInt(ERR_peek_last_error()) & UInt(ERR_REASON_MASK)
        let text = lastErrorText()
        guard reason == UInt(PEM_R_NO_START_LINE) else {
            throw .unusable(what: "certificate", reason: text)
        }
    }
}

// MARK: - Files as people save them

extension PEMText {
    private static let dashes = "-----"
    /// The longest line that OpenSSL writes.
    private static let lineOctets = 64

    /// The PEM blocks of a text, each line on its own, without anything around them, such as the
    /// indentation of a YAML file or the words of a mail. Line ends may be those of Windows, or
    /// "\n" as in JSON and variables, or may be missing. Blocks consist of ASCII only (RFC 7468
    /// section 2).
    static func blocks(of octets: [UInt8]) -> String {
        let ascii = withLineEnds(octets).filter {
            (0x20...0x7E).contains($0) || $0 == 0x0A || $0 == 0x0D
        }
        let text = String(decoding: ascii, as: UTF8.self)
        var blocks = ""
        var isInside = false
        for part in text.split(separator: dashes, omittingEmptySubsequences: false) {
            let label = part.drop { $0 == "-" }
            let isBegin = label.hasPrefix("BEGIN ")
            if isBegin || label.hasPrefix("END "), !label.contains(where: \.isNewline) {
                isInside = isBegin
                blocks += "\(dashes)\(label)\(dashes)\n"
            } else if isInside {
                blocks += lines(of: part)
            }
        }
        return blocks
    }

    /// Rewraps the content between a block's BEGIN and END lines for OpenSSL. Keeps the headers of
    /// an old encrypted key, and the empty line that ends them.
    private static func lines(of content: Substring) -> String {
        var lines = ""
        var isHeader = false
        for line in content.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline) {
            let wasHeader = isHeader
            isHeader = line.contains(":")
            guard !isHeader else {
                lines += "\(line.drop { $0 == " " })\n"
                continue
            }
            var data = line.filter { $0 != " " }[...]
            if data.isEmpty, wasHeader { lines += "\n" }
            while !data.isEmpty {
                lines += "\(data.prefix(lineOctets))\n"
                data = data.dropFirst(lineOctets)
            }
        }
        return lines
    }

    /// Replaces the literal escapes `\n` and `\r` with line feeds.
    private static func withLineEnds(_ octets: [UInt8]) -> [UInt8] {
        let backslash = UInt8(ascii: "\\")
        guard octets.contains(backslash) else { return octets }
        var ended: [UInt8] = []
        var rest = octets[...]
        while let octet = rest.popFirst() {
            guard octet == backslash, let letter = rest.first,
                letter == UInt8(ascii: "n") || letter == UInt8(ascii: "r")
            else {
                ended.append(octet)
                continue
            }
            rest.removeFirst()
            ended.append(0x0A)
        }
        return ended
    }

    /// The certificate or key of a file in DER form, as Windows exports it, converted to PEM; `nil`
    /// if it is not DER.
    private static func text(ofDER octets: [UInt8]) -> String? {
        guard octets.first == sequenceTag else { return nil }
        defer { ERR_clear_error() }
        if let read = readDER(octets, { d2i_X509(nil, &$0, $1) }),
            let certificate = try? OwnedObject.certificate(read)
        {
            return try? written("certificate") { PEM_write_bio_X509($0, certificate.pointer) }
        }
        guard let read = readDER(octets, { d2i_AutoPrivateKey(nil, &$0, $1) }),
            let key = try? OwnedObject.key(read)
        else { return nil }
        return try? PrivateKey(key).pem
    }
}
