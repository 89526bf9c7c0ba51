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

    @Test func textIsTextHoweverItWasSaved() throws {
        let text = "a TXT \"é\"\r\n"
        let units = Array(text.utf16)
        let little = units.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] }
        let big = units.flatMap { [UInt8($0 >> 8), UInt8($0 & 255)] }
        for file in [
            Array(text.utf8), [0xEF, 0xBB, 0xBF] + Array(text.utf8), [0xFF, 0xFE] + little,
            [0xFE, 0xFF] + big, little, big,
        ] {
            #expect(try PlainText.octets(of: file) == Array(text.utf8))
        }
        for file in [[], [0xFF, 0xFE], [0xFE, 0xFF, 0], [0x61], [0xE9, 0x0A]] as [[UInt8]] {
            #expect(try PlainText.octets(of: file).count <= file.count)
        }
        #expect(throws: ControlError.self) {
            try PlainText.octets(of: [0, 0, 0, 2, 0, 0, 0, 1, 0x68, 0, 0, 0])
        }
    }
}
