import Foundation
import Testing

@testable import AgentTestSupport
@testable import ConfigurationFiles

/// The agent may not read Proxmox's files, and gets copies of a few.
@Suite struct FileCopiesTests {
    private let lab: EnrolmentLab
    private let proxmox: ProxmoxStandIn
    private var copies: String { "\(lab.path)/copies" }

    init() throws {
        lab = try EnrolmentLab()
        proxmox = try ProxmoxStandIn(in: lab.path)
        try FileManager.default.createDirectory(
            atPath: copies, withIntermediateDirectories: false)
    }

    private func put(_ text: String, at path: String, seconds: Double) throws {
        try Data(text.utf8).write(to: URL(fileURLWithPath: path))
        try FileManager.default.setAttributes(
            [.modificationDate: Date(timeIntervalSince1970: seconds)], ofItemAtPath: path)
    }

    private func check(atSeconds now: Int64) -> String? {
        FileCopies.copy(of: proxmox.settingsFile, in: copies, nowSeconds: now)
    }

    @Test func aCopyCountsWhileItIsAsTheOriginal() throws {
        let copy = "\(copies)/cluster.toml"
        try put("a = 1", at: proxmox.settingsFile, seconds: 1_000)
        #expect(check(atSeconds: 2_000) == nil)
        try put("a = 1", at: copy, seconds: 1_000)
        #expect(check(atSeconds: 2_000) == copy)
        // A changed file is copied within some seconds; later the copy counts as outdated.
        try put("a = 2", at: proxmox.settingsFile, seconds: 2_000)
        #expect(check(atSeconds: 2_003) == copy)
        #expect(check(atSeconds: 2_030) == nil)
    }

    @Test func settingsComeFromTheCopy() throws {
        #expect(
            SharedSettingsFile.checkCopy(of: proxmox.settingsFile, in: copies)
                == .hidden(reason: FileCopies.absence))
        try put("a = 1", at: proxmox.settingsFile, seconds: 1_000)
        try put("a = 1", at: "\(copies)/cluster.toml", seconds: 1_000)
        #expect(
            SharedSettingsFile.checkCopy(of: proxmox.settingsFile, in: copies)
                == .content(Array("a = 1".utf8)))
    }
}
