import AgentStatus
import ClusterMembership
import ClusterState
import ConfigurationFiles
import Control
package import Operations
import ControlServing
import GuestObservation
import Inventory
import Problems
import Provisioning
import Proxmox
import Threads

/// The commands of `pipam` that need neither a running agent nor its log.
package enum OneShot {
    /// Reads all guests once and derives what would be published. Nothing is stored or served. If
    /// several guests want one name, a running agent knows which had it first; without one, the
    /// lowest VMID gets it.
    package static func output(
        path: String?, environment: [String: String], warn: (String) -> Void
    ) async throws -> OutputReport {
        let loaded = try ConfigurationFile.load(path: path, environment: environment)
        loaded.warnings.forEach { warn("\($0)") }
        let now = WallClock.nowSeconds()
        var state = ReplicatedState()
        _ = try state.apply(Command(.found(unfounded), atSeconds: now))
        let source = try loaded.makeSource(site: .lone)
        let (test, collection) = try await source.readOnce()
        test.cautions.forEach { warn("\($0.message); \($0.remedy)") }
        let notes = GuestNotesReader()
        var reports = collection.reports.map(notes.applied(to:))
        if loaded.configuration.writesAddressTags != nil {
            reports = reports.map(\.withoutAddressTags)
        }
        let client = ControlClient(socketPath: loaded.configuration.control.socket)
        let hasAgent = Self.hasAgent(client)
        if hasAgent { warn(onlyTheFile) }
        let latecomers = hasAgent ? await latecomers(client) : []
        for body: Command.Body in [
            .configure(
                ClusterSettings(loaded.configuration), ConfigureConditions(isApproved: true)),
            .reportHosts(collection.hosts),
            .reportGuests(reports.filter { !latecomers.contains($0.guest.id.vmid.number) }),
            .reportGuests(reports.filter { latecomers.contains($0.guest.id.vmid.number) }),
            .reportGone(collection.gone),
        ] {
            _ = try state.apply(Command(body, atSeconds: now))
        }
        return OutputReport(state, problems: test.problems + collection.problems)
    }

    /// A placeholder for the cluster's id, which nothing shows.
    private static let unfounded = ClusterID(high: 0, low: 0)

    private static let onlyTheFile =
        "this shows only the settings file, without what commands or the page have set; "
        + "pipamctl guest list shows what the running agent publishes"

    /// Whether an agent runs here. A socket that this user may not open is taken for a sign of one.
    private static func hasAgent(_ client: ControlClient) -> Bool {
        do throws(ControlError) {
            return try client.isAgentRunning()
        } catch {
            if case .notPermitted = error { return true }
            return false
        }
    }

    /// The guests that lost a name or address to an earlier guest, according to the agent running
    /// here; empty if it does not answer.
    private static func latecomers(_ client: ControlClient) async -> Set<UInt32> {
        guard let answer = try? await client.answer(to: GuestAPI.list(.init())) else { return [] }
        return Set(answer.guests.filter { $0.unpublished > 0 }.map(\.vmid))
    }

    /// Checks the configuration as far as that is possible without other hosts. Returns its path
    /// and the warnings.
    package static func check(
        path: String?, environment: [String: String]
    ) throws -> (path: String, warnings: [String]) {
        let loaded = try ConfigurationFile.load(path: path, environment: environment)
        // A witness reads no guests and derives no names.
        if loaded.configuration.cluster.role == .full {
            if loaded.sourceProblem == nil, !loaded.isHostAlone {
                _ = try loaded.makeSource(site: .lone)
            }
            _ = try ClusterSettings(loaded.configuration).resolvedZones()
        }
        return (
            loaded.path,
            loaded.warnings.map(\.description) + [loaded.sourceProblem].compactMap(\.self)
                + hostWarnings(loaded)
                + (try certificateWarnings(loaded))
        )
    }

    /// Warnings about the certificates of DNS over TLS and the Smart Proxy. Throws if one cannot be
    /// used.
    private static func certificateWarnings(
        _ loaded: ConfigurationFile.Loaded
    ) throws -> [String] {
        let proxy = try loaded.configuration.smartProxy?.files.map(ProxyCertificates.load)
        let shown = [
            ("nameserver.tls", try ServerCertificateFiles(loaded.configuration)?.load()),
            ("smart_proxy", proxy),
        ]
        return shown.compactMap { section, identity in
            identity.map(CertificateDates.init)?.problem(
                of: "it", atSeconds: Int64(WallClock.nowSeconds())
            )
            .map { "\(loaded.path): \(section).certificate_file: \($0)" }
        }
    }

    /// Warnings about settings that do not fit this host.
    private static func hostWarnings(_ loaded: ConfigurationFile.Loaded) -> [String] {
        var warnings: [String] = []
        if let group = loaded.configuration.control.group, !ControlSettings.groupExists(group) {
            warnings.append(
                "\(loaded.path): control.group: this host has no group \(group); make it with "
                    + "groupadd --system \(group)")
        }
        if let failure = loaded.configuration.web.flatMap(PageFailure.ofOwnFiles) {
            warnings.append("\(loaded.path): web.certificate_file: \(failure)")
        }
        // A host whose name has no address gets this error where an address is needed.
        let addresses = (try? LocalHost.managementAddresses()) ?? []
        let host = Host(name: LocalHost.name(), addresses: addresses)
        if let problem = NameServerCheck.problem(loaded.configuration, host: host) {
            warnings.append("\(loaded.path): nameserver.listen: \(problem)")
        }
        return warnings
    }
}
