import ClusterState
import GuardedFiles

/// What was read from the cluster's directory and from the data directory.
struct EnrolmentState {
    /// This node's identity; `nil` if the data directory is new.
    package var identity: NodeIdentity?
    /// The shared `cluster.json`; `nil` if there is no cluster yet.
    package var document: ClusterDocument?
    /// The CA certificates in the cluster's directory, in PEM form.
    var sharedBundle: String?
    package var keys = CAKeys(current: nil, next: nil)
    package var nodes: [PublishedNode] = []
    /// The file names of the agent's pending certificate signing requests.
    package var signingRequestFiles: [String] = []
    /// Problems with files that are no reason to stop.
    package var problems: [String] = []
    /// The node's own copy of the CA certificates, in PEM form.
    var localBundle: String?
    /// The node's own key and certificate.
    package var credentials: CredentialFiles?
    /// Why the credentials cannot be used although they exist.
    var credentialProblem: String?
    /// The agent's copy of what it needs to know of the cluster.
    package var view: ClusterView?
    /// The members that the cluster has removed, as far as the agent knows.
    var formerMembers: [NodeID] = []
    /// The other sites, as the shared directory has them.
    var sharedSites: KnownSites?
    /// The same, as the agent knows them.
    var localSites: KnownSites?

    /// The later of the two.
    var sites: KnownSites? {
        localSites?.cluster == document?.cluster && localSites?.supersedes(sharedSites) == true
            ? localSites : sharedSites
    }
    /// Whether the cluster has other sites than this host's.
    var hasOtherSites: Bool { sites?.others.isEmpty == false }

    /// Reads both directories. `shared` is `nil` if the cluster's directory does not exist yet.
    package static func read(
        _ request: EnrolmentRequest, data: GuardedDirectory?,
        shared: GuardedDirectory?
    ) throws(OperationError) -> EnrolmentState {
        var state = EnrolmentState()
        try state.readDataDirectory(in: data)
        try state.readClusterDirectory(
            shared, isReplicated: request.clusterDirectory.proxmoxRoot != nil)
        return state
    }

    private mutating func readDataDirectory(in data: GuardedDirectory?) throws(OperationError) {
        guard let data else { return }
        identity = try NodeIdentity.read(in: data)
        localBundle = try CredentialFiles.bundle(in: data)
        do {
            credentials = try CredentialFiles.read(in: data)
        } catch {
            credentialProblem = "\(error)"
        }
        let owner = try data.ownership().owner
        if let found = try CredentialFiles.owner(in: data), found.user != owner.user {
            credentials = nil
            credentialProblem = "the key is not the agent's"
        }
        view = try? ClusterView.read(in: data)
        let roster = MemberRoster.read(in: data)
        formerMembers = roster?.former ?? []
        localSites = roster?.sites
        if let folder = try data.subdirectory(SigningRequest.folder) {
            signingRequestFiles = try folder.names(maximum: SigningRequest.maximumCount)
                .filter { $0.hasSuffix(".json") }
        }
    }

    private mutating func readClusterDirectory(
        _ shared: GuardedDirectory?, isReplicated: Bool
    ) throws(OperationError) {
        guard let shared else { return }
        document = try ClusterDocument.read(in: shared)
        sharedBundle = try shared.read(Self.bundleName, maximumOctets: 65_536).map {
            String(decoding: $0.octets, as: UTF8.self)
        }
        keys = try CAKeys.read(in: shared, isReplicated: isReplicated)
        (nodes, problems) = try PublishedNode.readAll(in: shared)
        do {
            sharedSites = try KnownSites.read(in: shared, of: document?.cluster)
        } catch {
            problems.append("\(error)")
        }
        guard document == nil else { return }
        // Another host may have founded the cluster meanwhile: its document came before the rest.
        document = try ClusterDocument.read(in: shared)
    }

    /// The bundle's name in the cluster's directory.
    static let bundleName = "ca.crt"

    /// The time for checking certificates, in seconds since 1970: this host's clock, but not
    /// earlier than the median of the times when nodes were published. A clock may be years behind
    /// until NTP sets it. With the median, a single host whose clock was ahead does not matter.
    package func plausibleSeconds(_ nowSeconds: Int64) -> Int64 {
        let reported = nodes.map(\.publishedSeconds).sorted()
        return reported.isEmpty ? nowSeconds : max(nowSeconds, reported[(reported.count - 1) / 2])
    }

    /// Whether the agent could run with what it has, even if something is due.
    package func isUsable(nowSeconds: Int64) -> Bool {
        guard let identity, let cluster = identity.cluster, let credentials, view != nil else {
            return false
        }
        return credentials.rejectionReason(uri: identity.uri(in: cluster), nowSeconds: nowSeconds)
            == nil
    }
}
