import Foundation
import TestServers
import Testing

/// What root does for an agent that runs as another user gives nothing away.
@Suite struct RootTests {
    private static let user = 64_990
    private let files = FileManager.default

    init() throws { try Needs.otherUsers() }

    @Test(arguments: ["health", "reconcile", "clean"])
    func commandsWithoutAnAgentRunAsTheOwnerOfTheState(verb: String) async throws {
        let cluster = try await PublishingLab.cluster(SampleGuest.several(1))
        let agent = try RunningAgent(cluster: cluster)
        let state = agent.settings.dataDirectory
        try files.createDirectory(
            atPath: state, withIntermediateDirectories: false,
            attributes: [.posixPermissions: 0o700, .ownerAccountID: Self.user])
        let closed = agent.directory.appendingPathComponent("closed").path
        try files.createDirectory(
            atPath: closed, withIntermediateDirectories: false,
            attributes: [.posixPermissions: 0o700])

        try files.createSymbolicLink(atPath: "\(state)/lock", withDestinationPath: "\(closed)/made")
        #expect(try agent.outcome([verb]).errors.contains("\(state)/lock: Permission denied"))
        #expect(try files.contentsOfDirectory(atPath: closed).isEmpty)

        try files.removeItem(atPath: "\(state)/lock")
        let outcome = try agent.outcome([verb])
        #expect(outcome.status == (verb == "health" ? 2 : 0), "\(outcome)")
        #expect(files.fileExists(atPath: "\(state)/log"))
        #expect(try Command.run("find", [state, "!", "-uid", "\(Self.user)"]) == "")
    }

    /// Runs the script of pipam-files.service with the groups and the directory that its unit sets.
    @Test func operatorsReadTheSettingsAndOnlyTheAgentTheToken() throws {
        try Needs.mounts()
        let script = """
            value() { sed -n "s/^$1=//p" "$0/systemd/pipam-files.service"; }
            mount -t tmpfs tmpfs /run
            printf 'pipam:x:64990:\\npipam-agent:x:64989:\\n' > /run/group
            mount --bind /run/group /etc/group
            mkdir -p /run/pve/pipam /run/pve/priv/pipam
            echo settings > /run/pve/pipam/cluster.toml
            echo secret > /run/pve/priv/pipam/proxmox-token
            sed 's,^source=.*,source=/run/pve,' "$0/systemd/copy-files" > /run/copy-files
            install -d -m "$(value RuntimeDirectoryMode)" -g "$(value Group)" /run/copies
            RUNTIME_DIRECTORY=/run/copies setpriv --regid "$(value Group)" --bounding-set -all \\
                --groups "$(value SupplementaryGroups)" sh /run/copy-files once
            for groups in 64989,64990 64990 64991; do
                echo "$groups:" $(setpriv --reuid 64991 --regid 64991 --groups $groups \\
                    cat /run/copies/cluster.toml /run/copies/proxmox-token)
            done
            """
        let outcome = try Command.outcome(
            "unshare", ["--mount", "sh", "-ec", script, Programs.root.path])
        #expect(
            outcome.output == "64989,64990: settings secret\n64990: settings\n64991:\n",
            "\(outcome)")
    }
}
