/// One operation of the control API, declared only here: `ControlCall` and the server's `Route` are
/// built from it, and a test compares openapi.yaml with it.
package struct ControlOperation: Hashable, Sendable {
    /// Whether an operation changes anything.
    package enum Kind: Hashable, Sendable {
        /// A request with GET that changes nothing.
        case read
        /// A request with POST that changes something or has the cluster read. It is logged with
        /// its author and has a longer deadline.
        case action
    }

    /// How a question reads replicated state if it has no parameter `stale`.
    package enum Reading: Hashable, Sendable {
        /// The answer includes all that was agreed before the question; this needs a quorum.
        case linearizable
        /// The answer is what this node has at the moment.
        case stale
    }

    /// Who may use an operation, of the users whom the control socket admits.
    package enum Access: Hashable, Sendable {
        /// Root, the agent's own user, and the members of the socket's group.
        case everybody
        /// Root and the agent's own user.
        case root
    }

    /// Who may call an operation through `pipam web`.
    package enum Remote: Hashable, Sendable {
        /// It stays on the control socket.
        case nobody
        /// Users with `Sys.Audit` on `/` and `VM.Audit` on `/vms`.
        case readOnly
        /// Users who also have `Sys.Modify` on `/`.
        case changing
        /// Those, and every API token: for the claims of its own user, and for the API's document.
        case claiming
        /// `pipam web` itself, and none of its users.
        case server
    }

    /// Determines the HTTP method: GET for a question, POST for an action.
    package let kind: Kind
    /// The path, with names in braces as OpenAPI writes it: `/v1/guests/{vmid}`.
    package let path: String
    /// `nil` if the answer has no replicated state.
    package let reading: Reading?
    /// Whether a member may forward the request to another one.
    package let isForwardable: Bool
    /// The most octets of the text in the body; `nil` if the body is JSON.
    package let textLimit: Int?
    /// Checked after the control socket has admitted the user.
    package let access: Access
    package private(set) var remote = Remote.nobody
    /// Whether the longer deadline of actions applies: the operation is one, or asks providers,
    /// which may be slow.
    package let isLong: Bool

    private init(
        _ kind: Kind, _ path: String, reading: Reading? = nil, isForwardable: Bool = false,
        textLimit: Int? = nil, access: Access = .everybody, asksProviders: Bool = false
    ) {
        self.kind = kind
        self.path = path
        self.reading = reading
        self.isForwardable = isForwardable
        self.textLimit = textLimit
        self.access = access
        isLong = kind == .action || asksProviders
    }

    private func open(to remote: Remote) -> Self {
        var operation = self
        operation.remote = remote
        return operation
    }
}

// MARK: - The agent

extension ControlOperation {
    /// The agent's state, and what a person has to do.
    package static let status = Self(.read, "/v1/status", reading: .stale, isForwardable: true)
        .open(to: .readOnly)
    /// Whether the agent works properly.
    package static let health = Self(.read, "/v1/health").open(to: .readOnly)
    /// Events, one JSON object per line.
    package static let events = Self(.read, "/v1/events").open(to: .readOnly)
    package static let document = Self(.read, "/v1/openapi.yaml").open(to: .claiming)
    /// Changes: who made them, when, on which host and why.
    package static let history = Self(.read, "/v1/history", isForwardable: true).open(
        to: .readOnly)
    /// Read all guests of the cluster once.
    package static let collect = Self(.action, "/v1/collect", isForwardable: true)
    /// Export the replicated state.
    package static let backup = Self(.action, "/v1/backup", access: .root)
    /// Restore a backup of another cluster into this empty one.
    package static let restore = Self(
        .action, "/v1/restore", textLimit: RestoreRequest.maximumOctets, access: .root)
}

// MARK: - Guests

extension ControlOperation {
    package static let guests = Self(.read, "/v1/guests", reading: .stale).open(to: .readOnly)
    /// One guest with all its names and addresses.
    package static let guest = Self(.read, "/v1/guests/{vmid}", reading: .stale).open(
        to: .readOnly)
    /// The hosts, with their guests and agents.
    package static let hosts = Self(.read, "/v1/hosts", reading: .stale).open(to: .readOnly)
    /// Bridges, VLANs and uplinks of the hosts, with the guests on them.
    package static let topology = Self(.read, "/v1/topology", reading: .stale).open(
        to: .readOnly)
    /// The guests as Ansible's inventory.
    package static let inventory = Self(.read, "/v1/inventory", reading: .stale).open(
        to: .readOnly)
    /// The running guests as targets of Prometheus.
    package static let targets = Self(.read, "/v1/targets", reading: .stale).open(to: .readOnly)
    /// Stop publishing a guest.
    package static let hideGuest = Self(.action, "/v1/guests/{vmid}/hide").open(to: .changing)
    /// Publish a guest again.
    package static let unhideGuest = Self(.action, "/v1/guests/{vmid}/unhide").open(to: .changing)
}

// MARK: - Zones

extension ControlOperation {
    package static let zones = Self(.read, "/v1/zones", reading: .stale).open(to: .readOnly)
    /// One zone with its records.
    package static let zone = Self(.read, "/v1/zones/{zone}", reading: .stale)
    package static let zoneFile = Self(.read, "/v1/zones/{zone}/file", reading: .stale)
    /// Records, and their state at the providers.
    package static let records = Self(.read, "/v1/records", reading: .stale).open(to: .readOnly)
    /// What resolvers need to forward queries for the zones to the agents.
    package static let forwarding = Self(.read, "/v1/forwarding", reading: .stale)
    /// Add a static record.
    package static let addRecord = Self(.action, "/v1/records/add").open(to: .changing)
    /// Replace the static records of a name and type, or one of them.
    package static let setRecord = Self(.action, "/v1/records/set").open(to: .changing)
    /// Remove static records.
    package static let removeRecords = Self(.action, "/v1/records/remove").open(to: .changing)
    /// Replace a zone's static records by those of a zone file.
    package static let importZone = Self(
        .action, "/v1/static-zones/import", textLimit: ZoneImportRequest.maximumOctets)
    /// Make a zone that has static records only.
    package static let addZone = Self(.action, "/v1/static-zones/add")
    /// Remove a zone's static records, and the zone if it has no others.
    package static let removeZone = Self(.action, "/v1/static-zones/remove")
    /// Undo the last import, addition or removal of a zone.
    package static let undoZone = Self(.action, "/v1/static-zones/undo")
}

// MARK: - Signing

extension ControlOperation {
    /// The zones that are signed, with their keys.
    package static let signing = Self(
        .read, "/v1/signing", reading: .linearizable, isForwardable: true)
    /// Start to sign a zone.
    package static let enableSigning = Self(.action, "/v1/signing/enable", isForwardable: true)
    /// Start to replace a key, or all keys by those of another algorithm.
    package static let rollKey = Self(.action, "/v1/signing/roll", isForwardable: true)
    /// Confirm that the parent zone has the DS record of a key.
    package static let confirmParent = Self(.action, "/v1/signing/parent", isForwardable: true)
    /// Stop signing a zone.
    package static let disableSigning = Self(.action, "/v1/signing/disable", isForwardable: true)
}

// MARK: - Providers

extension ControlOperation {
    /// The changes that are due, and what prevents them.
    package static let plan = Self(
        .read, "/v1/plan", isForwardable: true, asksProviders: true
    ).open(to: .readOnly)
    /// Conflicts that only a person can solve.
    package static let conflicts = Self(.read, "/v1/conflicts", isForwardable: true).open(
        to: .readOnly)
    /// Approve plans and have them carried out.
    package static let applyPlan = Self(.action, "/v1/plan/apply", isForwardable: true).open(
        to: .changing)
    /// Put our mark on entries that people made and that equal ours.
    package static let adopt = Self(.action, "/v1/adopt", isForwardable: true)
    /// Stop writing to providers until publishing is resumed.
    package static let pausePublishing = Self(.action, "/v1/publishing/pause", isForwardable: true)
    /// Write to providers again.
    package static let resumePublishing = Self(
        .action, "/v1/publishing/resume", isForwardable: true)
    /// Compare all zones with the providers and correct them.
    package static let reconcile = Self(.action, "/v1/reconcile", isForwardable: true)
    /// Remove all entries of ours from the providers.
    package static let clean = Self(.action, "/v1/clean", isForwardable: true)
}

// MARK: - The cluster

extension ControlOperation {
    /// The state of the cluster as this node sees it.
    package static let cluster = Self(.read, "/v1/cluster", reading: .stale).open(to: .readOnly)
    /// The members of the cluster.
    package static let members = Self(
        .read, "/v1/cluster/members", reading: .linearizable, isForwardable: true)
    /// The differences between this host's file and the cluster's settings.
    package static let configDifference = Self(.read, "/v1/config/difference", reading: .stale)
    /// Make a token that lets one host join.
    package static let makeToken = Self(.action, "/v1/cluster/token", isForwardable: true)
    /// Make this host join a cluster.
    package static let joinCluster = Self(.action, "/v1/cluster/join")
    /// Transfer leadership if necessary, and make this host leave.
    package static let leaveCluster = Self(.action, "/v1/cluster/leave")
    /// Make this node a cluster of one, when the majority is lost for good.
    package static let recoverCluster = Self(.action, "/v1/cluster/recover")
    /// Remove another member.
    package static let removeMember = Self(.action, "/v1/cluster/remove", isForwardable: true)
    /// Let a reinstalled host join in place of its earlier node.
    package static let replaceMember = Self(.action, "/v1/cluster/replace", isForwardable: true)
    /// Make another voter the leader.
    package static let transferLeadership = Self(
        .action, "/v1/cluster/transfer", isForwardable: true)
    /// Propose the settings of this host's file to the cluster.
    package static let applyConfig = Self(.action, "/v1/config/apply")
    /// Discard settings that wait for approval.
    package static let withdrawConfig = Self(.action, "/v1/config/withdraw", isForwardable: true)
}

// MARK: - Addresses

extension ControlOperation {
    /// The networks, and how full each is.
    package static let networks = Self(.read, "/v1/networks", reading: .stale).open(
        to: .readOnly)
    /// One network with its addresses and gaps.
    package static let network = Self(.read, "/v1/networks/addresses", reading: .stale).open(
        to: .readOnly)
    /// Declare a network that is in no settings file.
    package static let addNetwork = Self(.action, "/v1/networks/add").open(to: .changing)
    /// Change a network that was added so.
    package static let setNetwork = Self(.action, "/v1/networks/set").open(to: .changing)
    /// Remove a network that was added so.
    package static let removeNetwork = Self(.action, "/v1/networks/remove").open(to: .changing)
    /// Ask for some addresses of a network by ARP, and record the devices that answer.
    package static let scanNetwork = Self(.action, "/v1/networks/scan", isForwardable: true)
        .open(to: .changing)
    /// Guests, addresses, networks and records that match a text.
    package static let search = Self(.read, "/v1/search", reading: .stale).open(to: .readOnly)
    /// The addresses in use, and the claims.
    package static let addresses = Self(
        .read, "/v1/addresses", reading: .linearizable, isForwardable: true
    ).open(to: .claiming)
    /// The records and addresses of hosts that are provisioned through the Smart Proxies.
    package static let provisioned = Self(.read, "/v1/provisioned", reading: .linearizable)
        .open(to: .readOnly)
    package static let claimAddress = Self(.action, "/v1/addresses/claim", isForwardable: true)
        .open(to: .claiming)
    /// Confirm a claimed address, so that it does not expire.
    package static let confirmAddress = Self(.action, "/v1/addresses/confirm", isForwardable: true)
        .open(to: .claiming)
    /// Release a claimed address.
    package static let releaseAddress = Self(.action, "/v1/addresses/release", isForwardable: true)
        .open(to: .claiming)
}

// MARK: - The operator's edits

extension ControlOperation {
    /// Set a guest's name, aliases or addresses.
    package static let setGuest = Self(.action, "/v1/guests/{vmid}/set").open(to: .changing)
    /// Take them away again.
    package static let unsetGuest = Self(.action, "/v1/guests/{vmid}/unset").open(to: .changing)
    /// Give up guests that are not back after a restore.
    package static let forgetGuests = Self(.action, "/v1/missing-guests/forget").open(to: .changing)
    /// Add an entry for an address.
    package static let addEntry = Self(.action, "/v1/addresses/add").open(to: .changing)
    /// Change an entry.
    package static let setEntry = Self(.action, "/v1/addresses/set").open(to: .changing)
    /// Remove an entry.
    package static let removeEntry = Self(.action, "/v1/addresses/remove").open(to: .changing)
    /// Add and update entries from a table.
    package static let importEntries = Self(
        .action, "/v1/addresses/import", textLimit: EntryRequest.maximumFileOctets
    ).open(to: .changing)
    /// The entries as CSV.
    package static let exportEntries = Self(.read, "/v1/addresses/export", reading: .stale)
        .open(to: .readOnly)
    /// Take a recent change back.
    package static let undo = Self(.action, "/v1/undo").open(to: .changing)
}

// MARK: - Keys for dynamic updates

extension ControlOperation {
    /// The keys, without their secrets.
    package static let updateKeys = Self(.read, "/v1/keys", reading: .stale).open(to: .readOnly)
    /// Make a key. The answer has its secret.
    package static let addUpdateKey = Self(.action, "/v1/keys/add", access: .root)
    /// Change a key's rights. The answer has its secret.
    package static let setUpdateKey = Self(.action, "/v1/keys/set", access: .root)
    /// Remove a key with its records.
    package static let removeUpdateKey = Self(.action, "/v1/keys/remove", access: .root)
}

// MARK: - The page

extension ControlOperation {
    /// Make a link to the page that works once.
    package static let makeLink = Self(.action, "/v1/web/link")
    /// Use such a link up.
    package static let redeemLink = Self(.action, "/v1/web/redeem").open(to: .server)
}
