/// The answer of `POST /v1/restore`: what was restored, or would be in a dry run.
package struct RestoreAnswer: Codable, Hashable, Sendable {
    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// Whether it was a dry run, which changes nothing.
    package let isDryRun: Bool
    /// The id of the cluster that the backup was made of.
    package let cluster: String
    /// When the backup was made, in seconds since 1970.
    package let time: UInt64
    /// The hosts that were members of the cluster that was backed up.
    package let members: [String]
    /// The number of static zones in the backup.
    package let zones: Int
    /// The number of static record sets in the backup.
    package let records: Int
    /// The number of claimed addresses in the backup.
    package let claims: Int
    /// The number of signed zones in the backup. They keep their keys.
    package let signedZones: Int
    /// The number of settings that the restore changes.
    package let settings: Int
    /// What needs attention after the restore.
    package let problems: [ReportedProblem]
    /// The number of guests in the backup.
    package var guests: Int?
    /// The number of Foreman's record sets in the backup.
    package var provisionedRecords: Int?
    /// The number of Foreman's reservations in the backup.
    package var reservations: Int?
    /// The backup's settings in TOML; missing unless the file that counts has others.
    package var settingsFile: String?
    /// This cluster's edits that the backup lacks, and that stay as they are; the first 200.
    package var kept: [String]?
    /// The number of all such edits.
    package var keptCount: Int?

    /// The most edits that are listed.
    package static let keptLimit = 200

    package init(
        index: UInt64, isDryRun: Bool, cluster: String, time: UInt64, members: [String] = [],
        zones: Int, records: Int, claims: Int, signedZones: Int, settings: Int,
        problems: [ReportedProblem] = []
    ) {
        self.index = index
        self.isDryRun = isDryRun
        self.cluster = cluster
        self.time = time
        self.members = members
        self.zones = zones
        self.records = records
        self.claims = claims
        self.signedZones = signedZones
        self.settings = settings
        self.problems = problems
    }
}

/// The answer of `POST /v1/guests/{vmid}/hide` and `.../unhide`.
package struct GuestHideAnswer: EditResponse, Codable, Hashable {
    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// The guest's number in Proxmox.
    package let vmid: UInt32
    /// Whether the guest is hidden, so that none of its names and addresses are published.
    package let isHidden: Bool
    /// The names that were removed from the zones, or published again.
    package let names: [String]
    package var edit: EditReport?

    package init(index: UInt64, vmid: UInt32, isHidden: Bool, names: [String]) {
        self.index = index
        self.vmid = vmid
        self.isHidden = isHidden
        self.names = names
    }
}
