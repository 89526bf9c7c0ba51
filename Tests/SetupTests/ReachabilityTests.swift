import Foundation
import Glibc
import TestServers
import Testing

/// What keeps others from reaching a host: Proxmox's firewall, the network, and certificates.
@Suite(.serialized) struct ReachabilityTests {
    private func expectSuccess(of script: String, _ arguments: String...) async throws {
        let outcome = try await Command.longOutcome(
            Programs.python.path,
            [Programs.root.appendingPathComponent("Tests/\(script)").path] + arguments,
            environment: [
                "PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "PIPAM_PROGRAMS": Programs.shipped.path,
            ])
        #expect(outcome.status == 0, "\(outcome)")
    }

    @Test(.enabled(if: geteuid() == 0, "namespaces need root"))
    func theFirewallIsNamedAndThePageFollowsCertificates() async throws {
        try await expectSuccess(of: "SetupTests/firewall_and_page.py", Programs.shipped.path)
    }

    @Test func aHostThatRunsIsNoReasonToRecover() async throws {
        try await expectSuccess(of: "Servers/unreachable_host.py")
    }
}
