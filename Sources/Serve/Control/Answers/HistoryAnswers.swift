package import Inventory

/// One change, with its author and reason: a line in the files of the history.
package struct HistoryItem: Codable, Hashable, Sendable {
    /// What was changed.
    /// - Name: HistoryKind
    package enum Kind: String, Codable, Hashable, Sendable, CaseIterable {
        /// A record set.
        case record
        /// A zone was added or removed.
        case zone
        /// A guest was created, moved to another host, removed or hidden.
        case guest
        /// An address was claimed or released, or its entry was changed.
        case claim
        /// A device that is no guest was first seen at an address, or was forgotten.
        case device
        /// A setting of the cluster.
        case setting
        /// Whether providers may be written to: approvals, the brake, a pause.
        case publishing
        /// A zone's key for DNSSEC.
        case key
        /// A member of the cluster, or the cluster itself.
        case cluster
    }

    /// The log entry that made the change, which is the same on every host.
    package let index: LogIndex
    /// When the change was made, in seconds since 1970.
    package let time: UInt64
    /// The host where a user asked for it, or whose agent did it by itself.
    package let host: String
    /// The user who asked for it; missing if an agent did it by itself.
    package let user: String?
    /// Who had logged in before `sudo` or `su` changed the user; missing if it is the same.
    package let login: String?
    /// The request, or the event that caused the change.
    package let cause: String
    /// The reason in the operator's words.
    package let comment: String?
    /// The kind of object that changed.
    package let kind: Kind
    /// The name of what was changed.
    package let subject: String
    /// The state before the change; empty if the object did not exist.
    package let from: [String]
    /// The state after the change; empty if the object was removed.
    package let to: [String]
    /// The zone that it belongs to, with the dot at the end.
    package let zone: String?
    /// The domain name that it concerns.
    package let name: String?
    /// The address that it concerns.
    package let address: String?
    /// The number of the guest that it concerns.
    package let guest: UInt32?
    /// The guest's site; missing while there is only one.
    package let site: String?
    /// For an edit of a guest, its name in Proxmox at that time; missing in items that were stored
    /// before 0.7.0.
    package var guestName: String?
    /// The change as values; missing in items that were stored before 0.8.0.
    package var values: HistoryValues?

    /// An item of this version, with its values.
    package init(
        _ origin: Origin, _ values: HistoryValues, _ subject: String, from: [String] = [],
        to: [String] = [], zone: String? = nil, name: String? = nil, address: String? = nil,
        guest: VMID? = nil
    ) {
        self.init(
            origin, values.topic.kind, subject, from: from, to: to, zone: zone, name: name,
            address: address, guest: guest)
        self.values = values
        self.values?.updateKey = origin.updateKey
        self.values?.requester = origin.requester
    }

    /// An item without values, as earlier versions wrote it.
    package init(
        _ origin: Origin, _ kind: Kind, _ subject: String, from: [String] = [], to: [String] = [],
        zone: String? = nil, name: String? = nil, address: String? = nil, guest: VMID? = nil
    ) {
        index = origin.index
        time = origin.time
        host = origin.host
        user = origin.user
        login = origin.login
        cause = origin.cause
        comment = origin.comment
        self.kind = kind
        self.subject = subject
        self.from = from
        self.to = to
        self.zone = zone
        self.name = name
        self.address = address
        self.guest = guest?.number
        site = guest?.site.key
    }

    /// Whether this item records the temporary claim with which `address add` finds a network's
    /// next address. Such an item is noise, since the entry has an item of its own.
    package var isInterimClaim: Bool {
        if let values { return values.topic == .interimClaim }
        // These are the words that versions before 0.8.0 have stored.
        return cause == "addresses add" && subject.hasPrefix("address ")
            && (from + to).contains { $0.hasPrefix("new entry ") }
    }

    /// The time, host, author and reason that all changes of one command share.
    package struct Origin: Hashable, Sendable {
        package var index: UInt64
        package var time: UInt64
        package var host: String
        package var user: String?
        package var login: String?
        package var cause: String
        package var comment: String?
        package var updateKey: String?
        package var requester: String?

        package init(
            index: UInt64, time: UInt64, host: String, user: String? = nil, login: String? = nil,
            cause: String, comment: String? = nil
        ) {
            self.index = index
            self.time = time
            self.host = host
            self.user = user
            self.login = login
            self.cause = cause
            self.comment = comment
        }
    }
}

/// A range of log entries that a host never had, since it joined later, or was away for so long
/// that it got a snapshot instead.
package struct HistoryGap: Codable, Hashable, Sendable {
    /// The last entry before the gap; 0 for the beginning of the cluster.
    package let after: LogIndex
    /// The last entry in the gap.
    package let until: LogIndex
    /// When the gap ended, in seconds since 1970.
    package let time: UInt64

    package init(after: UInt64, until: UInt64, time: UInt64) {
        self.after = after
        self.until = until
        self.time = time
    }
}

/// The answer of `GET /v1/history`.
package struct HistoryAnswer: Codable, Hashable, Sendable {
    /// The last log entry that this host's history covers.
    package let index: LogIndex
    /// Oldest first.
    package var items: [HistoryItem]
    /// Whether there are more changes than the limit allows.
    package var isCut: Bool
    /// The beginning of the history that was found, in seconds since 1970; missing if it reaches
    /// back to the beginning of the cluster.
    package var begins: UInt64?
    /// Gaps in the history after that time; with `after`, also from there to that time.
    package var gaps: [HistoryGap]
    /// The other hosts that were asked to fill gaps, and answered.
    package var hosts: [String]
    /// If the query is about an address: who has it now, in each routing domain.
    package var holders: [AddressRow]?
    /// The listed changes that `POST /v1/undo` can take back.
    package var undoable: [LogIndex]?
    /// What a brief answer leaves out; missing if it leaves out nothing.
    package var unlisted: [UnlistedChanges]?

    package init(
        index: UInt64, items: [HistoryItem] = [], isCut: Bool = false, begins: UInt64? = nil,
        gaps: [HistoryGap] = [], hosts: [String] = []
    ) {
        self.index = index
        self.items = items
        self.isCut = isCut
        self.begins = begins
        self.gaps = gaps
        self.hosts = hosts
    }
}

/// Changes of one log entry that a brief answer only counts.
package struct UnlistedChanges: Codable, Hashable, Sendable {
    /// The log entry.
    package let index: LogIndex
    /// How many of its changes are not listed.
    /// - Schema: {minimum: 1}
    package let count: Int

    package init(index: UInt64, count: Int) {
        self.index = index
        self.count = count
    }
}
