import ClusterState
import Control
import Foundation
import OpenSSL
import Testing

@testable import StateStorage

/// Backups as files, open and encrypted.
@Suite struct BackupTests {
    private func file(
        _ content: [UInt8], for key: AgreementKey? = nil
    ) throws -> [UInt8] {
        Array(
            try BackupFile.text(
                content, lines: ["Cluster": "7\nProtection: none"], reader: key?.publicKey,
                holdsKeys: true
            ).utf8)
    }

    private func pem(_ key: AgreementKey) -> [UInt8] {
        let start: [UInt8] = [48, 46, 2, 1, 0, 48, 5, 6, 3, 43, 101, 110, 4, 34, 4, 32]
        let body = Data(start + key.secret).base64EncodedString()
        return Array("-----BEGIN PRIVATE KEY-----\n\(body)\n-----END PRIVATE KEY-----\n".utf8)
    }

    @Test(arguments: [1, 1 << 20, (1 << 20) + 1])
    func whatWasWrittenIsRead(count: Int) throws {
        let content = RandomOctets.make(count)
        let key = try AgreementKey.generate()
        #expect(try BackupFile.body(of: file(content)).content == content)
        let closed = try file(content, for: key)
        #expect(try BackupFile.body(of: pem(key) + closed).content == content)
        #expect(throws: ControlError.self) { try BackupFile.body(of: closed) }
        let other = try AgreementKey.generate()
        #expect(throws: ControlError.self) { try BackupFile.body(of: pem(other) + closed) }
    }

    @Test func whatIsCutOrChangedIsRefused() throws {
        let octets = try file(Array(0..<200))
        for count in 0..<octets.count - 1 {
            #expect(throws: ControlError.self) {
                try BackupFile.body(of: Array(octets[..<count]))
            }
        }
    }

    @Test func whatALaterVersionMadeIsRefusedWithItsName() throws {
        let text = try BackupFile.text(
            [1], lines: ["Made": "today on pve1 by pipam 0.3.1, entry 7 of the log"], reader: nil,
            holdsKeys: false)
        let later = text.replacing("pipam backup 1\n", with: "pipam backup 3\n")
        let error = #expect(throws: ControlError.self) {
            try BackupFile.body(of: Array(later.utf8))
        }
        #expect(error.map { "\($0)" }?.contains("install pipam 0.3.1 on all hosts") == true)
    }

    @Test(arguments: [nil, [], [1, 2, 3]] as [[UInt8]?])
    func settingsStandBeforeTheState(settings: [UInt8]?) throws {
        let octets = try BackupContent.encode(ReplicatedState(), secrets: [], settings: settings)
        let text = try BackupFile.text(
            octets, lines: [:], reader: nil, holdsKeys: false, hasSettings: settings != nil)
        #expect(try BackupFile.content(of: Array(text.utf8)).settings == settings)
        for count in 0..<octets.count {
            #expect(throws: (any Error).self) {
                try BackupContent(decoding: Array(octets[..<count]), hasSettings: settings != nil)
            }
        }
    }

    /// A backup that lacks a whole portion is refused, although the rest is as it was sealed.
    @Test func aPortionLessIsNoticed() throws {
        let key = try AgreementKey.generate()
        let sealed = try BackupCipher.seal(
            [UInt8](repeating: 1, count: 2 << 20), for: key.publicKey)
        let portion = (1 << 20) + AuthenticatedCipher.tagOctets
        #expect(throws: OpenSSLError.self) {
            try BackupCipher.open(Array(sealed.dropLast(portion)), with: key)
        }
    }

    @Test func onlyKeysForBackupsAreAccepted() throws {
        let key = try AgreementKey.generate()
        #expect(BackupKey.publicKey(BackupKey.text(key.publicKey)) == key.publicKey)
        for text in ["", "AAAA", String(BackupKey.text(key.publicKey).dropFirst(4))] {
            #expect(BackupKey.publicKey(text) == nil)
        }
    }
}
