import AgentStatus
import ConfigurationFiles
import GuardedFiles
import NodeEnrolment
import ServiceLifecycle
import Threads

/// Prepares the page's server again when a certificate has changed: its own, that of Proxmox's API,
/// or the cluster's CA, as after `pvecm add`. Only root can read these. Proxmox's file system tells
/// nobody of changes, so the files are polled, and with them pveproxy's settings and /etc/hosts.
struct WebRenewal: Service {
    private static let interval = Duration.milliseconds(2_500)
    /// The longest time between two preparations. A certificate from the cluster's CA becomes due
    /// for renewal without any file changing.
    private static let longestPause = Duration.seconds(3_600)
    /// How long failures are tolerated. Certificate and key are not replaced at the same instant,
    /// so a failure may be temporary.
    private static let failureTimeout = Duration.seconds(30)

    private let loaded: ConfigurationFile.Loaded
    private let web: Configuration.Web
    private let folder: String

    /// `nil` if the page is off.
    init?(path: String?, environment: [String: String], folder: String) throws {
        loaded = try ConfigurationFile.load(path: path, environment: environment, for: .page)
        guard let web = loaded.configuration.web else { return nil }
        self.web = web
        self.folder = folder
    }

    /// Polls the source files, and rewrites the web server's files when they change. Throws if the
    /// first preparation fails, or later ones keep failing. The server goes on with what it has.
    func run() async throws {
        try await cancelWhenGracefulShutdown {
            var known: [[UInt8]?] = []
            var due = ContinuousClock.now
            var deadline = ContinuousClock.now
            while !Task.isCancelled {
                do {
                    if let found = readSources(), found != known || .now >= due {
                        try WebPreparation.write(web, loaded, into: folder)
                        known = found
                        due = .now + Self.longestPause
                    }
                    deadline = .now + Self.failureTimeout
                } catch {
                    guard .now < deadline else {
                        PageFailure.record(error, in: folder)
                        throw error
                    }
                    known = []
                }
                await Task.pause(untilBeat: Self.interval)
            }
        }
    }

    /// The contents of the files; `nil` while Proxmox's file system is not mounted.
    private func readSources() -> [[UInt8]?]? {
        let configuration = loaded.configuration
        let root = Configuration.Cluster.proxmoxRoot
        guard !FileContent.exists(root) || ProxmoxFileSystem(root: root).isMounted else {
            return nil
        }
        let cluster =
            ClusterDirectory.configured(configuration.cluster.directory)?.path
            ?? "\(configuration.dataDirectory)/\(ClusterDirectory.localFolder)"
        var paths = ClusterAccess.hostCertificateNames.map { "\(root)/local/\($0)" }
        paths.append(configuration.proxmox.caFile ?? "\(root)/pve-root-ca.pem")
        paths.append("\(cluster)/\(ClusterDocument.fileName)")
        paths += [PVEProxySettings.path, "/etc/hosts"]
        if let files = WebPreparation.certificateFiles(web) {
            paths += [files.certificate, files.key]
        }
        return paths.map { try? FileContent(path: $0, maximumOctets: 1 << 20).octets }
    }
}
