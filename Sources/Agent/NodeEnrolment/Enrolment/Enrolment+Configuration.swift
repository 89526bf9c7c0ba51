import ClusterState
package import ConfigurationFiles
import GuardedFiles
package import Inventory
package import OpenSSL
import Threads

/// Enrolment with the settings of the configuration.
extension Enrolment {
    /// The options of `pipam enroll`.
    package struct Options: Sendable {
        package var isDryRun = false
        /// Found a cluster in the data directory, on a host that shares no directory.
        package var foundsCluster = false
        /// Do nothing on a host that shares no directory: its agent enrols itself.
        package var needsSharedDirectory = false
        /// Begin to replace the CA.
        package var rotatesCA = false
        /// The UUID of a node that is gone for good.
        package var nodeToForget: String?

        package init() {}
    }

    /// Runs `pipam enroll`: reads the configuration and does what is due. `warn` gets the warnings
    /// about the configuration.
    package static func run(
        path: String?, environment: [String: String], _ options: Options,
        warn: @Sendable (String) -> Void
    ) async throws -> EnrolmentReport {
        // Without secrets, which this program does not need and may not be able to read.
        let loaded = try ConfigurationFile.load(
            path: path, environment: environment, for: .enrolment)
        loaded.warnings.forEach { warn("\($0)") }
        let directory = loaded.configuration.cluster.directory
        if options.needsSharedDirectory, ClusterDirectory.configured(directory) == nil {
            return EnrolmentReport()
        }
        return try await run(
            loaded.configuration, options, nowSeconds: Int64(WallClock.nowSeconds()))
    }

    /// Runs `pipam enroll` with a loaded configuration, and finishes a reset or a merge that was
    /// begun. `proxmoxRoot` is where Proxmox's file system is mounted on a Proxmox host.
    package static func run(
        _ configuration: Configuration, _ options: Options, nowSeconds: Int64,
        proxmoxRoot: String = Configuration.Cluster.proxmoxRoot
    ) async throws -> EnrolmentReport {
        guard !options.isDryRun,
            let present = try GuardedDirectory(path: configuration.dataDirectory),
            let journal = try ResetJournal.read(in: present)
        else { return try await enrol(configuration, options, nil, nowSeconds, proxmoxRoot) }
        let data = try DataDirectory.open(configuration.dataDirectory)
        if !journal.hasReplacedNode(data) { try FormerCluster.requireNoAgent(on: data) }
        try journal.replaceNode(data)
        var options = options
        if ClusterDirectory.configured(configuration.cluster.directory, proxmoxRoot: proxmoxRoot)
            == nil
        {
            options.foundsCluster = options.foundsCluster || journal.cause == .founding
            guard options.foundsCluster else {
                try journal.finish(in: data)
                return EnrolmentReport()
            }
        }
        return try await enrol(configuration, options, journal, nowSeconds, proxmoxRoot)
    }

    /// - Parameter unfinished: a reset or a merge whose new node is in the data directory.
    private static func enrol(
        _ configuration: Configuration, _ options: Options, _ unfinished: ResetJournal?,
        _ nowSeconds: Int64, _ proxmoxRoot: String
    ) async throws -> EnrolmentReport {
        let clusterDirectory = try clusterDirectory(
            configuration, options: options, proxmoxRoot: proxmoxRoot)
        let members: ProxmoxFileSystem.Members?
        do {
            members = try clusterDirectory.proxmoxMembers()
        } catch {
            guard error.isTransient else { throw error }
            // While Proxmox's file system is not mounted, nothing can be done, but the agent may
            // have all that it needs.
            let request = try request(configuration, clusterDirectory, nil, nowSeconds: nowSeconds)
            return try Enrolment(request.with(options)).postponeIfTransient(error)
        }
        var request = try request(configuration, clusterDirectory, members, nowSeconds: nowSeconds)
            .with(options)
        var journal = unfinished
        try await journal?.archiveCluster(for: request)
        let change = ClusterMismatch(request)
        if let change {
            if change.staysInLocalCluster {
                return try Enrolment(request).continueWithCurrentCertificate(
                    despite: change.refusal)
            }
            if options.isDryRun { return EnrolmentReport(actions: [change.description]) }
            journal = try change.archiveLocalState()
        }
        try await journal?.succeedFormerNode(for: &request)
        var report = try await Enrolment(request).run()
        if let change { report.actions.insert(change.description, at: 0) }
        try journal?.finish(in: DataDirectory.open(configuration.dataDirectory))
        return options.isDryRun
            ? report
            : report.copyingProxmoxAccess(from: clusterDirectory, to: configuration.dataDirectory)
    }

    /// Founds a cluster on a host that shares no directory with others and has joined none, so that
    /// its agent starts without any preparation, and renews its certificate when that is due. `nil`
    /// on hosts that root has to enrol, or that have joined by token.
    ///
    /// The agent calls it at its start and once a day.
    package static func enrolStandaloneHost(
        _ configuration: Configuration, nowSeconds: Int64,
        step: @escaping ClusterDirectory.Step = { _ throws(OperationError) in }
    ) async throws -> EnrolmentReport? {
        let data = try DataDirectory.open(configuration.dataDirectory, step: step)
        let journal = try ResetJournal.read(in: data)
        try journal?.replaceNode(data)
        guard ClusterDirectory.configured(configuration.cluster.directory) == nil else {
            return nil
        }
        let own = "\(data.path)/\(ClusterDirectory.localFolder)/\(ClusterDocument.fileName)"
        let hasOwn = FileContent.exists(own)
        let identity = try NodeIdentity.read(in: data)
        let isNew = identity?.cluster == nil
        let joins = configuration.cluster.directory == .none || identity?.predecessor != nil
        guard hasOwn || (isNew && !joins) || journal?.cause == .founding else {
            try journal?.finish(in: data)
            return nil
        }
        var options = Options()
        options.foundsCluster = true
        var request = try request(configuration, options: options, nowSeconds: nowSeconds)
        request.step = step
        let report = try await Enrolment(request).run()
        try journal?.finish(in: data)
        return report
    }

    /// Builds the enrolment request for this host from its configuration.
    package static func request(
        _ configuration: Configuration, options: Options, nowSeconds: Int64
    ) throws -> EnrolmentRequest {
        let clusterDirectory = try clusterDirectory(configuration, options: options)
        return try request(
            configuration, clusterDirectory, try clusterDirectory.proxmoxMembers(),
            nowSeconds: nowSeconds)
    }

    /// Builds this host's enrolment request, and checks its node name. `members` is this host's
    /// place in the Proxmox cluster; `nil` outside Proxmox, or while it cannot be read.
    private static func request(
        _ configuration: Configuration, _ clusterDirectory: ClusterDirectory,
        _ members: ProxmoxFileSystem.Members?, nowSeconds: Int64
    ) throws -> EnrolmentRequest {
        let cluster = configuration.cluster
        let node = cluster.node ?? LocalHost.name()
        guard HostLabel(node) != nil else {
            throw OperationError.refused(
                reason: "the host name \"\(node)\" is not a node name, which is one DNS label "
                    + "of letters, digits and hyphens",
                remedy: "set cluster.node to such a name in /etc/pipam/config.toml")
        }
        if let proxmox = members?.node, proxmox != node {
            throw OperationError.refused(
                reason: "this host is \(proxmox) to Proxmox and \(node) to pipam, but the names "
                    + "must be the same",
                remedy: "set cluster.node = \"\(proxmox)\" in the configuration")
        }
        var request = EnrolmentRequest(
            clusterDirectory: clusterDirectory, dataDirectory: configuration.dataDirectory,
            name: node,
            addresses: try cluster.memberAddresses(), clusterName: members?.cluster ?? node,
            nowSeconds: nowSeconds)
        request.role = cluster.role
        request.hosts = clusterDirectory.hosts
        return request
    }

    private static func clusterDirectory(
        _ configuration: Configuration, options: Options,
        proxmoxRoot: String = Configuration.Cluster.proxmoxRoot
    ) throws -> ClusterDirectory {
        let configured = ClusterDirectory.configured(
            configuration.cluster.directory, proxmoxRoot: proxmoxRoot)
        if let clusterDirectory = configured {
            guard !options.foundsCluster else {
                throw OperationError.refused(
                    reason: "the hosts of this cluster share \(clusterDirectory.path)",
                    remedy: "run pipam enroll without --new-cluster")
            }
            return clusterDirectory
        }
        let data = try DataDirectory.open(configuration.dataDirectory)
        let hasOwn = try data.subdirectory(ClusterDirectory.localFolder) != nil
        guard hasOwn || options.foundsCluster else {
            throw OperationError.refused(
                reason: "this host shares no directory with others",
                remedy: "found a cluster with --new-cluster, join one with pipamctl cluster join, "
                    + "or set cluster.directory")
        }
        return try ClusterDirectory.local(in: data)
    }
}

extension EnrolmentRequest {
    fileprivate func with(_ options: Enrolment.Options) throws -> EnrolmentRequest {
        var request = self
        request.isDryRun = options.isDryRun
        request.rotatesCA = options.rotatesCA
        guard let text = options.nodeToForget else { return request }
        guard let node = NodeID(text) else {
            throw OperationError.refused(
                reason: "\"\(text)\" is not a node",
                remedy: "give the UUID that pipamctl cluster members shows")
        }
        request.nodeToForget = node
        return request
    }
}

extension ClusterDirectory {
    /// This host's place in the Proxmox cluster; `nil` outside Proxmox.
    fileprivate func proxmoxMembers() throws(OperationError) -> ProxmoxFileSystem.Members? {
        guard let proxmoxRoot else { return nil }
        return try ProxmoxFileSystem(root: proxmoxRoot).members()
    }
}

extension Configuration.Cluster {
    /// Where this host listens for its peers. Throws if nothing is configured and the host has no
    /// address of its own.
    package func listenAddresses() throws -> [Endpoint] {
        if let listen { return listen }
        do {
            return try LocalHost.managementAddresses().map {
                Endpoint(address: $0, port: Self.port)
            }
        } catch {
            throw OperationError.refused(
                reason: "the name of this host, \"\(error.hostName)\", has no address outside "
                    + "loopback",
                remedy: "set cluster.listen")
        }
    }

    /// The addresses that this host advertises to other members, at most 8.
    package func memberAddresses() throws -> [MemberAddress] {
        let reported =
            advertise.isEmpty
            ? try listenAddresses().map { MemberAddress($0.address, port: $0.port) }
            : advertise.compactMap { MemberAddress($0) }
        return Array(reported.prefix(MemberAddress.maximumCount))
    }
}

extension Enrolment {
    /// The CA that issues this cluster's certificates; `nil` if this host does not have its key, as
    /// after joining by token.
    package static func ca(_ configuration: Configuration) throws -> CertificateAuthority? {
        guard CertificateIssuer(configuration) != .otherMember else { return nil }
        var options = Options()
        options.foundsCluster = CertificateIssuer(configuration) == .agent
        let request = try request(
            configuration, options: options, nowSeconds: Int64(WallClock.nowSeconds()))
        let state = try EnrolmentState.read(
            request, data: nil, shared: try request.clusterDirectory.open())
        return state.document.flatMap { state.keys.ca($0.issuer) }
    }
}
