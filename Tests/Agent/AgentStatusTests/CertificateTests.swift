import Foundation
import Inventory
import Nameserver
import OpenSSL
import Problems
import TestServers
import Testing

@testable import AgentStatus
@testable import AgentTestSupport

/// The certificate for DNS over TLS when its files change.
@Suite struct CertificateReloaderTests {
    private static let day: Int64 = 86_400

    /// A directory with the files of the certificate and its key.
    private final class Place {
        private let directory: TemporaryDirectory
        let files: ServerCertificateFiles

        init() throws {
            directory = try TemporaryDirectory()
            files = ServerCertificateFiles(
                certificate: "\(directory.path)/pem", key: "\(directory.path)/key")
        }

        func install(_ made: MadeCertificate, mode: Int = 0o600) throws {
            let texts = try made.texts
            try write(Array(texts.certificate.utf8), to: "pem")
            try write(Array(texts.key.utf8), to: "key", mode: mode)
        }

        func write(_ octets: [UInt8], to name: String, mode: Int = 0o644) throws {
            try directory.write(octets, to: name, mode: mode)
        }

        func remove(_ name: String) throws { try directory.remove(name) }
    }

    private var now: Int64 { Int64(Date().timeIntervalSince1970) }

    private func reason(_ action: CertificateReloader.Action) -> String {
        if case .refused(let reason) = action { "\(reason)" } else { "\(action)" }
    }

    @Test func theFirstCheckDecidesAtOnceAndLaterOnesTwice() throws {
        let place = try Place()
        let first = try MadeCertificate()
        try place.install(first)
        let served = ServedIdentity()
        var reloader = CertificateReloader(place.files, served: served)
        guard case .taken(let dates) = reloader.check(atSeconds: now) else {
            Issue.record("not taken")
            return
        }
        #expect(dates.notAfterSeconds - dates.notBeforeSeconds == 90 * Self.day)
        #expect(reloader.check(atSeconds: now) == .nothing)
        let second = try MadeCertificate(kind: .rsa2048)
        // Nothing is decided while one file is new, nor when both are first seen.
        try place.write(Array(try second.texts.certificate.utf8), to: "pem")
        #expect(reloader.check(atSeconds: now) == .nothing)
        try place.install(second)
        #expect(reloader.check(atSeconds: now) == .nothing)
        let former = served.current
        guard case .taken = reloader.check(atSeconds: now) else {
            Issue.record("not taken")
            return
        }
        #expect(served.current != former && served.current != nil)
        #expect(reloader.check(atSeconds: now) == .nothing)
    }

    private static let ways: [(name: String, save: @Sendable (String) -> [UInt8])] = [
        ("a byte order mark", { [0xEF, 0xBB, 0xBF] + $0.utf8 }),
        ("Windows", { Array($0.replacing("\n", with: "\r\n").utf8) }),
        ("an old Mac", { Array($0.replacing("\n", with: "\r").utf8) }),
        (
            "PowerShell",
            { text in
                let windows = "\u{FEFF}" + text.replacing("\n", with: "\r\n")
                return windows.utf16.flatMap { [UInt8(truncatingIfNeeded: $0), UInt8($0 >> 8)] }
            }
        ),
        ("a mail", { Array("Grüße, hier ist er: ---\n\n\($0)\n-- \nIT\n".utf8) }),
        ("a YAML file", { Array("pem: |\n    \($0.replacing("\n", with: "\n    "))".utf8) }),
        ("one line", { Array($0.replacing("\n", with: "").utf8) }),
        ("a variable", { Array($0.replacing("\n", with: " ").utf8) }),
        ("JSON", { Array("{\"pem\": \"\($0.replacing("\n", with: "\\n"))\"}".utf8) }),
        ("openssl pkcs12", { Array("Bag Attributes\n    localKeyID: 01\n\($0)".utf8) }),
    ]

    /// PowerShell's `>>` appends UTF-16 to any file.
    @Test(arguments: [false, true]) func utf16WithoutAMarkIsRefused(isAppended: Bool) throws {
        let place = try Place()
        let made = try MadeCertificate()
        try place.install(made)
        let text = Array(try made.texts.certificate.utf8)
        try place.write((isAppended ? text : []) + text.flatMap { [$0, 0] }, to: "pem")
        let failure = #expect(throws: ServerCertificateFiles.Failure.self) {
            try place.files.load()
        }
        #expect(failure?.reason.contains("UTF-16") == true)
        let trust = PeerTrust(caFile: place.files.certificate, includesSystemRoots: false)
        #expect(throws: OpenSSLError.self) { try PeerVerifier(trust) }
    }

    /// Holds for the files of the certificate, the key and the authorities.
    @Test(arguments: ways.indices) func filesAreAcceptedAsPeopleSaveThem(_ way: Int) throws {
        let (name, save) = Self.ways[way]
        let place = try Place()
        let made = try MadeCertificate()
        try place.install(made)
        let expected = try place.files.load()
        let texts = try made.texts
        try place.write(save(texts.certificate), to: "pem")
        try place.write(save(texts.key), to: "key", mode: 0o600)
        #expect(try place.files.load() == expected, "\(name)")
        let trust = PeerTrust(caFile: place.files.certificate, includesSystemRoots: false)
        #expect(throws: Never.self, "\(name)") { try PeerVerifier(trust) }
    }

    /// Converts a file with a command of `openssl`.
    private func convert(_ command: String) throws -> [UInt8] {
        let directory = try TemporaryDirectory()
        let file = "\(directory.path)/converted"
        let words = command.split(separator: " ").map(String.init)
        _ = try Command.run("openssl", words + ["-out", file])
        return Array(try Data(contentsOf: URL(fileURLWithPath: file)))
    }

    /// Windows exports certificates in this form.
    @Test(arguments: MadeCertificate.Kind.allCases.filter { $0 != .rsa1024 })
    func filesInDERFormAreAccepted(_ kind: MadeCertificate.Kind) throws {
        let place = try Place()
        let made = try MadeCertificate(kind: kind)
        try place.install(made)
        let expected = try place.files.load()
        try place.write(try convert("x509 -in \(made.certificate) -outform der"), to: "pem")
        let key = try convert("pkey -in \(made.key) -outform der")
        try place.write(key, to: "key", mode: 0o600)
        #expect(try place.files.load() == expected)
        let trust = PeerTrust(caFile: place.files.certificate, includesSystemRoots: false)
        #expect(throws: Never.self) { try PeerVerifier(trust) }
    }

    /// Authorities and other certificates may come before the server's own.
    @Test func certificatesAreAcceptedInAnyOrder() throws {
        let ca = try CertificateAuthority.create(
            name: "root", validDays: 90, nowSeconds: now)
        let own = try MadeCertificate()
        let other = try MadeCertificate()
        let place = try Place()
        try place.install(own)
        let chain = [try ca.certificate.pem, try other.texts.certificate]
        try place.write(
            Array((chain + [try own.texts.certificate]).joined().utf8), to: "pem")
        let identity = try place.files.load()
        #expect(identity.leaf == (try Certificate(pem: own.texts.certificate)))
        #expect(identity.chain.count == 3 && identity.chain.first == identity.leaf)
    }

    /// The message says what to do with the kind of file that was found.
    @Test func anotherKindOfFileIsCalledByItsName() throws {
        let place = try Place()
        let made = try MadeCertificate()
        let texts = try made.texts
        let locked = "pkey -in \(made.key) -aes128 -passout pass:secret"
        let bundle =
            "pkcs12 -export -passout pass: -inkey \(made.key) -in \(made.certificate)"
        let cases: [(certificate: [UInt8], key: [UInt8], remedy: String)] = [
            (Array(texts.key.utf8), Array(texts.key.utf8), "it is a private key"),
            (Array(texts.certificate.utf8), Array(texts.certificate.utf8), "it is a certificate"),
            (Array(texts.certificate.utf8), try convert(locked), "openssl pkey -in"),
            (try convert(bundle), Array(texts.key.utf8), "openssl pkcs12 -in"),
            (
                try convert("crl2pkcs7 -nocrl -certfile \(made.certificate)"),
                Array(texts.key.utf8), "openssl pkcs7 -in"
            ),
        ]
        for (certificate, key, remedy) in cases {
            try place.write(certificate, to: "pem")
            try place.write(key, to: "key", mode: 0o600)
            do {
                _ = try place.files.load()
                Issue.record("taken: \(remedy)")
            } catch {
                #expect("\(error)".contains(remedy), "\(error)")
            }
        }
    }

    @Test func whatIsBrokenLeavesTheOneBefore() throws {
        let place = try Place()
        try place.install(try MadeCertificate())
        let served = ServedIdentity()
        var reloader = CertificateReloader(place.files, served: served)
        _ = reloader.check(atSeconds: now)
        let former = served.current
        let other = try MadeCertificate()
        let steps: [(String, () throws -> Void)] = [
            ("accessible to other", { try place.install(other, mode: 0o644) }),
            (
                "holds no certificate",
                {
                    try place.install(other)
                    try place.write([1, 2, 3], to: "pem")
                }
            ),
            (
                "holds no key without a passphrase",
                {
                    try place.install(other)
                    try place.write(Array("x".utf8), to: "key", mode: 0o600)
                }
            ),
            (
                "do not match",
                {
                    try place.install(other)
                    let key = try MadeCertificate().texts.key
                    try place.write(Array(key.utf8), to: "key", mode: 0o600)
                }
            ),
            ("ee key too small", { try place.install(try MadeCertificate(kind: .rsa1024)) }),
            ("No such file", { try place.remove("key") }),
            (
                "longer than",
                {
                    try place.install(other)
                    let long = [UInt8](repeating: 10, count: 70_000)
                    try place.write(long, to: "pem")
                }
            ),
        ]
        for (expected, step) in steps {
            try step()
            #expect(reloader.check(atSeconds: now) == .nothing)
            let found = reason(reloader.check(atSeconds: now))
            #expect(found.contains(expected), "\(found)")
            #expect(found.contains("; ") && served.current == former)
        }
        try place.install(other)
        _ = reloader.check(atSeconds: now)
        _ = reloader.check(atSeconds: now)
        #expect(served.current != former)
    }

    @Test func oneThatEndedTakesNotThePlaceOfOneThatHolds() throws {
        let place = try Place()
        try place.install(try MadeCertificate(days: 90))
        let served = ServedIdentity()
        var reloader = CertificateReloader(place.files, served: served)
        let soon = now + 10 * Self.day
        _ = reloader.check(atSeconds: soon)
        let former = served.current
        try place.install(try MadeCertificate(days: 5))
        _ = reloader.check(atSeconds: soon)
        #expect(reason(reloader.check(atSeconds: soon)).contains("expired on"))
        #expect(served.current == former)
        // An expired certificate is served if there is no other: some clients ignore its dates.
        let other = ServedIdentity()
        var late = CertificateReloader(place.files, served: other)
        _ = late.check(atSeconds: soon)
        #expect(other.current != nil)
    }
}

/// Certificates that are not valid yet.
extension CertificateReloaderTests {
    /// The clock was behind and is set; the files do not change.
    @Test func oneThatBeginsLaterIsAcceptedThen() throws {
        let place = try Place()
        let install = { (start: Int64) in
            let made = try CertificateAuthority.create(
                name: "ns", validDays: 90, nowSeconds: start)
            try place.write(Array(try made.certificate.pem.utf8), to: "pem")
            try place.write(Array(made.keyPEM.utf8), to: "key", mode: 0o600)
        }
        try install(now)
        let served = ServedIdentity()
        var reloader = CertificateReloader(place.files, served: served)
        _ = reloader.check(atSeconds: now)
        let former = served.current
        try install(now + 10 * Self.day)
        _ = reloader.check(atSeconds: now)
        #expect(reason(reloader.check(atSeconds: now)).contains("is not valid before"))
        #expect(reloader.check(atSeconds: now) == .nothing)
        #expect(served.current == former)
        guard case .taken = reloader.check(atSeconds: now + 11 * Self.day) else {
            Issue.record("not taken")
            return
        }
        #expect(served.current != former)
    }
}

/// When a warning tells of a certificate's end.
@Suite struct CertificateDatesTests {
    private static let day: Int64 = 86_400

    @Test(
        arguments: [
            // Days of validity, days left, warning.
            (365, 22, nil), (365, 20, "in 20 days"), (365, 1, "in 1 day"), (90, 19, nil),
            (90, 17, "in 17 days"), (6, 2, nil), (6, 1, "in 1 day"), (90, -1, "expired on"),
            (90, 91, "is not valid before"),
        ] as [(Int64, Int64, String?)])
    func theEndIsReportedInTime(days: Int64, left: Int64, text: String?) {
        let end: Int64 = 1_800_000_000
        let dates = CertificateDates(
            notBeforeSeconds: end - days * Self.day, notAfterSeconds: end)
        let problem = dates.problem(of: "it", atSeconds: end - left * Self.day)?.description
        #expect(problem?.contains(text ?? "!") ?? (text == nil), "\(problem ?? "")")
        if let problem { #expect(problem.contains("; ") && problem.contains("UTC")) }
    }

    @Test func datesAreReadable() {
        #expect(UTCText.minute(1_800_000_000) == "2027-01-15 08:00 UTC")
    }
}
