import ForeignZones
import HTTPClient
import Inventory
import JSON
package import Planning
import Threads
import URLEncoding

/// Creating zones, and what PowerDNS does not do by itself after a change.
extension PowerDNSProvider {
    /// Creates a zone and keeps the id that the server gives it.
    func create(_ zone: String, by end: ContinuousClock.Instant) async throws(ProviderError) {
        let left = end - .now
        guard left > .zero else {
            throw ProviderError(
                .transient, reason: "POST \(zone): no time left within the write deadline")
        }
        let response = try await client.demand(
            .post, "/zones", body: creation(of: zone), deadline: left)
        let document = try? JSONValue(parsing: response.body)
        guard let id = document?["id"]?.text, let kind = document?["kind"]?.text else {
            throw ProviderError(malformed: "POST /zones", at: ".id")
        }
        guard let state = zones[zone] else { return }
        zones[zone]?.zone = ServerZone(name: state.name, id: id, kind: kind)
    }

    /// The document that creates a zone. The server rectifies it on each PATCH. Otherwise names
    /// that have no records, only names below them, would be answered with NXDOMAIN.
    private func creation(of zone: String) -> [UInt8] {
        var json = JSONWriter()
        json.raw("{\"name\":")
        json.string(zone)
        json.raw(
            ",\"kind\":\"Native\",\"soa_edit_api\":\"DEFAULT\",\"api_rectify\":true,\"account\":")
        json.string(Mark.account(of: settings.cluster))
        json.raw(",\"nameservers\":")
        json.array(settings.nameservers) { $0.string("\($1)") }
        json.raw("}")
        return json.octets
    }

    /// Rectifies the zone if the server does not do so itself, and has it notify its secondaries.
    package func finish(_ zone: String) async throws(ProviderError) {
        await turn.begin()
        defer { turn.end() }
        let state = try state(of: zone)
        guard let path = state.path else { return }
        if state.needsRectifying {
            if try await !rectifiesItself(state, at: path) {
                _ = try await client.demand(
                    .put, "\(path)/rectify", deadline: settings.readTimeout)
            }
            zones[zone]?.needsRectifying = false
        }
        if state.zone?.notifies == true {
            _ = try await client.demand(.put, "\(path)/notify", deadline: settings.readTimeout)
        }
    }

    /// Whether PowerDNS rectifies the zone after API changes. The zone's details show `api_rectify`
    /// as false even if it is only unset, so the metadata and the server's default are checked too.
    private func rectifiesItself(
        _ state: ZoneState, at path: String
    ) async throws(ProviderError) -> Bool {
        if state.details?.rectifies == true { return true }
        let metadata = try ZoneMetadata(
            try await client.get("\(path)/metadata", deadline: settings.readTimeout), of: path)
        if let rectifies = metadata.rectifies { return rectifies }
        return await rectifiesByDefault()
    }

    /// The server's `default-api-rectify`; false where it does not say.
    private func rectifiesByDefault() async -> Bool {
        if let known = server?.rectifiesByDefault { return known }
        // Rectifying once too often costs some time, and once too few hides names.
        let document = try? await client.get("/config", deadline: settings.readTimeout)
        let setting = document?.elements?.first { $0["name"]?.text == "default-api-rectify" }
        guard let value = setting?["value"]?.text else { return false }
        // PowerDNS reads any other value as yes.
        let rectifies = value != "no" && value != "off"
        server?.rectifiesByDefault = rectifies
        return rectifies
    }
}

// MARK: - Serials

extension PowerDNSProvider {
    /// A zone's SOA record with its serial increased, for writing back to the server.
    struct RaisedSerial {
        let serial: UInt32
        /// The record as an element of a PATCH, with a comma behind.
        let element: [UInt8]
    }

    /// The SOA record with a higher serial, for zones in which PowerDNS does not raise it, so that
    /// secondaries see the change; `nil` for all others. It is read right before it is written:
    /// somebody may have changed its other fields.
    func raisedSerial(
        of zone: String, by end: ContinuousClock.Instant
    ) async throws(ProviderError) -> RaisedSerial? {
        let state = try state(of: zone)
        guard let path = state.path else { return nil }
        let details = try await details(of: zone, at: path)
        if details.serialsAreSeconds { await waitForNextSecond(state, by: end) }
        guard !details.movesSerial else { return nil }
        let name = URLText.encoded(zone, keeping: "=")
        let document = try await client.get(
            "\(path)?rrset_name=\(name)&rrset_type=SOA",
            deadline: max(.milliseconds(1), min(end - .now, settings.readTimeout)))
        let set = document["rrsets"]?.elements?.first {
            $0["type"]?.text == "SOA" && $0["name"]?.text == zone
        }
        // A zone without an SOA record is not served, and needs no serial.
        guard let record = set?["records"]?.elements?.first, record["disabled"]?.flag != true,
            let text = record["content"]?.text, let ttl = set?["ttl"]?.integer,
            let raised = ZoneSerial.raised(in: text)
        else { return nil }
        var json = JSONWriter()
        json.raw("{\"name\":")
        json.string(zone)
        json.raw(",\"type\":\"SOA\",\"ttl\":")
        json.number(ttl)
        json.raw(",\"changetype\":\"REPLACE\",\"records\":[{\"content\":")
        json.string(raised.text)
        json.raw("}]},")
        return RaisedSerial(serial: raised.serial, element: json.octets)
    }

    /// Records the serial that a change brought.
    func recordSerial(of zone: String, _ response: HTTPResponse, raised: RaisedSerial?) {
        zones[zone]?.recordChange(now: .now)
        let reported = response.header("X-PDNS-New-Serial").flatMap { UInt32($0) }
        guard let name = zones[zone]?.name else { return }
        let serial = raised?.serial ?? reported
        let former = response.header("X-PDNS-Old-Serial").flatMap { UInt32($0) }
        // PowerDNS 4.7 reports the new serial as the old one too.
        let isTold = raised == nil && former != nil && former != reported
        serials.recordWrite(to: name, from: isTold ? former : serial.map { $0 &- 1 }, to: serial)
        if let serial { changes.recordSerial(name, serial: serial) }
    }

    /// The details of a zone. The survey does not read those of zones without wanted records.
    private func details(
        of zone: String, at path: String
    ) async throws(ProviderError) -> ZoneDetails {
        if let known = try state(of: zone).details { return known }
        let details = ZoneDetails(
            try await client.get("\(path)?rrsets=false", deadline: settings.readTimeout))
        zones[zone]?.details = details
        return details
    }

    /// Waits until a second has passed since the zone's last change, if the deadline allows. With
    /// time-based serials, two changes within a second would get the same one.
    private func waitForNextSecond(
        _ state: ZoneState, by end: ContinuousClock.Instant
    ) async {
        guard let next = state.nextSecond, next > .now, next < end else { return }
        // If the task is cancelled, the request that follows fails.
        try? await Task.sleep(until: next, clock: .continuous)
    }
}

/// Arithmetic on SOA serials (RFC 1982).
enum ZoneSerial {
    /// The data of an SOA record with the next serial; `nil` if `text` is none.
    static func raised(in text: String) -> (text: String, serial: UInt32)? {
        var words = text.split(separator: " ").map(String.init)
        guard words.count == 7, let serial = UInt32(words[2]) else { return nil }
        // Some secondaries take 0 for "no serial".
        let next = max(1, serial &+ 1)
        words[2] = String(next)
        return (words.joined(separator: " "), next)
    }
}
