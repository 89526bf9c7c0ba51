import ClusterMessages
import Inventory
import Planning
import Records

extension WriteReport {
    init(_ message: MessageRecordWrites) throws(ClusterStateError) {
        self.init(
            provider: message.provider, zone: message.zone,
            plannedAtIndex: message.plannedAtIndex,
            done: try FieldReading.keys(message.done, "record_writes.done"),
            counted: Int(message.counted))
    }

    var message: MessageRecordWrites {
        var message = MessageRecordWrites()
        message.provider = provider
        message.zone = zone
        message.plannedAtIndex = plannedAtIndex
        message.done = done.map(\.message)
        message.counted = UInt32(clamping: counted)
        return message
    }
}

extension ReleaseScope {
    /// Decodes a scope. A missing one comes from a later version, and throws `unknownCommand`.
    init(_ message: MessageReleaseBrake) throws(ClusterStateError) {
        switch message.scope {
        case .zones: self = .zones
        case .atProvider(let place): self = .provider(place.provider, zone: place.zone)
        case nil: throw .unknownCommand
        }
    }

    var message: MessageReleaseBrake {
        var message = MessageReleaseBrake()
        switch self {
        case .zones: message.scope = .zones(MessageReleaseBrake.Zones())
        case .provider(let provider, let zone):
            message.atProvider.provider = provider
            message.atProvider.zone = zone
        }
        return message
    }
}

extension ProviderLedger {
    init(_ message: MessageProviderLedger) throws(ClusterStateError) {
        self.init()
        address = message.address
        for zone in message.zones {
            zones[zone.name] = ProviderZone(zone)
        }
        leavingZones = Set(
            try FieldReading.names(message.leavingZones, "provider_ledger.leaving_zones"))
    }

    /// Encodes one pending record set of the ledger.
    func message(of key: RecordSetKey) -> MessageProviderLedger.Owed {
        var message = MessageProviderLedger.Owed()
        message.key = key.message
        message.index = pending[key] ?? 0
        message.isSighting = sightings.contains(key)
        return message
    }

    /// The ledger without what is pending, which may be much and is in records of its own.
    func message(for name: String) -> MessageProviderLedger {
        var message = MessageProviderLedger()
        message.name = name
        message.address = address
        message.zones = zones.sorted { $0.key < $1.key }.map { $1.message(for: $0) }
        message.leavingZones = leavingZones.sorted().map(\.description)
        return message
    }
}

extension ProviderZone {
    fileprivate init(_ message: MessageProviderLedger.Zone) {
        self.init()
        approvedAtSeconds = message.hasApprovedAtSeconds ? message.approvedAtSeconds : nil
        awaitsAddedNames = message.awaitsAddedNames
        isEmptied = message.isEmptied
        brakeWindow = Brake.Window(message.recent)
    }

    fileprivate func message(for name: String) -> MessageProviderLedger.Zone {
        var message = MessageProviderLedger.Zone()
        message.name = name
        if let approvedAtSeconds { message.approvedAtSeconds = approvedAtSeconds }
        message.awaitsAddedNames = awaitsAddedNames
        message.isEmptied = isEmptied
        message.recent = brakeWindow.messages
        return message
    }
}

extension Brake.Window {
    init(_ messages: [MessageBrakeEvent]) {
        self.init(
            events: messages.map { Event(atSeconds: $0.atSeconds, count: Int($0.count)) })
    }

    var messages: [MessageBrakeEvent] {
        events.map { event in
            var message = MessageBrakeEvent()
            message.atSeconds = event.atSeconds
            message.count = UInt32(clamping: event.count)
            return message
        }
    }
}

extension SDNPublishing {
    init(_ message: MessageReportSDN) throws(ClusterStateError) {
        let zones = try FieldReading.names(message.zones, "report_sdn.zones")
        self.init(zones: zones, hasReverse: message.hasReverse_p)
    }

    var message: MessageReportSDN {
        var message = MessageReportSDN()
        message.zones = zones.map(\.description)
        message.hasReverse_p = hasReverse
        return message
    }
}
