import ClusterMessages
import Inventory
import Zones

extension RecordProvision {
    init(_ message: MessageProvisionRecord) throws(ClusterStateError) {
        self.init(
            try FieldReading.key(message.key, "provision_record.key"),
            data: message.hasData ? Array(message.data) : nil, requester: message.requester)
    }

    var message: MessageProvisionRecord {
        var message = MessageProvisionRecord()
        message.key = key.message
        if let data { message.data = FieldReading.bytes(data) }
        message.requester = requester
        return message
    }
}

extension Reservation {
    init(_ message: MessageReservation) throws(ClusterStateError) {
        let macs = try FieldReading.each(
            message.relatedMacs, "reservation.related_macs", FieldReading.mac)
        self.init(
            pool: try ClaimPool(message.pool), key: try ClaimKey(message.key),
            address: try FieldReading.address(message.address, "reservation.address"),
            options: message.options.map { Option($0.name, $0.value) }, relatedMACs: Set(macs),
            requester: message.requester, sinceSeconds: message.sinceSeconds)
        guard pool.subnet.contains(address) else {
            throw .invalidValue(field: "reservation.address")
        }
    }

    var message: MessageReservation {
        var message = MessageReservation()
        message.pool = pool.message
        message.key = key.message
        message.address = address.description
        message.options = options.map { option in
            var message = MessageReservation.Option()
            message.name = option.name
            message.value = option.value
            return message
        }
        message.relatedMacs = relatedMACs.sorted().map(\.bits)
        message.requester = requester
        message.sinceSeconds = sinceSeconds
        return message
    }
}

extension ReservationRemoval {
    init(_ message: MessageFreeAddress) throws(ClusterStateError) {
        let subject: Subject =
            message.hasAddress
            ? .address(try FieldReading.address(message.address, "free_address.address"))
            : .key(try ClaimKey(message.key))
        self.init(
            subject, in: try ClaimPool(message.pool),
            outsideHolders: message.hasOutsideHolders ? .init(message.outsideHolders) : nil)
    }

    var message: MessageFreeAddress {
        var message = MessageFreeAddress()
        message.pool = pool.message
        switch subject {
        case .key(let key): message.key = key.message
        case .address(let address): message.address = address.description
        }
        if let outsideHolders { message.outsideHolders = outsideHolders.message }
        return message
    }
}

extension OutsideHolders {
    init(_ message: MessageOutsideHolders) {
        self.init(fingerprints: message.fingerprints)
    }

    var message: MessageOutsideHolders {
        var message = MessageOutsideHolders()
        message.fingerprints = fingerprints
        return message
    }
}

extension EndedReservation {
    init(_ message: MessageEndedReservation) throws(ClusterStateError) {
        let address = try FieldReading.address(message.address, "ended_reservation.address")
        let domain = try FieldReading.routingDomain(
            message.routingDomain, "ended_reservation.routing_domain")
        self.init(
            mac: try FieldReading.mac(message.mac, "ended_reservation.mac"),
            address: ScopedAddress(address, in: domain), endedAtSeconds: message.endedAtSeconds,
            uses: message.uses, outsideHolders: OutsideHolders(message.outsideHolders))
    }

    var message: MessageEndedReservation {
        var message = MessageEndedReservation()
        message.mac = mac.bits
        message.routingDomain = address.routingDomain.fieldText
        message.address = address.address.description
        message.endedAtSeconds = endedAtSeconds
        message.uses = uses
        message.outsideHolders = outsideHolders.message
        return message
    }
}

// MARK: - Snapshots

extension ReplicatedState {
    /// The records that were made for provisioned hosts, for a snapshot.
    var provisionedRecords: [SnapshotRecord] {
        provisionMetadata.sorted { $0.key < $1.key }.map { key, note in
            var message = MessageProvisionedRecords()
            message.key = key.message
            message.data = (zones.provisioned[key] ?? []).map(FieldReading.bytes)
            message.requester = note.requester
            if let mac = note.mac { message.mac = mac.bits }
            message.sinceSeconds = note.sinceSeconds
            return .provisionedRecords(message)
        }
    }

    /// The reservations and those that ended lately, for a snapshot.
    var reservationRecords: [SnapshotRecord] {
        claimStore.reservations.all.sorted { $0.key < $1.key }.map { .reservation($1.message) }
            + claimStore.endedReservations.all.map { .endedReservation($0.message) }
    }

    /// Loads a provisioned record set from a snapshot into `records`, which the zones get later.
    mutating func restore(
        _ message: MessageProvisionedRecords, into records: inout ProvisionedRecords
    ) throws(ClusterStateError) {
        let key = try FieldReading.key(message.key, "provisioned_records.key")
        let data = message.data.map { Array($0) }
        guard provisionMetadata[key] == nil, !data.isEmpty else {
            throw .invalidValue(field: "provisioned_records")
        }
        provisionMetadata[key] = ProvisionMetadata(
            requester: message.requester,
            mac: message.hasMac
                ? try FieldReading.mac(message.mac, "provisioned_records.mac") : nil,
            sinceSeconds: message.sinceSeconds)
        records.replace(key, with: data)
    }

    /// Loads a reservation from a snapshot.
    mutating func restore(_ message: MessageReservation) throws(ClusterStateError) {
        let reservation = try Reservation(message)
        guard claimStore.reservations.all[reservation.slot] == nil else {
            throw .invalidValue(field: "snapshot.reservations")
        }
        claimStore.reservations.put(reservation)
    }
}
