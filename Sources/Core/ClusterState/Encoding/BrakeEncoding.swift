import ClusterMessages
import Inventory
import Planning
import Records
import Zones

extension ZoneBrake {
    init(_ message: MessageZoneBrake, apex: DomainName) throws(ClusterStateError) {
        guard message.held.isEmpty != message.hasReason else {
            throw .invalidValue(field: "zone_brake.reason")
        }
        var held: [HeldSet] = []
        for set in message.held {
            let set = try HeldSet(set)
            guard set.key.owner.isAtOrBelow(apex) else {
                throw .invalidValue(field: "held_set.key")
            }
            held.append(set)
        }
        self.init(
            window: Brake.Window(message.window), held: held,
            reason: message.hasReason ? try Brake.Reason(message.reason) : nil,
            sinceSeconds: message.sinceSeconds, passed: try PassedGuests(message.passed),
            recoveryEndSeconds: message.hasRecoveryEndSeconds ? message.recoveryEndSeconds : nil)
    }

    func message(for apex: DomainName) -> MessageZoneBrake {
        var message = MessageZoneBrake()
        message.apex = apex.description
        message.window = window.messages
        message.held = held.values.sorted { $0.key < $1.key }.map(\.message)
        message.sinceSeconds = sinceSeconds
        if let reason { message.reason = reason.message }
        message.passed = passed.messages
        if let recoveryEndSeconds { message.recoveryEndSeconds = recoveryEndSeconds }
        return message
    }
}

extension PassedGuests {
    fileprivate init(_ messages: [MessageZoneBrake.PassedGuest]) throws(ClusterStateError) {
        self.init()
        for guest in messages {
            add(
                try FieldReading.name(guest.name, "passed_guest.name"),
                Change(atSeconds: guest.atSeconds, isFromSettings: guest.isFromSettings))
        }
    }

    fileprivate var messages: [MessageZoneBrake.PassedGuest] {
        changes.sorted { $0.key < $1.key }.map { name, change in
            var message = MessageZoneBrake.PassedGuest()
            message.name = name.description
            message.atSeconds = change.atSeconds
            message.isFromSettings = change.isFromSettings
            return message
        }
    }
}

extension HeldSet {
    /// Decodes a record set held by the brake. Its `wanted` value is not stored, but derived later.
    fileprivate init(_ message: MessageHeldSet) throws(ClusterStateError) {
        let key = try FieldReading.key(message.key, "held_set.key")
        guard !key.type.isAuthority else { throw .invalidValue(field: "held_set.key") }
        guard message.data.allSatisfy({ $0.count <= RecordSet.dataLimitOctets }) else {
            throw .invalidValue(field: "held_set.data")
        }
        let current =
            message.data.isEmpty
            ? nil
            : RecordSet(
                owner: key.owner, type: key.type, ttlSeconds: message.ttlSeconds,
                data: message.data.map { Array($0) })
        self.init(
            key: key, current: current, wanted: nil, known: message.known.map { Array($0) },
            isFromSettings: message.isFromSettings)
    }

    fileprivate var message: MessageHeldSet {
        var message = MessageHeldSet()
        message.key = key.message
        if let current {
            message.ttlSeconds = current.ttlSeconds
            message.data = current.data.map(FieldReading.bytes)
        }
        message.known = known.map(FieldReading.bytes)
        message.isFromSettings = isFromSettings
        return message
    }
}

extension Brake.Reason {
    fileprivate init(_ message: MessageZoneBrake.Reason) throws(ClusterStateError) {
        guard let entries = Int(exactly: message.entries), let asked = Int(exactly: message.asked),
            let allowed = Int(exactly: message.allowed)
        else { throw .invalidValue(field: "zone_brake.reason") }
        self =
            if message.isRecovering {
                .recovering(waiting: asked)
            } else if message.wouldEmpty {
                .wouldEmpty(entries: entries)
            } else {
                .tooMany(asked: asked, entries: entries, allowed: allowed)
            }
    }

    fileprivate var message: MessageZoneBrake.Reason {
        var message = MessageZoneBrake.Reason()
        switch self {
        case .wouldEmpty(let entries):
            message.wouldEmpty = true
            message.entries = UInt64(clamping: entries)
        case .recovering(let waiting):
            message.isRecovering = true
            message.asked = UInt64(clamping: waiting)
        case .tooMany(let asked, let entries, let allowed, _):
            message.asked = UInt64(clamping: asked)
            message.entries = UInt64(clamping: entries)
            message.allowed = UInt64(clamping: allowed)
        }
        return message
    }
}
