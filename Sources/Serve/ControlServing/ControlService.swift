package import Control

/// What the agent supplies for the control API: one method for each route. The server has checked
/// the syntax and limits of the arguments; the service checks whether things exist.
///
/// A method throws `notFound`, `conflict` or `unavailable` with a remedy. It may be called by
/// several tasks at a time, and is cancelled when the request's deadline is over.
package protocol ControlService: Sendable {
    /// The events of `GET /v1/events`, to which the agent appends.
    var events: EventBuffer { get }

    /// The state of the agent.
    func status() async throws(ControlError) -> StatusAnswer

    /// The results of all health checks.
    func health() async throws(ControlError) -> HealthAnswer

    /// The guests that a filter selects: all of them, or those with a name in Proxmox or DNS.
    func guests(
        named name: String?, matching filter: ListFilter
    ) async throws(ControlError) -> GuestListAnswer

    /// One guest, by its number.
    func guest(_ vmid: UInt32) async throws(ControlError) -> GuestAnswer

    /// Bridges and uplinks with the guests on them, of one host or of all. `notFound` for an
    /// unknown host.
    func topology(of node: String?) async throws(ControlError) -> TopologyAnswer

    /// The hosts of Proxmox, and the members of the cluster.
    func hosts() async throws(ControlError) -> HostListAnswer

    /// The guests that have a name, sorted by number.
    func namedGuests(_ choice: GuestChoice) async throws(ControlError) -> [NamedGuest]

    /// Makes a link to the page that works once. `conflict` if this host serves no page.
    func makeLink() async throws(ControlError) -> LinkAnswer

    /// Uses a link up. `notFound` if it was used or has expired.
    func redeemLink(_ code: String) async throws(ControlError) -> LinkOwner

    /// All zones.
    func zones() async throws(ControlError) -> ZoneListAnswer

    /// One zone with its records.
    ///
    /// - `name`: in lower case, with the dot at the end.
    func zone(_ name: String) async throws(ControlError) -> ZoneAnswer

    /// One zone as a zone file (RFC 1035 section 5), the SOA record first.
    ///
    /// - `name`: in lower case, with the dot at the end.
    func zoneFile(_ name: String) async throws(ControlError) -> String

    /// The records that a query selects.
    func records(_ query: RecordQuery) async throws(ControlError) -> RecordListAnswer

    /// The zones and name servers that resolvers need to forward queries to the agents.
    func forwarding() async throws(ControlError) -> ForwardingAnswer

    /// The changes that are due, for each zone of each provider that a query selects.
    func plan(_ query: PlanQuery) async throws(ControlError) -> PlanAnswer

    /// Approves plans and carries them out.
    func apply(_ request: ApplyRequest) async throws(ControlError) -> ApplyAnswer

    /// Puts our mark on entries that people made and that equal ours.
    func adopt(_ request: AdoptRequest) async throws(ControlError) -> AdoptAnswer

    /// The conflicts that only a person can solve.
    func conflicts() async throws(ControlError) -> ConflictListAnswer

    /// Reads all guests of the cluster once.
    func collect() async throws(ControlError) -> CollectAnswer

    /// Stops or resumes writing to providers.
    func setPublishing(isPaused: Bool) async throws(ControlError) -> PublishingAnswer

    /// Compares all zones with the providers, and corrects differences.
    func reconcile(_ request: ReconcileRequest) async throws(ControlError) -> ReconcileAnswer

    /// Removes all entries of ours from the providers, and pauses publishing.
    func clean(_ request: CleanRequest) async throws(ControlError) -> CleanAnswer

    // MARK: History and backups

    /// Changes with their authors, from this host's files and, where they have gaps, from other
    /// members'.
    func history(_ query: HistoryQuery) async throws(ControlError) -> HistoryAnswer

    /// The replicated state, as a text that `restore` accepts.
    func backup(_ request: BackupRequest) async throws(ControlError) -> String

    /// Restores a backup of another cluster. `conflict` unless this cluster is empty.
    ///
    /// - `text`: the backup, at most `RestoreRequest.maximumOctets`.
    func restore(
        _ request: RestoreRequest, text: [UInt8]
    ) async throws(ControlError) -> RestoreAnswer

    /// Stops publishing a guest until `unhideGuest`.
    func hideGuest(
        _ vmid: UInt32, _ request: GuestHideRequest
    ) async throws(ControlError) -> GuestHideAnswer

    /// Publishes a guest again.
    func unhideGuest(_ vmid: UInt32) async throws(ControlError) -> GuestHideAnswer

    // MARK: The operator's edits

    /// Sets a guest's name, aliases or addresses.
    func setGuest(_ vmid: UInt32, _ request: GuestSetRequest) async throws(ControlError)
        -> EditAnswer

    /// Takes them away again.
    func unsetGuest(_ vmid: UInt32, _ request: GuestUnsetRequest) async throws(ControlError)
        -> EditAnswer

    /// Gives up guests that are not back after a restore.
    func forgetGuests(_ request: ForgetRequest) async throws(ControlError) -> EditAnswer

    /// Adds an entry for an address.
    func addEntry(_ request: EntryRequest) async throws(ControlError) -> EditAnswer

    /// Changes the fields of an entry that the request names.
    func setEntry(_ request: EntryRequest) async throws(ControlError) -> EditAnswer

    /// Removes an entry with its records.
    func removeEntry(_ request: EntryRequest) async throws(ControlError) -> EditAnswer

    /// Adds and updates entries from a table or a hosts file.
    func importEntries(text: [UInt8], dryRun: Bool) async throws(ControlError) -> EditAnswer

    /// The entries as CSV.
    func exportEntries() async throws(ControlError) -> String

    /// Takes a recent change back.
    func undo(_ request: UndoRequest) async throws(ControlError) -> EditAnswer

    // MARK: The cluster

    /// Throws `unavailable` while a starting agent has not loaded its state. The server calls it
    /// before every request but those for status, health and the cluster.
    func awaitState() async throws(ControlError)

    /// Waits until this node's state includes everything that was agreed before the call (Raft's
    /// ReadIndex), so that what is read after it is linearizable. The server calls it before every
    /// question for which `stale` is false. Throws `unavailable` without a quorum.
    func catchUp() async throws(ControlError)

    /// The state of the cluster as this node sees it.
    func clusterStatus() async throws(ControlError) -> ClusterStatusAnswer

    /// The members of the cluster.
    func clusterMembers() async throws(ControlError) -> ClusterMembersAnswer

    /// Makes a token that lets one host join.
    func makeToken(_ request: ClusterTokenRequest) async throws(ControlError) -> ClusterTokenAnswer

    /// Makes this host join a cluster. `conflict` if it belongs to one.
    func join(_ request: ClusterJoinRequest) async throws(ControlError) -> ClusterJoinAnswer

    /// Transfers leadership if necessary and leaves the cluster. `conflict` for the last member
    /// and, unless forced, if too few of the other voters answer to be a majority.
    func leave(_ request: ClusterLeaveRequest) async throws(ControlError) -> MembershipAnswer

    /// Removes another member. `conflict` if that would lose the quorum, unless forced.
    func remove(_ request: ClusterRemoveRequest) async throws(ControlError) -> MembershipAnswer

    /// Lets a reinstalled host take the place of the member that has its name.
    func replace(_ request: ClusterReplaceRequest) async throws(ControlError)
        -> ClusterReplaceAnswer

    /// Makes another voter the leader.
    func transfer(
        _ request: ClusterTransferRequest
    ) async throws(ControlError) -> ClusterTransferAnswer

    /// Makes this node a cluster of one with all its data. The server has checked that the operator
    /// confirmed the loss of the majority. `conflict` if there is a leader.
    func recover(_ request: ClusterRecoverRequest) async throws(ControlError)
        -> ClusterRecoverAnswer

    // MARK: Settings

    /// The differences between this host's file and the cluster's settings.
    func configDifference() async throws(ControlError) -> ConfigDifferenceAnswer

    /// Proposes the shared settings of this host's file.
    func applyConfig() async throws(ControlError) -> ConfigApplyAnswer

    /// Discards settings that wait for approval. `conflict` if there are none.
    func withdrawConfig() async throws(ControlError) -> ConfigWithdrawAnswer

    // MARK: Addresses

    /// Claims an address, or returns the one that the key has. Throws `addressConflict`, `notFound`
    /// for a subnet that is not in the settings, and `unknownOutcome` if the cluster did not
    /// answer.
    func claimAddress(_ request: AddressClaimRequest) async throws(ControlError) -> AddressAnswer

    /// Confirms a claimed address, so that it does not expire. Throws as `claimAddress` does.
    func confirmAddress(_ request: AddressSettleRequest) async throws(ControlError) -> AddressAnswer

    /// Releases an address. It is no error if the key has none.
    func releaseAddress(
        _ request: AddressSettleRequest
    ) async throws(ControlError) -> AddressReleaseAnswer

    /// The networks, and how full each is.
    func networks() async throws(ControlError) -> NetworkListAnswer

    /// One network with its addresses and gaps. `notFound` for an unknown name.
    func network(_ query: NetworkQuery) async throws(ControlError) -> NetworkAnswer

    /// One step of a scan. `conflict` if no host has an address in the network.
    func scanNetwork(_ request: NetworkScanRequest) async throws(ControlError) -> NetworkScanAnswer

    /// Declares a network. `conflict` if a file or another command has declared it otherwise.
    func addNetwork(_ request: NetworkRequest) async throws(ControlError) -> NetworkChangeAnswer

    /// Changes a network that a command has added. `conflict` for one of the settings file.
    func setNetwork(_ request: NetworkRequest) async throws(ControlError) -> NetworkChangeAnswer

    /// Removes such a network. Throws as `setNetwork` does.
    func removeNetwork(
        _ request: NetworkRemoveRequest
    ) async throws(ControlError) -> NetworkChangeAnswer

    /// Guests, addresses, networks and records that match a text.
    func search(_ query: SearchQuery) async throws(ControlError) -> SearchAnswer

    /// The addresses in use and the claims that a query selects.
    func addresses(_ query: AddressQuery) async throws(ControlError) -> AddressListAnswer

    /// The records and addresses of provisioned hosts.
    func provisioned() async throws(ControlError) -> ProvisionedAnswer

    // MARK: Keys for dynamic updates

    /// The keys, without their secrets.
    func updateKeys() async throws(ControlError) -> UpdateKeyListAnswer

    /// Makes a key.
    func addUpdateKey(_ request: UpdateKeyRequest) async throws(ControlError) -> UpdateKeyAnswer

    /// Changes a key's rights.
    func setUpdateKey(_ request: UpdateKeyRequest) async throws(ControlError) -> UpdateKeyAnswer

    /// Removes a key with its records.
    func removeUpdateKey(_ name: String) async throws(ControlError) -> UpdateKeyAnswer

    // MARK: Static records

    /// Adds a static record. `invalid` for an impossible one, `conflict` for a name that a guest
    /// has, or if the existing records have another version than the request names.
    func addRecord(_ request: RecordAddRequest) async throws(ControlError) -> RecordChangeAnswer

    /// Replaces static records by one. As `addRecord`, and `notFound` if the one to replace is not
    /// there.
    func setRecord(_ request: RecordSetRequest) async throws(ControlError) -> RecordChangeAnswer

    /// Removes static records; `notFound` if there are none.
    func removeRecords(
        _ request: RecordRemoveRequest
    ) async throws(ControlError) -> RecordChangeAnswer

    /// Replaces a zone's static records by those of a zone file.
    ///
    /// - `text`: the zone file, at most `ZoneImportRequest.maximumOctets`.
    func importZone(
        _ request: ZoneImportRequest, text: [UInt8]
    ) async throws(ControlError) -> RecordChangeAnswer

    /// Makes a zone that has static records only.
    func addZone(_ request: ZoneAddRequest) async throws(ControlError) -> RecordChangeAnswer

    /// Removes a zone's static records, and the zone if it has no others.
    func removeZone(_ request: ZoneRemoveRequest) async throws(ControlError) -> RecordChangeAnswer

    /// Undoes the last import, addition or removal of a zone, except for what was changed since;
    /// `notFound` if none is kept.
    func undoZone(_ request: ZoneUndoRequest) async throws(ControlError) -> RecordChangeAnswer

    // MARK: Signing

    /// The signed zones, or one of them; `notFound` if it is not signed.
    ///
    /// - `zone`: in lower case, with the dot at the end.
    func signing(of zone: String?) async throws(ControlError) -> SigningListAnswer

    /// Starts to sign a zone. `conflict` if it is signed already.
    func enableSigning(
        _ request: SigningEnableRequest
    ) async throws(ControlError) -> SigningListAnswer

    /// Starts to replace a key. `conflict` while another one is being replaced.
    func rollKey(_ request: SigningRollRequest) async throws(ControlError) -> SigningListAnswer

    /// Notes that the parent has the DS record of a key.
    func confirmParent(_ request: SigningKeyRequest) async throws(ControlError)
        -> SigningListAnswer

    /// Asks for the removal of the DS records at the parent; once they are gone, ends the signing.
    func disableSigning(
        _ request: SigningDisableRequest
    ) async throws(ControlError) -> SigningListAnswer

    /// The metrics that `GET /metrics` of `MetricsServer` returns.
    func metrics() async -> [MetricFamily]
}
