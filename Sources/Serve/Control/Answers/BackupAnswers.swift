package import Inventory

/// When this host last made a backup.
package struct BackupStatus: Codable, Hashable, Sendable {
    /// When its newest backup of this cluster was made, in seconds since 1970; missing if there is
    /// none.
    package let newestAt: UInt64?
    /// Whether the daily backups are on; missing if pipam runs without the package's timer.
    package let isDaily: Bool?

    package init(newestAt: UInt64?, isDaily: Bool?) {
        self.newestAt = newestAt
        self.isDaily = isDaily
    }
}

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
    /// What the backup holds, in the words of its file's head.
    package var holds: String?
    /// The backup's settings as a file, usually in TOML; missing unless this host has others.
    package var settingsFile: String?
    /// How `settingsFile` is put in place; missing if that has to be done by hand.
    package var settingsPlacement: SettingsPlacement?
    /// The secrets of other servers that the backup's settings need, and that it does not hold.
    package var secrets: [NeededSecret]?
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

extension RestoreAnswer {
    /// Where the settings of a backup go on this host, and what goes with them.
    package struct SettingsPlacement: Codable, Hashable, Sendable {
        /// The file that counts: the shared one, or without one the host's own.
        package let path: String
        /// The dotted keys that the settings replace in the host's own file; missing for a shared
        /// file, which is replaced as a whole.
        package let replacedKeys: [String]?
        /// The CAs that providers' `ca_file` named.
        package let authorities: [SavedAuthorities]

        package init(path: String, replacedKeys: [String]?, authorities: [SavedAuthorities]) {
            self.path = path
            self.replacedKeys = replacedKeys
            self.authorities = authorities
        }
    }

    /// The content of a provider's `ca_file`.
    package struct SavedAuthorities: Codable, Hashable, Sendable {
        /// The provider's table in the settings, from the root.
        package let table: [String]
        /// The certificates, in PEM form.
        package let pem: String

        package init(table: [String], pem: String) {
            self.table = table
            self.pem = pem
        }
    }

    /// A secret of another server.
    package struct NeededSecret: Codable, Hashable, Sendable {
        /// The table of the settings that has `key`, from the root.
        package let table: [String]
        /// The key of the secret itself; with `_file` appended, the key that names a file.
        package let key: String
        /// The name of its usual file.
        package let fileName: String
        /// Whether this host's agent has a secret for that key.
        package let isPresent: Bool

        package init(table: [String], key: String, fileName: String, isPresent: Bool) {
            self.table = table
            self.key = key
            self.fileName = fileName
            self.isPresent = isPresent
        }
    }
}

/// The answer of `POST /v1/guests/{vmid}/hide` and `.../unhide`.
package struct GuestHideAnswer: GuestReference, EditResponse, Codable, Hashable {
    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// The guest's number in Proxmox.
    package let vmid: UInt32
    /// The guest's site; missing while there is only one.
    package let site: String?
    /// Whether the guest is hidden, so that none of its names and addresses are published.
    package let isHidden: Bool
    /// The names that were removed from the zones, or published again.
    package let names: [String]
    package var edit: EditReport?

    package init(index: UInt64, vmid: VMID, isHidden: Bool, names: [String]) {
        self.index = index
        self.vmid = vmid.number
        site = vmid.site.key
        self.isHidden = isHidden
        self.names = names
    }
}
