import ConfigurationFiles
import Foundation
import Inventory
import Testing

@testable import ClusterMembership

/// What counts as a split, by the files that Proxmox shows on two hosts.
@Suite struct SplitTests {
    /// - Parameter hosts: empty if corosync does not run.
    private static func place(
        _ name: String, among hosts: [String], quorate: Int = 1, hasCorosyncFile: Bool = false
    ) throws -> ProxmoxPlace {
        let root = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString)
        try FileManager.default.createDirectory(at: root, withIntermediateDirectories: false)
        defer { try? FileManager.default.removeItem(at: root) }
        let nodes = hosts.map { #""\#($0)": {"online": 0}"# }.joined(separator: ",")
        let cluster =
            hosts.isEmpty ? "" : #", "cluster": {"quorate": \#(quorate)}, "nodelist": {\#(nodes)}"#
        try Data(#"{"nodename": "\#(name)"\#(cluster)}"#.utf8).write(
            to: root.appending(path: ".members"))
        if hasCorosyncFile { try Data().write(to: root.appending(path: "corosync.conf")) }
        return ProxmoxPlace(name: name, hosts: ProxmoxFileSystem(root: root.path).hostList)
    }

    @Test func theHostThatStandsAloneHasLeft() throws {
        let alone = try Self.place("a", among: [])
        for staying in [
            try Self.place("b", among: ["a", "b"], quorate: 0), try Self.place("b", among: ["b"]),
            try Self.place("b", among: ["a", "b", "c"]),
        ] {
            #expect(alone.isApart(from: staying) == true && staying.isApart(from: alone) == true)
            #expect(alone.hasLeft(staying) && !staying.hasLeft(alone))
        }
    }

    @Test func doubtIsNoSplit() throws {
        let other = try Self.place("b", among: ["a", "b"])
        for doubtful in [
            try Self.place("a", among: ["a"], quorate: 0),
            try Self.place("a", among: [], hasCorosyncFile: true),
            ProxmoxPlace(name: "a", hosts: ProxmoxFileSystem(root: "/nonexistent").hostList),
        ] {
            #expect(doubtful.isApart(from: other) == nil && other.isApart(from: doubtful) == nil)
        }
    }

    @Test func aMemberOutsideProxmoxIsNoSplit() throws {
        let host = try Self.place("a", among: [])
        #expect(host.isApart(from: ProxmoxPlace(name: "dns1", hosts: host.hosts)) == false)
    }
}
