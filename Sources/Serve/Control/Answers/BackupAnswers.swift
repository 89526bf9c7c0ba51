/// The answer of `POST /v1/restore`: what was restored, or would be in a dry run.
package struct RestoreAnswer: Codable, Hashable, Sendable {
    /// The log index of the state that this answer describes.
    package let index: UInt64
    /// Nothing was changed.
    package let isDryRun: Bool
    package let cluster: String
    /// When the backup was made, in seconds since 1970.
    package let time: UInt64
    /// The hosts that were members of the cluster that was backed up.
    package let members: [String]
    /// How many static zones there are.
    package let zones: Int
    /// How many static record sets there are.
    package let records: Int
    /// How many claimed addresses there are.
    package let claims: Int
    /// How many zones are signed with the keys that they had.
    package let signedZones: Int
    /// How many settings differ from those before.
    package let settings: Int
    /// What a person has to do.
    package let problems: [ReportedProblem]
    /// How many guests there are.
    package var guests: Int?
    /// How many record sets of Foreman's there are.
    package var provisionedRecords: Int?
    /// How many addresses Foreman has reserved.
    package var reservations: Int?
    /// The backup's settings in TOML; missing unless the file that counts has others.
    package var settingsFile: String?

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
    package let index: UInt64
    package let vmid: UInt32
    /// The guest is not published any more.
    package let isHidden: Bool
    /// The names that were removed or published.
    package let names: [String]
    package var edit: EditReport?

    package init(index: UInt64, vmid: UInt32, isHidden: Bool, names: [String]) {
        self.index = index
        self.vmid = vmid
        self.isHidden = isHidden
        self.names = names
    }
}
