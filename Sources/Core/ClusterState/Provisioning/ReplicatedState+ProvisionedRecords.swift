import Inventory
package import Records
import Zones

// MARK: - Queries

extension ReplicatedState {
    /// Who asked for a record set; `nil` if it was not made for a provisioned host.
    package func provisionMetadata(of key: RecordSetKey) -> ProvisionMetadata? {
        provisionMetadata[key]
    }
}

// MARK: - Commands

extension ReplicatedState {
    /// Makes a record, or removes those of its name and type that were made this way.
    mutating func apply(_ provision: RecordProvision) -> Outcome {
        guard ProvisionedRecords.types.contains(provision.key.type),
            provision.data.map({ !$0.isEmpty && $0.count <= RecordProvision.dataLimitOctets })
                ?? true,
            provision.requester.utf8.count <= RecordProvision.requesterLimitOctets
        else { return .refused(.unusableRecord(.notProvisionable(provision.key))) }
        guard zones.holds(provision.key.owner) else {
            return .refused(.unknownZone(provision.key.owner))
        }
        guard let data = provision.data else { return removeProvisioned(provision.key) }
        if let refusal = provisioningRefusal(of: data, at: provision.key) {
            return .refused(refusal)
        }
        if isPublished(data, at: provision.key) { return .done }
        let former = zones.provisioned[provision.key] ?? []
        // Only SRV sets have several records. Of another type, the former record was not published.
        let records = provision.key.type == .srv ? former + [data] : [data]
        provisionMetadata[provision.key] = ProvisionMetadata(
            requester: provision.requester, mac: claimingMAC(for: provision.key, data),
            sinceSeconds: clockSeconds)
        zones.setProvisioned(records, at: provision.key, isRequested: true)
        return .done
    }

    /// Why a record cannot be made: the name has other records, or there are too many.
    private func provisioningRefusal(of data: [UInt8], at key: RecordSetKey) -> Refusal? {
        guard !isPublished(data, at: key) else { return nil }
        if key.type == .srv {
            let count = zones.provisioned[key]?.count ?? 0
            guard count < RecordProvision.recordLimit else {
                return .recordsFull(limit: RecordProvision.recordLimit)
            }
        } else if zones.set(key) != nil, !isOfDestroyedGuests(key), !isOfSameHost(data, at: key) {
            return .recordsExist(.recordSet(key))
        }
        if zones.provisioningObstacle(at: key.owner, to: key.type) != nil {
            return .recordsExist(.recordSet(key))
        }
        let excluding = ProvisionedRecords.types.first { type in
            let other = RecordSetKey(owner: key.owner, type: type)
            return key.excludes(other) && zones.set(other) != nil && !isOfDestroyedGuests(other)
        }
        if let excluding {
            return .recordsExist(.recordSet(RecordSetKey(owner: key.owner, type: excluding)))
        }
        let isFull =
            zones.provisioned[key] == nil && zones.provisioned.count >= RecordProvision.setLimit
        return isFull ? .recordsFull(limit: RecordProvision.setLimit) : nil
    }

    /// Whether the record is already published, and not merely left over from a destroyed guest.
    private func isPublished(_ data: [UInt8], at key: RecordSetKey) -> Bool {
        guard zones.set(key)?.data.contains(data) ?? false else { return false }
        return zones.provisioned[key]?.contains(data) ?? false || !isOfDestroyedGuests(key)
    }

    /// Whether the record set belongs only to destroyed guests.
    private func isOfDestroyedGuests(_ key: RecordSetKey) -> Bool {
        let guests = zones.occupants(of: key.owner, losingTo: key.type)
        return !guests.isEmpty && guests.allSatisfy { self.guests[$0]?.goneAtSeconds != nil }
    }

    /// Whether the existing set belongs to the guest that the new record's address is reserved for,
    /// as when Foreman changes the name or address of a running host.
    private func isOfSameHost(_ data: [UInt8], at key: RecordSetKey) -> Bool {
        guard rules.replay.sharesAddressTable, let mac = claimingMAC(for: key, data) else {
            return false
        }
        let occupants = zones.occupants(of: key.owner, losingTo: key.type)
        return !occupants.isEmpty && occupants.isSubset(of: guestIndex.byMAC[mac] ?? [])
    }

    private mutating func removeProvisioned(_ key: RecordSetKey) -> Outcome {
        guard provisionMetadata[key] != nil else {
            // Records that were not made this way stay.
            return zones.set(key) == nil ? .refused(.noRecord(key)) : .done
        }
        deleteProvisioned(key, isRequested: true)
        return .done
    }

    private mutating func deleteProvisioned(_ key: RecordSetKey, isRequested: Bool) {
        provisionMetadata[key] = nil
        zones.setProvisioned(nil, at: key, isRequested: isRequested)
    }

    /// The MAC address that has a claim on the address in a record; `nil` if none has.
    private func claimingMAC(for key: RecordSetKey, _ data: [UInt8]) -> MACAddress? {
        let address =
            key.type == .ptr
            ? IPAddress(reverseName: key.owner, by: rules) : IPAddress(octets: data)
        guard let address, key.type != .srv, key.type != .cname else { return nil }
        let reserved =
            rules.replay.sharesAddressTable ? reservations(of: ScopedAddress(address)) : []
        return claimStore.active.claim(on: ScopedAddress(address))?.key.mac
            ?? reserved.lazy.compactMap(\.key.mac).first
    }
}

// MARK: - Hosts that turn out to be guests

extension ReplicatedState {
    /// Notes a reservation's MAC address for the records that were made for the host before.
    mutating func assignMACToRecords(of reservation: Reservation) {
        guard let mac = reservation.key.mac, reservation.pool.routingDomain == .global else {
            return
        }
        let type = reservation.address.recordType
        var keys: [RecordSetKey] = []
        if let owner = zones.pointerOwner(of: reservation.address) {
            keys.append(RecordSetKey(owner: owner, type: .ptr))
        }
        if let name = reservation.hostName {
            keys.append(RecordSetKey(owner: name, type: type))
        }
        for key in keys where provisionMetadata[key] != nil { provisionMetadata[key]?.mac = mac }
    }

    /// Hands the records that were made for a host to the guest that it turns out to be: the one
    /// with its name, and with its address or MAC address. From then on they stay as long as the
    /// guest.
    mutating func transferProvisionedRecords(to guest: Guest) {
        guard !provisionMetadata.isEmpty, guests[guest.id]?.goneAtSeconds == nil else { return }
        let macs = Set(guest.interfaces.compactMap(\.mac))
        for (name, address) in zones.hostClaims(of: guest.id) {
            let key = RecordSetKey(owner: name, type: address.recordType)
            guard let metadata = provisionMetadata[key], let data = zones.provisioned[key] else {
                continue
            }
            let isSame = data.contains(address.octets) || metadata.mac.map(macs.contains) ?? false
            guard isSame, zones.obstacle(at: name, to: key.type) == nil else { continue }
            deleteProvisioned(key, isRequested: false)
            for former in data.compactMap({ IPAddress(octets: $0) }) {
                guard let owner = zones.pointerOwner(of: former) else { continue }
                let ptr = RecordSetKey(owner: owner, type: .ptr)
                if zones.provisioned[ptr] == [name.wire] {
                    deleteProvisioned(ptr, isRequested: false)
                }
            }
        }
    }
}
