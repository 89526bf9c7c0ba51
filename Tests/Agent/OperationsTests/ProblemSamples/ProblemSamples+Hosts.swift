import ClusterState
import Control
import HTTPClient
import Inventory
import JSON
import Nameserver
import NetBox
import NodeEnrolment
import PeerConnections
import Problems
import StateStorage
import Testing

@testable import AgentStatus
@testable import ClusterMembership
@testable import Monitor
@testable import Operations
@testable import Proxmox

extension ProblemSamples {
    /// An error that has no remedy apart from its text.
    private struct PlainError: Error, CustomStringConvertible {
        let description: String
    }

    static var cluster: [Problem] {
        let network = Remedy.checkNetwork(to: ["pve2"], at: ["10.77.0.2:8553"])
        let mistake =
            "/etc/pipam/config.toml:3: colect_interval: unknown key; did you mean collect_interval?"
        return [
            .agentStopped, .clockOff(bySeconds: 3_660), .twoHosts,
            .siteAway(SiteID("lab") ?? .lone, sinceSeconds: now - 3_600),
            .twoHomes("lab", "office"),
            .homeUnreachable(SiteID("office") ?? .lone, voters: [("office:pve", "10.77.0.1:8553")]),
            .statesDiffer(on: ["pve3"], isDecided: true),
            .statesDiffer(on: ["pve1", "pve2"], isDecided: false),
            .zonesNotServed(reason: "the table of names is full"),
            .logNotWritable(
                in: "/var/lib/pipam",
                error: "cannot write /var/lib/pipam/log/wal: no space left on device"),
            .sharedSettingsUnusable(
                path: "/etc/pve/pipam/cluster.toml",
                error: "Proxmox's file system is not mounted; check systemctl status pve-cluster"),
            Problem(
                .configurationUnusable, .file("/etc/pipam/config.toml"),
                error: PlainError(description: mistake)),
            Problem(
                .guestsNotRecorded, error: PlainError(description: "no answer from the cluster")),
            .noCluster(.root), .noCluster(.otherMember),
            .joinRefused(reason: "TLS ended: certificate expired", .otherMember), .membersTooOld,
            .hostRemoved(reportedBy: "pve2"),
            .hostRemoved(reportedBy: "office:pve", isAtSite: true), .notAdmitted,
            .awaitsReplacement("pve3"),
            .hostRolledBack("pve3", survivor: nil), .hostRolledBack("pve2", survivor: "pve1"),
            .twoClusters(beside: "pve2", own: "pve1"),
            .twoClusters(directory: "/etc/pve/priv/pipam", of: "287ee8cfadb097139ada73502946dd42"),
            .hostSplitOff("pve3", isMember: true), .hostSplitOff("pve2", isMember: false),
            .upgradeUnfinished(waitingFor: ["pve3"], hasLeader: true),
            .upgradeUnfinished(waitingFor: ["pve2", "pve3"], hasLeader: false),
            .hostTooOld("pve3", version: "0.7.0"),
            .memberCertificate(expiry: Int64(now), hasEnded: true, .root),
            .memberCertificate(expiry: Int64(now), hasEnded: false, .otherMember),
            .caEnding(expiry: Int64(now), hasSuccessor: false, canRotate: true),
            .caEnding(expiry: Int64(now), hasSuccessor: false, canRotate: false),
            .caEnding(expiry: Int64(now), hasSuccessor: true, canRotate: true),
            .noQuorum(voters: ["pve2", "pve3"], online: [], networkRemedy: nil),
            .noQuorum(voters: ["pve2", "pve3"], online: ["pve2"], networkRemedy: network),
            .memberSilent("pve3", isVoter: true, isDeleted: false, networkRemedy: nil),
            .memberSilent("pve2", isVoter: false, isDeleted: false, networkRemedy: network),
            .removedHostBack("pve3", isFenced: true), .joinWaiting("pve3"), .leaderSilent("pve1"),
            .versionsDiffer(level: 6), .versionsDiffer(level: 9, waitingFor: ["lab"]),
            .settingsOfHome(
                ["the provider netbox"], in: "/etc/pve/pipam/cluster.toml", home: "office"),
            .settingsWaiting(removing: 2),
            .recordsLeftBehind(
                count: 1, examples: ["nas.example.com."],
                path: "/var/lib/pipam/former/1/records.txt"),
        ]
    }

    static var stalls: [Problem] {
        let lost = "\(StateStoreError.unknown)"
        return [
            .proposalsFailing(.unknown), .proposalsFailing(.left(.staleIncarnation)),
            .leaderTasksFailing(reason: lost),
            .secretFailing(reason: "its sealing.key does not open its copy"),
            .credentialsUnusable(reason: "no CA of the bundle issued the certificate"),
            .renewalFailing(reason: "/var/lib/pipam/tls/node.pem: Permission denied"),
            .ownAddressUnknown(reason: "the name of this host has no address outside loopback"),
            .notWritten(.history, reason: "/var/lib/pipam/history: Permission denied"),
            .mailNotSent(reason: "nothing listens at localhost:25"),
            .formerStateNotSaved(in: "/var/lib/pipam/former/1", reason: "no space left on device"),
            .replacementStalled(
                "pve3", former: "0b6f3a52-7c1e-4d09-9a41-5e2f8c7d1b36",
                addresses: ["10.77.0.3:8553"]),
            .memberBehind("pve2", lastIndex: 4_711), .memberChangeStalled("remove", "pve3"),
            .settingsNotInForce(path: "/etc/pve/pipam/cluster.toml", reason: "it was withdrawn"),
            .dnstapUnread(
                "nobody reads dnstap", at: "/run/dnstap/socket",
                remedy: "start the program that reads dnstap, or unset nameserver.dnstap"),
            .connectionsNotAccepted("Too many open files"), .restartNeeded(for: "[nameserver]"),
        ]
    }

    static var proxmox: [Problem] {
        let refusal = HTTPError.unreachable(
            "GET https://localhost:8006/api2/json/cluster/resources",
            reason: "nothing listens at port 8006 of localhost", closedPort: 8006)
        let gaps: [PrivilegeCheck.Gap] = [
            .init(
                path: "/sdn/zones", privileges: ["SDN.Audit"],
                unseen: "pipam cannot see bridges and vnets", objection: nil)
        ]
        let privileges = PrivilegeCheck(
            version: "9.2", clusterName: nil, nodes: [], gaps: gaps, isTokenOfSetup: true)
        let optional = [
            TagAccess(.null).caution(trusted: ["edge"]), Problem(clockOffsetSeconds: 3_600),
        ]
        let problems: [Problem] = [
            .apiNotConfigured(path: "/etc/pipam/config.toml"), .apiNotReadYet, .noDomain,
            .smartProxyUntrusted(place: "/etc/pipam/config.toml:12"), .backupMissing,
            .providerUnused(
                NetBoxSettings.self,
                path: "/etc/pipam/config.toml",
                warning: "/etc/pipam/config.toml:7: ipam: guests are not written to NetBox: "
                    + "give ipam.netbox.url and its token"),
            Problem(failure: APIHosts(urls: ["https://localhost:8006"]).unreachable([0: refusal])),
            Problem(failure: .tokenRefused(token: "pipam@pve!cluster")),
            Problem(failure: .seesNothing(token: "pipam@pve!cluster")),
            Problem(
                .host("pve1"),
                .refused(call: "/nodes/pve1/network", status: 500, message: "Internal Server Error")
            ),
            .proxmoxNoQuorum(offline: ["pve2"]), .hostOffline("pve3"),
            .observerDown(reason: "it has ended", hasAPI: true),
            .listeningFailed(
                reason: "cannot listen on net0 of VM 211: packet socket: Operation not permitted"),
        ]
        return problems + privileges.problems + optional.compactMap(\.self)
    }

    static func servers() throws -> [Problem] {
        let dns = Endpoint(address: try address("10.77.0.1"), port: 53)
        let unreadable = ServerCertificateFiles.Failure(
            "/etc/pipam/server.key: Permission denied",
            remedy: "name a file that the agent's user may read")
        let taken = ControlError.cannotListen(
            "10.77.0.1:8443 is taken by another program", remedy: "")
        let rules: [ShellCommand] = ["udp", "tcp"].map {
            """
            pvesh create /cluster/firewall/rules --action ACCEPT --enable 1 --type in --proto \
            \($0) --dport 53 --source 10.0.5.0/24
            """
        }
        let dates = CertificateDates(notBeforeSeconds: 0, notAfterSeconds: Int64(now) + 60)
        return [
            NameserverListening(.endpointInUse(dns, transport: .tcp)) { _, _ in nil }.problem,
            NameserverListening(.endpointInUse(dns, transport: .udp)) { _, _ in "dnsmasq" }.problem,
            NameserverListening(lacking: dns, followsHost: false).problem,
            PeerListening.problem(.addressNotHere("10.77.0.1:8553")),
            .addressLost(
                .metricsDown, at: "10.77.0.1:9553", clients: "readers of metrics",
                section: "metrics"),
            Problem(.smartProxyDown, error: taken), Problem(.smartProxyFiles, error: unreadable),
            Problem(
                .controlSocketDown, .file("/run/open/control.sock"),
                error: ControlError.cannotListen(
                    "everybody may write to /run/open", remedy: "run chmod o-w /run/open")),
            .tlsCertificateUnusable(unreadable, path: "/etc/pipam/server.pem", hasFormer: false),
            try #require(dates.problem(of: "its certificate", atSeconds: Int64(now))),
            try #require(
                NameServerCheck.problem([address("10.77.1.1")], [dns.address], host: "pve1")),
            .sdnGatewayTaken("10.0.8.1", zone: "lab"),
            .secondaryBehind(
                "10.77.0.254:53", "does not answer NOTIFY for 2 zones", remedy: "check that it runs"
            ),
            .secondaryLagging(
                "10.77.0.254:53", "stays at the old serial 1799999000 of example.com.",
                hasTimedOut: false),
            .pageUnusable(error: "there is no /etc/open/page.pem for the page; put it there"),
            .pageNarrowed(path: "/etc/pipam/config.toml", listenIP: "10.66.0.1", followsList: true),
            .unitDown(
                "pipam-enroll.timer", effect: "this host's member certificate is not renewed",
                isMasked: true, isDisabled: false),
            .firewall(
                .firewallBlocks, "is on, and blocks 53/udp and 53/tcp (DNS)", ports: ["53/udp"],
                rules: rules, guessesResolver: false),
            .firewall(
                .firewallLimits,
                "opens 53/udp (DNS) to 10.0.6.0/24, but not to the router 10.0.5.1",
                ports: ["53/udp"], rules: [rules[0]], guessesResolver: true),
        ]
    }
}
