import HTTPClient
import JSON
import Planning
import Testing

@testable import NetBox

/// VMs follow `ipam.netbox.cluster`, and nothing follows a cluster's new name at NetBox.
@Suite(.serialized) struct ClusterSettingTests {
    private func name(_ cluster: String, in rig: inout Rig) throws {
        var settings = rig.settings
        settings.clusterName = cluster
        rig.provider = try NetBoxProvider(settings)
    }

    private func cluster(of vm: Int, _ rig: Rig) async throws -> String? {
        try await rig.call(.get, .machine, vm)["cluster"]?["name"]?.text
    }

    private func makeCluster(_ name: String, _ rig: Rig) async throws -> Int {
        let type = try await rig.make(NetBoxModel.clusterType.path, "type \(name)")
        return try await rig.make(NetBoxModel.cluster.path, name, ["type": .integer(type)])
    }

    @Test(arguments: [true, false])
    func uneditedVMsMove(exists: Bool) async throws {
        var rig = try await Rig.started()
        let (plain, edited) = (try await rig.addCreated(101), try await rig.addCreated(102))
        let hers = try await makeCluster("hers", rig)
        try await rig.call(.patch, .machine, edited.id, #"{"cluster":\#(hers)}"#)
        if exists { _ = try await makeCluster("new", rig) }
        for target in ["new \(rig.network)", rig.settings.clusterName] {
            try name(target, in: &rig)
            #expect(
                try await rig.plan().notes == [
                    "VMs that move into the cluster \(target): web1 (1), web101 (101)",
                    "left as people set them: cluster of web102 (102)",
                ])
            try await rig.run(only: [1])
            try await rig.run(only: [101])
            #expect(try await rig.isInStep())
            #expect(try await cluster(of: plain.id, rig) == target)
            #expect(try await cluster(of: edited.id, rig) == "hers \(rig.network)")
            #expect(try await rig.rows(.cluster).map { $0["name"]?.text } == [target])
        }
        rig.guests[rig.id(101)] = nil
        try await rig.run()
        #expect(try await !rig.exists(.machine, plain.id))
    }

    @Test func aVMWhoseNameIsTakenStaysAndIsKeptUpToDate() async throws {
        var rig = try await Rig.started()
        let new = try await makeCluster("new", rig)
        _ = try await rig.make(
            NetBoxModel.machine.path, ["name": "web1", "cluster": .integer(new)])
        try name("new \(rig.network)", in: &rig)
        try await rig.run()
        #expect(try await rig.plan().notes.first?.hasPrefix("not moved") == true)
        rig.change(1) { guest, _ in guest.virtualCPUs = 9 }
        try await rig.run(only: [1])
        #expect(try await rig.isInStep())
        _ = try await rig.row(.machine, "web1")
    }

    @Test(arguments: [true, false])
    func aRenamedClusterStaysOurs(hasOlderMark: Bool) async throws {
        var rig = try await Rig.started()
        let own = try await rig.number(.cluster, rig.settings.clusterName)
        if hasOlderMark {
            try await rig.call(.patch, .cluster, own, #"{"custom_fields":{"pipam_written":null}}"#)
        }
        for new in ["second \(rig.network)", "third \(rig.network)"] {
            try await rig.call(.patch, .cluster, own, #"{"name":"\#(new)"}"#)
            #expect(try await rig.isInStep())
            // Once the names agree, the mark records the setting.
            let isUnsure = hasOlderMark && new.hasPrefix("second")
            #expect(try await rig.plan().notes.count == (isUnsure ? 1 : 0))
            try name(new, in: &rig)
            #expect(try await rig.run().allSatisfy { $0.guest == nil })
        }
    }
}
