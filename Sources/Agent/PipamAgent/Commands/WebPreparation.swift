import AgentStatus
import ConfigurationFiles
import Control
import Glibc
import GuardedFiles
import Inventory
import Logging
import NodeEnrolment
import OpenSSL
import Problems
import ServiceLifecycle
import Threads
import WebServing

/// `pipam web prepare`: root gives the page's server its settings and its certificate. They do not
/// come from the agent, which could otherwise have tickets sent to itself.
package enum WebPreparation {
    /// The user and the group of the page's server in the package.
    static let user = "pipam-web"
    /// The lifetime of the web server's certificate. Browsers refuse more than 398 days.
    private static let lifeSeconds: Int64 = 397 * 86_400
    /// A web certificate from the cluster's CA is renewed when it has less than this time left.
    private static let renewalSeconds: Int64 = 40 * 86_400

    /// Writes the web server's settings and certificate to `folder`; `false` if the page is off.
    package static func run(path: String?, environment: [String: String], into folder: String)
        throws -> Bool
    {
        let loaded = try ConfigurationFile.load(
            path: path, environment: environment, for: .page)
        guard let web = loaded.configuration.web else {
            PageFailure.clear(in: folder)
            return false
        }
        do {
            try write(web, loaded, into: folder)
        } catch {
            PageFailure.record(error, in: folder)
            throw error
        }
        return true
    }

    /// `pipam web prepare --dry-run`: whether this host is to serve the page.
    package static func isEnabled(path: String?, environment: [String: String]) throws -> Bool {
        try ConfigurationFile.load(path: path, environment: environment, for: .page)
            .configuration.web != nil
    }

    /// `pipam web prepare --follow`: keeps the web server's files current until SIGTERM or SIGINT.
    package static func follow(path: String?, environment: [String: String], into folder: String)
        async throws -> Bool
    {
        guard let renewal = try WebRenewal(path: path, environment: environment, folder: folder)
        else { return false }
        try await ServiceGroup.runUntilSignal([renewal])
        return true
    }

    static func write(
        _ web: Configuration.Web, _ loaded: ConfigurationFile.Loaded, into folder: String
    ) throws {
        let configuration = loaded.configuration
        // The server's user has to read what is written here, whatever mask the unit has.
        umask(0o022)
        // The directory is root's, so that the server's user can replace nothing that root opens.
        let open = try GuardedDirectory.make(path: folder)
        guard chmod(folder, 0o755) == 0 else {
            throw OperationError("change the mode of", folder)
        }
        // Two preparations at a time would use the same temporary files.
        let lock = Glibc.open(folder, O_RDONLY | O_CLOEXEC)
        defer { close(lock) }
        guard flock(lock, LOCK_EX) == 0 else { throw OperationError("lock", folder) }
        var manner = GuardedDirectory.Manner()
        manner.owner = getpwnam(user).map {
            .init(user: $0.pointee.pw_uid, group: $0.pointee.pw_gid)
        }
        let own = try GuardedDirectory.make(path: folder, manner: geteuid() == 0 ? manner : .init())
        var settings = WebSettings(
            address: try web.address?.description ?? PVEProxySettings.listenIP(), port: web.port,
            agentSocket: web.socket)
        settings.proxmox = try proxmox(configuration.proxmox, in: open)
        settings.proxmox?.pageUrl = web.proxmoxURL
        if configuration.proxmox.urls.isEmpty { settings.proxmox?.ownHost = web.ownHost }
        settings.configuration = loaded.path
        if web.followsAccessList ?? true {
            settings.clients = .init(try PVEProxySettings.current().access)
        }
        try open.replace(WebSettings.fileName, with: try JSONText.encode(settings), mode: 0o644)
        if !FileContent.exists("\(folder)/\(WebSettings.sessionSecretName)") {
            try own.replace(WebSettings.sessionSecretName, with: RandomOctets.make(32), mode: 0o400)
        }
        let identity = try identity(web, configuration, in: open)
        if let name = identity.flatMap({ web.name(in: $0.leaf) }) {
            try open.replace(PreparedPage.certifiedName, with: Array(name.utf8), mode: 0o644)
        } else {
            try open.remove(PreparedPage.certifiedName)
        }
        if let identity {
            let chain = try identity.chain.map { try $0.pem }.joined()
            try own.replace(
                WebSettings.identityName, with: Array((identity.key.pem + chain).utf8),
                mode: 0o400)
        }
        PageFailure.clear(in: folder)
    }

    /// The files with the certificate that the page is to show; `nil` for one of the cluster's CA.
    static func certificateFiles(_ web: Configuration.Web) -> (certificate: String, key: String)? {
        if let certificate = web.certificateFile, let key = web.keyFile {
            return (certificate, key)
        }
        guard web.showsProxmoxCertificate else { return nil }
        // As pveproxy chooses: the operator's or ACME's if both files are there.
        let local = "\(Configuration.Cluster.proxmoxRoot)/local"
        let key = (try? PVEProxySettings.current().keyFile) ?? "\(local)/pveproxy-ssl.key"
        let certificate = "\(local)/pveproxy-ssl.pem"
        return [certificate, key].allSatisfy(FileContent.exists)
            ? (certificate, key) : ("\(local)/pve-ssl.pem", "\(local)/pve-ssl.key")
    }

    /// Loads the web server's configured certificate and key, or issues them from the cluster's CA;
    /// `nil` if the one issued earlier is still good.
    private static func identity(
        _ web: Configuration.Web, _ configuration: Configuration, in directory: GuardedDirectory
    ) throws -> ServerIdentity? {
        let note = "names"
        if let (certificate, key) = certificateFiles(web) {
            if let missing = [certificate, key].first(where: { !FileContent.exists($0) }) {
                throw PageFailure.missing(missing, of: web)
            }
            try directory.remove(note)
            var files = ServerCertificateFiles(certificate: certificate, key: key)
            files.checksKeyMode =
                !web.showsProxmoxCertificate || key != (try? PVEProxySettings.current().keyFile)
            return try files.load()
        }
        guard let ca = try Enrolment.ca(configuration) else {
            throw OperationError.refused(
                reason: "this host does not have the key of the cluster's CA",
                remedy: "start the agent first, or set web.certificate_file and web.key_file")
        }
        try directory.replace("ca.crt", with: Array(ca.certificate.pem.utf8), mode: 0o644)
        // People accept a certificate in their browser once, so it stays as long as it can.
        let names = Array(web.allNames.joined(separator: "\n").utf8)
        let now = Int64(WallClock.nowSeconds())
        if let present = try? WebSettings.identity(in: directory.path).leaf,
            try directory.read(note, maximumOctets: 1 << 20)?.octets == names,
            present.isIssued(by: ca.certificate), present.notBeforeSeconds <= now,
            present.notAfterSeconds > now + renewalSeconds
        {
            return nil
        }
        let key = try PrivateKey.generate()
        let leaf = try ca.issue(
            try key.publicKey, forServer: web.allNames, nowSeconds: now,
            notAfterSeconds: now + lifeSeconds)
        try directory.remove(WebSettings.identityName)
        try directory.replace(note, with: names, mode: 0o644)
        return try ServerIdentity(chain: [leaf], key: key)
    }

    /// The API that the configuration names, else this host's; `nil` if there is neither.
    private static func proxmox(
        _ proxmox: Configuration.Proxmox, in directory: GuardedDirectory
    ) throws -> WebSettings.Proxmox? {
        let root = Configuration.Cluster.proxmoxRoot
        let read = { (path: String) in try? FileContent(path: path, maximumOctets: 1 << 20).octets }
        let own = ClusterAccess.hostCertificateNames.compactMap { read("\(root)/local/\($0)") }
        guard !proxmox.urls.isEmpty || FileContent.exists(root) else { return nil }
        var access = WebSettings.Proxmox(
            urls: proxmox.urls.isEmpty ? ClusterAccess.urls : proxmox.urls)
        access.isInsecure = proxmox.isInsecure
        access.fingerprints =
            proxmox.fingerprints.isEmpty
            ? own.compactMap { try? Certificate.chain(in: $0).first?.fingerprint.description }
            : proxmox.fingerprints.map(\.hexadecimal)
        access.needsBoth = proxmox.isPinned && proxmox.caFile != nil
        let authority = proxmox.caFile ?? (proxmox.isPinned ? nil : "\(root)/pve-root-ca.pem")
        if let ca = authority.flatMap(read) {
            try directory.replace(WebSettings.caName, with: ca, mode: 0o644)
            access.authorityFile = "\(directory.path)/\(WebSettings.caName)"
        }
        access.isOnThisHost = proxmox.urls.isEmpty
        let remedy = try? PVEProxySettings.current().remedy(forBarred: access.urls)
        access.unreachableRemedy = remedy.map { [$0].line }
        return access
    }

    /// `pipam web serve`: serves until SIGTERM or SIGINT.
    package static func serve(from folder: String, page: String, environment: [String: String])
        async throws
    {
        let isJournal = JournalStream.isStandardError(environment)
        let logger = Logger.standardError(LogThreshold(.info), isJournal: isJournal)
        var services: [any Service] = [try WebServer(directory: folder, page: page, logger: logger)]
        // Started by hand, it has no unit that prepares it again.
        if geteuid() == 0, let path = try WebSettings(in: folder).configuration,
            let renewal = try? WebRenewal(path: path, environment: environment, folder: folder)
        {
            services.append(PersistentService(service: renewal, report: { _ in }, logger: logger))
        }
        try await ServiceGroup.runUntilSignal(services)
    }
}
