import Inventory
import ClusterState
import GuardedFiles
import NodeEnrolment

/// `removed.json` in the data directory: this node is no member any more, whatever its log says.
struct RemovalRecord: Equatable, Sendable {
    private static let fileName = MemberRoster.removedMarkerName

    private(set) var version: Int = Self.version
    /// The replica ID that was removed. A recovery gives the node a new one, which voids this
    /// record.
    let replica: UInt64
    /// The name of the member that reported the removal; `nil` if no member did.
    let toldBy: String?
    /// The time of that member's last recovery, in seconds since 1970.
    var recoveredSeconds: UInt64?
    /// The node is still listed as a member, but this data directory is an old copy.
    var isOldCopy: Bool?
    /// That member's addresses. An old copy may not have it in its state.
    var teller: JoinReply.Contact?
    /// For an old copy: that member's cluster has too few voters to go on without this node.
    var needsRecovery: Bool?

    /// Reads `removed.json`; `nil` if the node was not removed under this replica ID.
    static func read(
        for replica: UInt64, in directory: GuardedDirectory
    ) throws(OperationError) -> RemovalRecord? {
        let record = try read(
            fileName, in: directory, remedy: "run pipam reset to join again as a new member")
        return record?.replica == replica ? record : nil
    }

    func write(in directory: GuardedDirectory) throws(OperationError) {
        try directory.replace(Self.fileName, with: octets)
    }
}

extension RemovalRecord {
    /// Whether this says more than an earlier record: an old copy is named by a member, is removed,
    /// or turns out to be one of too many.
    func supersedes(_ earlier: RemovalRecord) -> Bool {
        guard earlier.isOldCopy == true else { return false }
        return isOldCopy != true || earlier.toldBy == nil && toldBy != nil
            || needsRecovery == true && earlier.needsRecovery != true
    }

    /// Records what another node has reported.
    init(replica: UInt64, by report: MembershipReport, of sender: NodeID, isOldCopy: Bool) {
        self.init(
            replica: replica, toldBy: report.shownName, recoveredSeconds: report.recoveredSeconds)
        teller = report.contact(of: sender).map { contact in
            var bounded = contact
            bounded.addresses = contact.addresses.prefix(MemberAddress.maximumCount)
                .compactMap { MemberAddress($0)?.text }
            return bounded
        }
        if isOldCopy { (self.isOldCopy, needsRecovery) = (true, report.standing?.hasTooFewVoters) }
    }
}

extension RemovalRecord: VersionedDocument {
    static let version = 1
    static let maximumOctets = 4_096

    var validationError: String? { nil }
}
