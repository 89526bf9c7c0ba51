import Inventory
import ZoneFiles
import Records
import TestSupport

/// Makes record data of every type that operators may add: valid data with a few random changes.
struct RecordVariants {
    private var random: SeededRandom

    /// Every type with a name that a zone can be given, and one without.
    static let types = (Array(1...264) + [32_768, 32_769, 65_280]).map(RecordType.init(rawValue:))
        .filter { !$0.isForMessages && !$0.isForSigning && $0 != .soa }
        .filter { !"\($0)".hasPrefix("TYPE") || $0.rawValue == 65_280 }

    private static let digest = String(repeating: "ab", count: 32)
    /// Data as in zone files. Each is tried with every type, and serves those that take it.
    private static let texts = [
        "192.0.2.1", "2001:db8::1", "a.test.", "a.test. b.test.", "10 a.test.", "1 2 3 a.test.",
        "10 a.test. b.test.", "10 192.0.2.1", "10 0014:4fff:ff20:ee64", "00-00-5e-00-53-2a",
        "00-00-5e-ef-10-00-00-2a", "0x47.0005", "3110", "1 2", "1 2 3", "0 issue ca.test",
        "1:192.0.2.0/24 !2:2001:db8::/32", "10 0 1 192.0.2.1", "10 1 3 a.test.",
        "10 1 2 192.0.2.1 AQNR", "10 3 2 a.test. AQNR", "52 22 23 N 4 53 32 E -2m",
        "4 2 \(digest)", "1 13 2 \(digest)", "0 3 8 AQNR", "49152 3 8 AQNR", "0 3 253 AWEAAQ==",
        "66 3 A NS CAA", "CDS NOTIFY 53 a.test.", #"1 2 u sip "!^(.*)$!\\1!i" ."#,
        "1 . mandatory=alpn,port alpn=h2 no-default-alpn port=53 ipv4hint=192.0.2.1",
        "1 a.test. ech=AQNR ipv6hint=::1 dohpath=/q{?dns} ohttp",
    ]
    /// Data of the types that have only the generic form.
    private static let digits = [
        "WKS": "c00002010640", "NXT": "01610040", "ATMA": "013132", "A6": "7901016100",
        "HIP": "010200010a0b016100", "DOA": "0000000100000002030161ff", "SINK": "01",
        "SIG": "00010802" + String(repeating: "01", count: 14) + "0161000a0b",
    ]
    private static let patternPieces = """
        a z - - [ [ ] ] ^ $ ( ) ( ) | * + ? { } {1} {2,1} {1,} {256} , \\ \\1 \\0 \\! . [. .] \
        [:alpha:] [:a:] [.a.] [.ab.] [=a=] [a-z] [z-a]
        """
    private static let pathPieces = "{ } }{ dns dns , , ? + . = : :1 :0 :10000 * %4a %4 x _ -"

    init(seed: UInt64) { random = SeededRandom(seed: seed) }

    /// The data that pipam's reader makes of a text; `nil` if it refuses the text.
    static func read(_ text: String, as type: RecordType) -> [UInt8]? {
        // A6 and NXT are read only by their numbers.
        let number = "TYPE\(type.rawValue)"
        return try? ZoneText.record(.root, type: number, data: text, ttlSeconds: 0, origin: .root)
            .data
    }

    /// The valid data of a type, and `count` variants of them.
    mutating func data(of type: RecordType, count: Int) -> [[UInt8]] {
        var valid = Self.texts.compactMap { Self.read($0, as: type) }
        if let data = Self.digits["\(type)"].flatMap(DigitText.octets(hexadecimal:)) {
            valid.append(data)
        }
        if valid.isEmpty { valid = [[1, 2]] }
        var all = valid + (0..<count).map { changed(valid[$0 % valid.count]) }
        if "\(type)" == "NAPTR" { all += (0..<10 * count).map { _ in expression() } }
        if type == .svcb { all += (0..<10 * count).map { _ in path() } }
        return all
    }

    private mutating func changed(_ valid: [UInt8]) -> [UInt8] {
        var data = valid
        for _ in 0..<Int.random(in: 1...2, using: &random) {
            let place = Int.random(in: 0...data.count, using: &random)
            let octets: [UInt8] = [
                0, 0, 1, 2, 3, 4, 0x40, 0xC0, .random(in: 0...255, using: &random),
            ]
            let octet = octets.randomElement(using: &random) ?? 0
            let (head, tail) = (Array(data[..<place]), Array(data[place...]))
            switch Int.random(in: 0..<5, using: &random) {
            case 0: data = head
            case 1: data = head + [octet] + tail
            case 2: data = head + tail.dropFirst()
            default: data = head + [octet] + tail.dropFirst()
            }
        }
        return data
    }

    private mutating func expression() -> [UInt8] {
        let text = "!\(some(of: Self.patternPieces))!x!"
        return [0, 1, 0, 1, 0, 0, UInt8(text.utf8.count)] + Array(text.utf8) + [0]
    }

    private mutating func path() -> [UInt8] {
        let text = Bool.random(using: &random) ? "/{dns" : "/{"
        let octets = Array("\(text)\(some(of: Self.pathPieces))}".utf8)
        return [0, 1, 0, 0, 7, 0, UInt8(octets.count)] + octets
    }

    /// Up to five of the words, joined.
    private mutating func some(of words: String) -> String {
        let pieces = words.split(separator: " ")
        return (0..<Int.random(in: 0...5, using: &random))
            .compactMap { _ in pieces.randomElement(using: &random) }.joined()
    }
}
