import Foundation
import Testing

@testable import Control

/// Zone files on the operator's machine.
@Suite struct ZoneFileReaderTests {
    private let directory: TemporaryDirectory

    init() throws {
        directory = try TemporaryDirectory()
        let below = directory.url.appendingPathComponent("zones/parts")
        try FileManager.default.createDirectory(at: below, withIntermediateDirectories: true)
    }

    private func write(_ text: String, _ name: String) throws {
        try Data(text.utf8).write(to: directory.url.appendingPathComponent(name))
    }

    private func read(_ name: String) throws(ControlError) -> String {
        String(decoding: try ZoneFileReader.read(directory.path(name)), as: UTF8.self)
    }

    @Test func otherFilesComeInTheirPlace() throws {
        try write("a A 192.0.2.1\r\n$include parts/b.inc sub ; x\r\nc A 192.0.2.3", "zones/main")
        try write("$INCLUDE \"parts/c.inc\"\nb A 192.0.2.2", "zones/parts/b.inc")
        try write("d A 192.0.2.4\n", "zones/parts/c.inc")
        #expect(
            try read("zones/main") == """
                a A 192.0.2.1\r
                $FILE parts/b.inc sub
                $FILE "parts/c.inc"
                d A 192.0.2.4

                $ENDFILE
                b A 192.0.2.2
                $ENDFILE
                c A 192.0.2.3
                """)
    }

    @Test func aQuotedNameMayHaveSpacesAndSemicolons() throws {
        try write("$INCLUDE \"my  hosts;2\" sub ; x\n", "zones/main")
        try write("a A 192.0.2.1", "zones/my  hosts;2")
        #expect(try read("zones/main") == "$FILE \"my  hosts;2\" sub\na A 192.0.2.1\n$ENDFILE\n")
    }

    /// BIND starts from the folder of its configuration, which is one above.
    @Test func aFileIsFoundFromTheFolderAbove() throws {
        try write("$INCLUDE zones/parts/a.inc\n$INCLUDE b.inc", "zones/main")
        try write("$INCLUDE c.inc", "zones/parts/a.inc")
        for name in ["zones/b.inc", "zones/parts/c.inc"] { try write("a A 192.0.2.1", name) }
        #expect(try read("zones/main").split(separator: "\n").count { $0.hasPrefix("a A") } == 2)
    }

    /// Which one BIND reads depends on its configuration.
    @Test func aNameThatFitsTwoFilesIsRefused() throws {
        try write("$INCLUDE parts/a.inc", "zones/main")
        try write("\n$INCLUDE b.inc", "zones/parts/a.inc")
        for name in ["zones/b.inc", "zones/parts/b.inc"] { try write("a A 192.0.2.1", name) }
        let problem = #expect(throws: ControlError.self) { try read("zones/main") }?.problem ?? ""
        #expect(["a.inc, line 2", "zones/b.inc", "zones/parts/b.inc"].allSatisfy(problem.contains))
        try write("$INCLUDE \(directory.path("zones/b.inc"))", "zones/parts/a.inc")
        #expect(try read("zones/main").contains("a A 192.0.2.1"))
    }

    /// Whatever a zone file names, only files beside it are read and sent to the agent.
    @Test func nothingElseIsRead() throws {
        try write("secret", "outside")
        try FileManager.default.createSymbolicLink(
            atPath: directory.path("zones/link"), withDestinationPath: directory.path("outside"))
        for name in [
            "/etc/hostname", "../outside", "parts/../../outside", "link", "parts", "missing",
            directory.path("outside"), "",
        ] {
            try write("$INCLUDE \(name)\n", "zones/main")
            if name.isEmpty {
                // The agent says what is wrong with such a line.
                #expect(try read("zones/main") == "$INCLUDE \n")
                continue
            }
            #expect(throws: ControlError.self, "\(name)") { try read("zones/main") }
        }
        try write("$INCLUDE \(directory.path("zones/parts/in"))\n", "zones/main")
        try write("a A 192.0.2.1", "zones/parts/in")
        #expect(try read("zones/main").contains("a A 192.0.2.1"))
    }

    @Test func filesThatIncludeThemselvesEnd() throws {
        try write("$INCLUDE main\n", "zones/main")
        #expect(throws: ControlError.self) { try read("zones/main") }
        try write("$INCLUDE many\n$INCLUDE many\n$INCLUDE many\n", "zones/main")
        try write("$INCLUDE more\n$INCLUDE more\n$INCLUDE more\n$INCLUDE more\n", "zones/many")
        try write(String(repeating: "$INCLUDE last\n", count: 100), "zones/more")
        try write("", "zones/last")
        #expect(throws: ControlError.self) { try read("zones/main") }
    }

    @Test(arguments: [
        ("db.example.org", "example.org"), ("/a/b/example.org.zone", "example.org"),
        ("example.org", "example.org"), ("Example.org.TXT", "Example.org.TXT"),
        ("example.org.dns", "example.org"), ("2.0.192.in-addr.arpa.db", "2.0.192.in-addr.arpa"),
        ("db.local", nil), ("zone", nil), ("my zone.txt", nil), ("-", nil), ("a..b", nil),
    ])
    func theNameOfAFileMayGiveItsZone(path: String, zone: String?) {
        #expect(ZoneFileReader.zoneName(ofFile: path) == zone)
    }

    @Test func aHintIsAComment() throws {
        try write("a A 192.0.2.1", "zones/db.example.org")
        #expect(
            try read("zones/db.example.org") == "a A 192.0.2.1\n; Zone file for example.org\n")
        try write("", "zones/db.example.org")
        #expect(try read("zones/db.example.org").isEmpty)
    }

    // MARK: Encodings

    private static let text = "a TXT \"Łódź Сервер 5 €\"\r\n"
    private static let little = text.utf16.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] }
    private static let big = text.utf16.flatMap { [UInt8($0 >> 8), UInt8($0 & 255)] }

    /// What the agent gets of a file that another one includes.
    private func included(_ octets: [UInt8]) throws -> [UInt8] {
        try write("$INCLUDE part\n", "zones/main")
        try Data(octets).write(to: directory.url.appendingPathComponent("zones/part"))
        let whole = try ZoneFileReader.read(directory.path("zones/main"))
        return whole.dropFirst("$FILE part\n".count).dropLast("\n$ENDFILE\n".count)
    }

    @Test(arguments: [
        Array(text.utf8), [0xEF, 0xBB, 0xBF] + text.utf8, [0xFF, 0xFE] + little,
        [0xFE, 0xFF] + big,
    ])
    func aByteOrderMarkNamesTheEncoding(file: [UInt8]) throws {
        #expect(try included(file) == Array(Self.text.utf8))
        #expect(try read("zones/part") == Self.text)
    }

    @Test func aPipeIsDecodedLikeAFile() throws {
        let pipe = Pipe()
        try pipe.fileHandleForWriting.write(contentsOf: [0xFF, 0xFE] + Self.little)
        try pipe.fileHandleForWriting.close()
        let path = "/dev/fd/\(pipe.fileHandleForReading.fileDescriptor)"
        #expect(try ZoneFileReader.read(path) == Array(Self.text.utf8))
        try pipe.fileHandleForReading.close()
    }

    @Test(arguments: [[], [0x61], [0xE9, 0x0A]] as [[UInt8]])
    func aFileWithoutAMarkStaysAsItIs(file: [UInt8]) throws {
        #expect(try included(file) == file)
    }

    @Test(arguments: [little, big, [0xFE, 0xFF, 0], [0xEF, 0xBB, 0xBF, 0xE9]])
    func anIncludedFileThatIsNoTextIsNamed(file: [UInt8]) throws {
        let error = #expect(throws: ControlError.self) { try included(file) }
        #expect(error?.problem.contains("zones/part, line 1: ") == true)
    }

    @Test func theRawFormatIsNamed() {
        let error = #expect(throws: ControlError.self) {
            try PlainText.requireImportable([0, 0, 0, 2, 0, 0, 0, 1, 0x68, 0, 0, 0])
        }
        #expect(error?.problem.contains("raw format") == true)
    }
}
