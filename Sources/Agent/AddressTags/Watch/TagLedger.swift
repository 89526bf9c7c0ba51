import GuardedFiles

/// `address-tags.json` in the data directory: notices when something else keeps removing a guest's
/// address tags. Terraform does so, and may reboot the guest each time.
struct TagLedger: VersionedDocument, Equatable {
    struct Entry: Codable, Equatable {
        /// The guest's address tags when they were last right.
        var tags: [String] = []
        /// When something else last removed one, in seconds since 1970.
        var removed: Int64?
        /// pipam does not write until a person has put the tags back.
        var isStopped = false

        /// Records that the guest has the right tags, and resumes writing if it was stopped.
        mutating func confirm(_ tags: [String]) {
            self = Entry(tags: tags, removed: isStopped ? nil : removed)
        }

        /// Counts a removal if tags are missing. Older tags in their place come from a rollback.
        mutating func compare(with present: [String], at seconds: Int64) {
            guard Set(present).isStrictSubset(of: tags) else { return }
            let isRepeated = removed.map { seconds - $0 < TagLedger.weekSeconds } ?? false
            self = Entry(removed: seconds, isStopped: isRepeated)
        }
    }

    static let version: Int = 1
    static let maximumOctets = 32 << 20
    static let fileName = "address-tags.json"
    private static let weekSeconds: Int64 = 7 * 86_400

    var version: Int = Self.version
    /// Keyed by VMID.
    var guests: [Int: Entry] = [:]

    var validationError: String? { nil }

    subscript(vmid: UInt32) -> Entry {
        get { guests[Int(vmid)] ?? Entry() }
        set { guests[Int(vmid)] = newValue == Entry() ? nil : newValue }
    }
}
