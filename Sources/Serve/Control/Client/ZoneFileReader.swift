import CSystemCalls
import Glibc
import GuardedFiles
import Inventory
import TerminalText

/// Reads a zone file together with the files that it includes. The client does this, since the
/// agent never opens a file that a text names.
///
/// A line `$INCLUDE name [origin]` is replaced by `$FILE name [origin]`, the other file, and
/// `$ENDFILE`, so that the agent can tell the files' lines apart. Only files in the folder of the
/// first one and below are read, and no symbolic link leads out of it.
package struct ZoneFileReader {
    /// The real path of the first file's folder; `nil` for standard input.
    private let folder: String?
    /// Replaces the error for too much text, which speaks of zones.
    private let ifTooLarge: ControlError?
    private var octetsLeft = ZoneImportRequest.maximumOctets
    private var filesLeft = Self.fileLimit

    /// The beginning of the comment that names the zone.
    package static let zoneComment = "; Zone file for "
    private static let fileLimit = 1_000
    private static let depthLimit = 10
    private static let directive = "$INCLUDE"
    /// A workbook begins so, and is sent as it is.
    private static let archiveMark = Array("PK\u{3}\u{4}".utf8)

    /// Reads the zone file at `path` with its includes; "-" is standard input, which cannot include
    /// files and is not decoded. The result ends with a comment that names the zone if the file's
    /// name does.
    package static func read(_ path: String, ifTooLarge: ControlError? = nil) throws(ControlError)
        -> [UInt8]
    {
        var reader = ZoneFileReader(
            folder: path == "-" ? nil : folder(of: path), ifTooLarge: ifTooLarge)
        let text = try reader.text(of: path, depth: 0)
        // An empty text stays empty, so that the agent refuses it.
        guard !text.isEmpty, !text.starts(with: archiveMark), let zone = zoneName(ofFile: path)
        else { return text }
        return text + Array("\n\(zoneComment)\(zone)\n".utf8)
    }

    private mutating func text(of path: String, depth: Int) throws(ControlError) -> [UInt8] {
        var octets = try content(of: path)
        if path != "-" { octets = TextFile.utf8(octets) }
        // The agent checks the first file, which may be a list or a workbook.
        if depth > 0, !PlainText.isOctets(zone: octets) {
            try PlainText.require(octets, file: path)
        }
        guard folder != nil, !octets.starts(with: Self.archiveMark),
            octets.contains(UInt8(ascii: "$"))
        else { return octets }
        var text: [UInt8] = []
        var rest = octets[...]
        var number = 0
        while !rest.isEmpty {
            let end = Self.lineEnd(rest)
            number += 1
            if let words = Self.inclusion(rest[..<end]) {
                guard depth < Self.depthLimit else {
                    throw .invalid(
                        "\(path), line \(number): files include each other more than "
                            + "\(Self.depthLimit) deep", remedy: "put their records into one file")
                }
                let file = try included(words, in: path, line: number)
                text += "$FILE \(words.joined(separator: " "))\n".utf8
                text += try self.text(of: file, depth: depth + 1)
                text += "\n$ENDFILE\n".utf8
            } else {
                text += rest[..<end]
            }
            rest = rest[end...]
        }
        return text
    }

    // MARK: Lines

    /// The offset after the first line, which may end as on Unix, Windows or an old Mac.
    private static func lineEnd(_ text: ArraySlice<UInt8>) -> Int {
        guard let end = text.firstIndex(where: { $0 == 0x0A || $0 == 0x0D }) else {
            return text.endIndex
        }
        let isPair = text[end] == 0x0D && end + 1 < text.endIndex && text[end + 1] == 0x0A
        return end + (isPair ? 2 : 1)
    }

    /// The words after $INCLUDE, with any quotes; `nil` if the line is another one.
    private static func inclusion(_ line: ArraySlice<UInt8>) -> [String]? {
        let head = String(decoding: line.prefix(directive.utf8.count), as: UTF8.self)
        guard head.uppercased() == directive else { return nil }
        var words = [""]
        var isQuoted = false
        for character in String(decoding: line.dropFirst(directive.utf8.count), as: UTF8.self) {
            if character.isNewline || (character == ";" && !isQuoted) { break }
            if character == "\"" { isQuoted.toggle() }
            if character.isWhitespace, !isQuoted {
                words.append("")
            } else {
                words[words.count - 1].append(character)
            }
        }
        words.removeAll(where: \.isEmpty)
        return words.isEmpty ? nil : words
    }

    // MARK: Files

    /// The real path of a file that another one includes. Name servers resolve such names from a
    /// folder of their own, mostly a parent of the file's, so parent folders are tried too, and the
    /// name must fit only one file. That must be in the first file's folder or below.
    private func included(
        _ words: [String], in path: String, line: Int
    ) throws(ControlError) -> String {
        let name = words[0].filter { $0 != "\"" }
        let folder = folder ?? "/"
        let starts = sequence(first: Self.folder(of: path) ?? folder) {
            $0 == "/" ? nil : Self.folder(of: $0)
        }
        let paths = name.hasPrefix("/") ? [name] : starts.map { "\($0)/\(name)" }
        let files = Set(paths.compactMap(Self.realPath)).sorted().filter {
            Self.isFile($0) && $0.hasPrefix(folder == "/" ? "/" : folder + "/")
        }
        let place = "\(path), line \(line): $INCLUDE \(name)"
        guard let file = files.first else {
            throw .invalid(
                "\(place): there is no such file in \(folder) or below",
                remedy: "copy it there, or put its records into \(path)")
        }
        guard files.count == 1 else {
            throw .invalid(
                "\(place) may mean \(files.joined(separator: " or "))",
                remedy: "write the whole path of the one that your name server reads")
        }
        return file
    }

    private static func isFile(_ path: String) -> Bool {
        var status = pipam_file_status()
        return pipam_status_of_path(path, &status) == 0 && status.kind == pipam_file_regular
    }

    private static func realPath(_ path: String) -> String? {
        guard let real = realpath(path, nil) else { return nil }
        defer { free(real) }
        return String(cString: real)
    }

    private static func folder(of path: String) -> String? {
        let end = path.lastIndex(of: "/")
        return realPath(end.map { $0 == path.startIndex ? "/" : String(path[..<$0]) } ?? ".")
    }

    private mutating func content(of path: String) throws(ControlError) -> [UInt8] {
        let file = path == "-" ? STDIN_FILENO : open(path, O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { throw Self.failure(path, errno) }
        defer { if file != STDIN_FILENO { close(file) } }
        guard let text = OpenFile.read(file, limit: octetsLeft) else {
            throw Self.failure(path, errno)
        }
        filesLeft -= 1
        octetsLeft -= text.count
        guard text.isEmpty || (octetsLeft >= 0 && filesLeft >= 0) else {
            if let ifTooLarge { throw ifTooLarge }
            throw .tooLarge(
                """
                \(path) and what it includes are more than \(Self.fileLimit) files or \
                \(ZoneImportRequest.maximumOctets) bytes
                """,
                remedy: "split the zone into several zones")
        }
        return text
    }

    private static func failure(_ path: String, _ code: Int32) -> ControlError {
        .invalid(
            "reading \(path): \(String(cString: strerror(code)))",
            remedy: "check that it can be read"
        )
    }
}

extension ZoneFileReader {
    /// "example.org" for db.example.org, example.org.zone and the like; `nil` if the name has no
    /// zone.
    static func zoneName(ofFile path: String) -> String? {
        var name = path.split(separator: "/").last.map(String.init) ?? ""
        for start in ["db.", "zone.", "named."] where name.hasPrefix(start) {
            name.removeFirst(start.count)
        }
        for end in [
            ".zone", ".db", ".dns", ".txt", ".hosts", ".zonefile", ".json", ".yaml", ".yml", ".csv",
            ".tsv", ".conf", ".toml", ".list", ".md",
        ]
        where name.hasSuffix(end) {
            name.removeLast(end.count)
        }
        let labels = name.split(separator: ".", omittingEmptySubsequences: false)
        let isName = labels.allSatisfy { label in
            !label.isEmpty
                && label.utf8.allSatisfy { $0.isLetterOrDigit || $0 == UInt8(ascii: "-") }
        }
        return labels.count > 1 && isName ? name : nil
    }
}
