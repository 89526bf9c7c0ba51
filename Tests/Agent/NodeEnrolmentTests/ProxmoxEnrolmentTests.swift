import ConfigurationFiles
import Foundation
import GuardedFiles
import NodeEnrolment
import Testing

@testable import AgentTestSupport

/// `pipam enroll` on a Proxmox host, whose file system comes and goes.
@Suite struct ProxmoxEnrolmentTests {
    private let lab: EnrolmentLab
    private let proxmox: ProxmoxStandIn

    init() throws {
        lab = try EnrolmentLab()
        proxmox = try ProxmoxStandIn(in: lab.path)
    }

    @discardableResult
    private func enroll(
        _ adjust: (inout Configuration.Cluster) -> Void = { _ in }
    ) async throws -> EnrolmentReport {
        var configuration = Configuration()
        configuration.dataDirectory = lab.data("data")
        configuration.cluster.node = "pve1"
        configuration.cluster.advertise = ["pve1.example.com"]
        adjust(&configuration.cluster)
        return try await Enrolment.run(
            configuration, Enrolment.Options(), nowSeconds: lab.now, proxmoxRoot: proxmox.root)
    }

    @Test func anEnrolledHostStartsWhileProxmoxsFileSystemIsAway() async throws {
        let before = try await enroll()
        for goAway in [ProxmoxStandIn.unmount, ProxmoxStandIn.die] {
            try goAway(proxmox)()
            let report = try await enroll()
            #expect(report.identity == before.identity && report.view == before.view)
            #expect(report.warnings.contains { $0.contains("trying again later") })
            try proxmox.mount()
        }
        #expect(try await enroll().warnings.isEmpty)
    }

    @Test func aNewHostWaitsForProxmoxsFileSystem() async throws {
        try proxmox.unmount()
        await #expect { try await enroll() } throws: {
            ($0 as? OperationError)?.isTransient == true
        }
        try proxmox.mount()
        #expect(try await enroll().isBootstrapNode)
    }

    @Test func aFreshHostLacksProxmoxsPrivateFolder() async throws {
        try proxmox.remove("priv")
        #expect(try await enroll().isBootstrapNode)
        try proxmox.remove("priv")
        try proxmox.remove(".members")
        await #expect(throws: OperationError.self) {
            try lab.wipe("data")
            return try await enroll()
        }
        #expect(!FileManager.default.fileExists(atPath: "\(proxmox.root)/priv"))
    }

    /// The package was purged, which leaves its files in Proxmox's file system.
    @Test func aHostThatIsAloneAndWasInstalledAnewFoundsItsLogAnew() async throws {
        let first = try await enroll()
        try lab.wipe("data")
        let second = try await enroll()
        #expect(second.identity?.node != first.identity?.node)
        #expect(second.isBootstrapNode)
        // The cluster's records at providers carry its id.
        #expect(second.view?.cluster == first.view?.cluster)
        #expect(second.view?.nodes.map(\.name) == ["pve1"])
        #expect(try await enroll().actions.isEmpty)
    }

    @Test func aHostBesideOthersFoundsNothingAnew() async throws {
        try await enroll()
        lab.place = ClusterDirectory(path: "\(proxmox.root)/priv/pipam", proxmoxRoot: proxmox.root)
        try await lab.enroll("pve2")
        try lab.wipe("data")
        #expect(!(try await enroll().isBootstrapNode))
    }
}
