import Foundation
import TestServers
import Testing

/// Those who ask for addresses: the page in a browser, programs that create guests, and Foreman.
@Suite(.serialized) struct PageTests {
    private func expectSuccess(of script: String, _ arguments: String...) async throws {
        let outcome = try await Command.longOutcome(
            Programs.python.path,
            [Programs.root.appendingPathComponent("Tests/Servers/\(script)").path] + arguments,
            environment: [
                "PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "PIPAM_PROGRAMS": Programs.shipped.path,
            ])
        #expect(outcome.status == 0, "\(outcome)")
    }

    @Test func chromiumShowsAndChanges() async throws {
        try await expectSuccess(of: "page_browser.py")
    }

    @Test func everydayJobsNeedNoTerminal() async throws {
        try await expectSuccess(of: "page_jobs.py")
    }

    @Test func aScanFindsADeviceToName() async throws {
        try await expectSuccess(of: "page_scan.py")
    }

    @Test func theModulesAgreeWithTheAPI() async throws {
        try await expectSuccess(of: "page_modules.py")
    }

    @Test func barredUsersAreRefusedAndEachUserHasAShare() async throws {
        try await expectSuccess(of: "page_access.py")
    }

    @Test func ansiblePrometheusAndTheShellRunTheirExamples() async throws {
        try await expectSuccess(of: "page_examples.py")
    }

    @Test func listsAreFilteredSearchedAndNeverCut() async throws {
        try await expectSuccess(of: "control_lists.py")
    }

    @Test func theInventoryHasPrimaryAddresses() async throws {
        try await expectSuccess(of: "page_inventory.py")
    }

    @Test(.enabled(if: geteuid() == 0, "namespaces need root"))
    func claimsKnowSDNAndRoutingDomains() async throws {
        try await expectSuccess(of: "sdn_networks.py")
    }

    @Test func theOperatorHasTheLastWord() async throws {
        try await expectSuccess(of: "operator_edits.py")
    }

    @Test func foremanProvisionsGuests() async throws {
        try await expectSuccess(of: "proxy_guests.py")
    }

    @Test(.enabled(if: Programs.hasInstalled("tofu/bin/tofu"), "is installed with micromamba"))
    func openTofuClaimsWhileTheLeaderDies() async throws {
        try await expectSuccess(of: "page_examples.py", "tofu")
    }

    @Test(.enabled(if: Programs.hasInstalled("tofu/bin/tofu"), "is installed with micromamba"))
    func openTofuRenumbersNoGuestInAMonth() async throws {
        try await expectSuccess(of: "tofu_month.py")
    }
}
