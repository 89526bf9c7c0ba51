/// What a change in the history is about, as values. Programs read these, and not the item's texts.
package struct HistoryValues: Codable, Hashable, Sendable {
    /// What has changed.
    /// - Name: HistoryTopic
    package enum Topic: String, Codable, Hashable, Sendable, CaseIterable {
        case recordSet = "record_set"
        case recordComment = "record_comment"
        /// A record set of an update key that is kept, but not published.
        case unpublishedRecordSet = "unpublished_record_set"
        /// The record sets of a command that the history only counts.
        case furtherRecordSets = "further_record_sets"
        case zone
        /// The fields of a zone's SOA record.
        case soa
        /// A guest's name in Proxmox and its host, or its end.
        case guest
        case guestAddress = "guest_address"
        case guestHidden = "guest_hidden"
        case guestShown = "guest_shown"
        /// A guest has taken the place of the one in `key`.
        case guestMoved = "guest_moved"
        /// What the operator has set for a guest.
        case guestOverrides = "guest_overrides"
        case claim
        /// The claim with which `address add` finds a network's next address.
        case interimClaim = "interim_claim"
        case entry
        case device
        case setting
        case networkSetting = "network_setting"
        /// A setting whose change waits for approval.
        case waitingSetting = "waiting_setting"
        case updateKey = "update_key"
        case updateKeySecret = "update_key_secret"
        case dnssecKey = "dnssec_key"
        /// An approval, a release of the brake, or a pause.
        case publishing
        case publishingResumed = "publishing_resumed"
        case unsignedZoneAllowed = "unsigned_zone_allowed"
        case founding
        case site
        case level
        case restore
        case clock
        case memberJoined = "member_joined"
        case memberReplaced = "member_replaced"
        case memberRemoved = "member_removed"
        case replacementAllowed = "replacement_allowed"
        /// A member goes on without the others.
        case recovery
        case muting
        case resolver
    }

    /// A thing's values at one moment. Those that it lacks are missing.
    /// - Name: HistoryState
    package struct State: Codable, Hashable, Sendable {
        /// The name of a guest or an entry.
        package var name: String?
        /// A guest's host.
        package var host: String?
        /// Whom a claim is for.
        package var holder: String?
        /// The MAC address of an entry or a device.
        package var mac: String?
        /// The second name of an entry, to which its PTR record leads.
        package var reverseName: String?
        /// The link of a guest or an entry.
        package var link: String?
        /// The note of an entry.
        package var note: String?
        /// The aliases of a guest or an entry.
        package var aliases: [String]?
        /// The addresses of an A or AAAA record set, or those that are set for a guest.
        package var addresses: [String]?

        package init(
            name: String? = nil, host: String? = nil, holder: String? = nil, mac: String? = nil,
            aliases: [String] = [], addresses: [String] = []
        ) {
            self.name = name
            self.host = host
            self.holder = holder
            self.mac = mac
            self.aliases = aliases.isEmpty ? nil : aliases
            self.addresses = addresses.isEmpty ? nil : addresses
        }
    }

    /// What has changed.
    package let topic: Topic
    /// Which one: a record set's type, a network's name, a problem's code, or a level.
    package var key: String?
    /// Which part of it: a network's field, or the subject of a problem.
    package var part: String?
    /// The values before the change; missing if the thing was not there, or has none.
    package var before: State?
    /// The values after the change; missing if the thing is gone, or has none.
    package var after: State?
    /// The update key that has made the change.
    package var updateKey: String?
    /// The Foreman that has asked for the change.
    package var requester: String?

    package init(
        _ topic: Topic, key: String? = nil, part: String? = nil, before: State? = nil,
        after: State? = nil
    ) {
        self.topic = topic
        self.key = key
        self.part = part
        self.before = before
        self.after = after
    }
}

extension HistoryValues.Topic {
    /// The coarser kind that items have always had.
    package var kind: HistoryItem.Kind {
        switch self {
        case .recordSet, .recordComment, .unpublishedRecordSet, .furtherRecordSets: .record
        case .zone, .soa: .zone
        case .guest, .guestAddress, .guestHidden, .guestShown, .guestMoved, .guestOverrides: .guest
        case .claim, .interimClaim, .entry: .claim
        case .device: .device
        case .setting, .networkSetting, .waitingSetting, .updateKey, .updateKeySecret: .setting
        case .dnssecKey: .key
        case .publishing, .publishingResumed, .unsignedZoneAllowed: .publishing
        case .founding, .site, .level, .restore, .clock, .memberJoined, .memberReplaced,
            .memberRemoved,
            .replacementAllowed, .recovery, .muting, .resolver:
            .cluster
        }
    }
}
