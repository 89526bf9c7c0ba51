/// A request to the agent, with the type of its answer.
package struct ControlCall<Answer: Decodable & Sendable>: Sendable {
    /// The path and query of the URL.
    package let target: String
    /// The JSON object or text to send; `nil` for a question.
    package let body: [UInt8]?
    /// The media type of `body`.
    private(set) var bodyType = "application/json"
    /// Whether the request changes something or has the cluster read.
    package var isAction: Bool { body != nil }
    /// Whether the longer deadline of actions applies.
    package let isLong: Bool

    private init(target: String, body: [UInt8]?, isLong: Bool) {
        self.target = target
        self.body = body
        self.isLong = isLong
    }

    /// A request without a message: path and query say everything.
    ///
    /// - `name`: replaces the name in braces in the path.
    init(
        _ operation: ControlOperation, in name: String? = nil,
        _ query: KeyValuePairs<String, String?> = [:]
    ) {
        var path = operation.path
        if let name, let start = path.firstIndex(of: "{"), let end = path.firstIndex(of: "}") {
            path.replaceSubrange(start...end, with: PercentCoding.encoded(name))
        }
        let parts = query.compactMap { name, value in
            value.map { "\(name)=\(PercentCoding.encoded($0))" }
        }
        target = parts.isEmpty ? path : "\(path)?\(parts.joined(separator: "&"))"
        body = operation.kind == .action ? [] : nil
        isLong = operation.isLong
    }

    /// An action with a message as JSON.
    init(
        _ action: ControlOperation, in name: String? = nil, sending request: some Encodable
    ) throws(ControlError) {
        self.init(
            target: Self(action, in: name).target, body: try JSONText.encode(request), isLong: true)
    }

    /// An action with a text, such as a zone file.
    init(
        _ action: ControlOperation, _ query: KeyValuePairs<String, String?>, text: [UInt8]
    ) {
        self.init(target: Self(action, query).target, body: text, isLong: true)
        bodyType = "text/plain"
    }

    /// The same question with the parameter `stale`, which says how replicated state is read:
    /// `true` for what the node has at once, `false` for all that was agreed before. Only for
    /// questions that have this parameter in the OpenAPI document.
    package func reading(stale isStale: Bool) -> Self {
        adding(["stale": "\(isStale)"])
    }

    /// The same question about guests, addresses or records, for those that a filter selects.
    package func matching(_ filter: ListFilter) -> Self {
        adding([
            "host": filter.host, "network": filter.network, "vlan": filter.vlan?.description,
            "tag": filter.tag, "pool": filter.pool, "state": filter.state?.rawValue,
        ])
    }

    private func adding(_ query: KeyValuePairs<String, String?>) -> Self {
        var target = target
        for case (let name, let value?) in query {
            let mark = target.utf8.contains(UInt8(ascii: "?")) ? "&" : "?"
            target += "\(mark)\(name)=\(PercentCoding.encoded(value))"
        }
        return Self(target: target, body: body, isLong: isLong)
    }
}

extension ControlCall<StatusAnswer> {
    /// The agent's state, and what a person has to do.
    package static var status: Self { Self(.status) }
}

extension ControlCall<HealthAnswer> {
    /// Whether the agent works properly.
    package static var health: Self { Self(.health) }
}

extension ControlCall<GuestListAnswer> {
    package static var guests: Self { Self(.guests) }
    /// Guests with this name in Proxmox, and those that claim it in DNS.
    static func guests(named name: String) -> Self { Self(.guests, ["name": name]) }
}

extension ControlCall<GuestAnswer> {
    /// One guest with its names and addresses.
    package static func guest(_ vmid: UInt32) -> Self { Self(.guest, in: "\(vmid)") }
}

extension ControlCall<TopologyAnswer> {
    /// Bridges and uplinks with the guests on them, of one host or, for `nil`, of all.
    package static func topology(of node: String?) -> Self {
        Self(.topology, ["node": node])
    }
}

extension ControlCall<ZoneListAnswer> {
    package static var zones: Self { Self(.zones) }
}

extension ControlCall<ZoneAnswer> {
    /// One zone with its records.
    package static func zone(_ name: String) -> Self {
        Self(.zone, in: name)
    }
}

extension ControlCall<String> {
    /// One zone as a zone file.
    package static func zoneFile(_ name: String) -> Self {
        Self(.zoneFile, in: name)
    }
}

extension ControlCall<RecordListAnswer> {
    /// The records that match a query, with their state at the providers.
    package static func records(_ query: RecordQuery) -> Self {
        Self(
            .records,
            ["zone": query.zone, "name": query.name, "type": query.type]
        ).matching(query.filter)
    }
}

extension ControlCall<HistoryAnswer> {
    /// Changes, with who made them and when.
    package static func history(_ query: HistoryQuery) -> Self {
        Self(
            .history,
            [
                "about": query.about, "since": query.since.map(String.init),
                "after": query.after.map(String.init), "limit": "\(query.limit)",
                "wait": query.waits ? "true" : nil, "own": query.isOwn ? "true" : nil,
            ])
    }
}

extension ControlCall<String> {
    /// The replicated state as a text for `restore`.
    package static func backup(_ request: BackupRequest) throws(ControlError) -> Self {
        try Self(.backup, sending: request)
    }
}

extension ControlCall<RestoreAnswer> {
    /// Restores a backup of another cluster into this one, which is empty.
    package static func restore(_ request: RestoreRequest, text: [UInt8]) -> Self {
        Self(.restore, ["dry_run": "\(request.dryRun)"], text: text)
    }
}

extension ControlCall<GuestHideAnswer> {
    /// Stops publishing a guest.
    package static func hideGuest(
        _ vmid: UInt32, _ request: GuestHideRequest
    ) throws(ControlError) -> Self {
        try Self(.hideGuest, in: "\(vmid)", sending: request)
    }

    /// Publishes a guest again.
    package static func unhideGuest(_ vmid: UInt32) -> Self {
        Self(.unhideGuest, in: "\(vmid)")
    }
}

extension ControlCall<PlanAnswer> {
    /// The changes that are due at the providers.
    package static func plan(_ query: PlanQuery) -> Self {
        Self(.plan, ["provider": query.provider, "zone": query.zone])
    }
}

extension ControlCall<ConflictListAnswer> {
    /// Conflicts that only a person can solve.
    package static var conflicts: Self { Self(.conflicts) }
}

extension ControlCall<ApplyAnswer> {
    /// Approves plans and has them carried out.
    package static func apply(_ request: ApplyRequest) throws(ControlError) -> Self {
        try Self(.applyPlan, sending: request)
    }
}

extension ControlCall<AdoptAnswer> {
    /// Takes over entries that people made and that equal ours.
    package static func adopt(_ request: AdoptRequest) throws(ControlError) -> Self {
        try Self(.adopt, sending: request)
    }
}

extension ControlCall<CollectAnswer> {
    /// Has the agent read all guests of the cluster.
    package static var collect: Self { Self(.collect) }
}

extension ControlCall<PublishingAnswer> {
    /// Stops or resumes writing to providers.
    package static func setPublishing(isPaused: Bool) -> Self {
        Self(isPaused ? .pausePublishing : .resumePublishing)
    }
}

extension ControlCall<ReconcileAnswer> {
    /// Compares all zones with the providers and corrects them.
    package static func reconcile(_ request: ReconcileRequest) throws(ControlError) -> Self {
        try Self(.reconcile, sending: request)
    }
}

extension ControlCall<RecordChangeAnswer> {
    /// Adds a static record to those that exist.
    package static func addRecord(_ request: RecordAddRequest) throws(ControlError) -> Self {
        try Self(.addRecord, sending: request)
    }

    /// Replaces the static records of a name and type, or one of them.
    package static func setRecord(_ request: RecordSetRequest) throws(ControlError) -> Self {
        try Self(.setRecord, sending: request)
    }

    /// Removes static records.
    package static func removeRecords(_ request: RecordRemoveRequest) throws(ControlError) -> Self {
        try Self(.removeRecords, sending: request)
    }

    /// Replaces a zone's static records by those of a zone file.
    package static func importZone(_ request: ZoneImportRequest, text: [UInt8]) -> Self {
        Self(
            .importZone,
            [
                "zone": request.zone, "version": request.version.map(String.init),
                "replace": "\(request.replace)", "dry_run": "\(request.dryRun)",
                "merge": request.merge ? "true" : nil,
            ], text: text)
    }

    /// Makes a zone that has static records only.
    package static func addZone(_ request: ZoneAddRequest) throws(ControlError) -> Self {
        try Self(.addZone, sending: request)
    }

    /// Removes a zone's static records, and the zone if it has no others.
    package static func removeZone(_ request: ZoneRemoveRequest) throws(ControlError) -> Self {
        try Self(.removeZone, sending: request)
    }

    /// Undoes the last import, addition or removal of a zone.
    package static func undoZone(_ request: ZoneUndoRequest) throws(ControlError) -> Self {
        try Self(.undoZone, sending: request)
    }
}

extension ControlCall<CleanAnswer> {
    /// Removes all entries of ours from the providers.
    package static func clean(_ request: CleanRequest) throws(ControlError) -> Self {
        try Self(.clean, sending: request)
    }
}

extension ControlCall<SigningListAnswer> {
    /// The signed zones with their keys, or one of them.
    package static func signing(of zone: String? = nil) -> Self {
        Self(.signing, ["zone": zone])
    }

    /// Starts to sign a zone.
    package static func enableSigning(
        _ request: SigningEnableRequest
    ) throws(ControlError) -> Self {
        try Self(.enableSigning, sending: request)
    }

    /// Starts to replace a key.
    package static func rollKey(_ request: SigningRollRequest) throws(ControlError) -> Self {
        try Self(.rollKey, sending: request)
    }

    /// Confirms that the parent zone has the DS record of a key.
    package static func confirmParent(_ request: SigningKeyRequest) throws(ControlError) -> Self {
        try Self(.confirmParent, sending: request)
    }

    /// Stops signing a zone.
    package static func disableSigning(
        _ request: SigningDisableRequest
    ) throws(ControlError) -> Self {
        try Self(.disableSigning, sending: request)
    }
}
