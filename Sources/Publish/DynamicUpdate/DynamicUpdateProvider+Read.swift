import DNSWire
import ForeignZones
package import Inventory
package import Planning
package import Records
import TSIG
import Threads

extension DynamicUpdateProvider {
    /// Updates the copy of the zone and reads it. Without `places`, the whole zone is fetched,
    /// since a server that was restored from a backup may have other data under the same serial.
    package func read(
        _ zone: String, places: Set<DomainName>?
    ) async throws(ProviderError) -> Reading<RecordSetKey, RecordSet> {
        await turn.begin()
        defer { turn.end() }
        let copy = try await refreshedCopy(
            of: zone, by: .now + settings.readTimeout, isWhole: places == nil)
        if let stray = places?.first(where: { !$0.isAtOrBelow(copy.apex) }) {
            throw ProviderError("\(stray) is not in \(copy.apex)")
        }
        let view = ZoneView(
            copy, cluster: settings.cluster, former: settings.former, places: places)
        return Reading(view.entries, objection: view.obstacles.objection)
    }

    /// Updates the copy from the server; with `isWhole`, the whole zone is fetched.
    func refreshedCopy(
        of zone: String, by deadline: ContinuousClock.Instant, isWhole: Bool = false
    ) async throws(ProviderError) -> ZoneCopy {
        guard let apex = DomainName(zone) else {
            throw ProviderError("\(zone) is not a zone name")
        }
        let known = copies[zone]
        do {
            let copy = try await client.connected(until: deadline) {
                conversation throws(ProviderError) in
                if !isWhole, let known, let copy = try await Self.follow(known, &conversation) {
                    return copy
                }
                return try await Self.fetch(apex, &conversation)
            }
            finder.recordSerial(serial: copy.serial, of: apex)
            copies[zone] = copy
            return copy
        } catch {
            // Without a copy, the next read fetches the whole zone instead of the same changes.
            if isWhole || !error.isTransient { copies[zone] = nil }
            var failure = error
            if error.isZoneMissing { failure.isZoneMissing = await lacks(apex) }
            throw failure
        }
    }

    /// Whether a query confirms that the server lacks a zone: Knot also answers a transfer with
    /// NOTAUTH if it only lacks a permission.
    private func lacks(_ apex: DomainName) async -> Bool {
        // Without an answer, the refusal of the transfer is reported.
        (try? await find([], anew: [apex]))?.isEmpty == true && finder.zone(around: apex) != apex
    }

    /// Updates the copy by IXFR (RFC 1995); `nil` if the whole zone has to be fetched.
    private static func follow(
        _ known: ZoneCopy, _ conversation: inout Conversation
    ) async throws(ProviderError) -> ZoneCopy? {
        var copy = known
        switch try await transfer(copy.apex, since: copy, &conversation) {
        // A server need not know IXFR.
        case .failure: return nil
        case .success(.whole(let fresh)): return fresh
        case .success(.unchanged(let serial)): return serial == copy.serial ? copy : nil
        case .success(.changes(let changes, let serial)):
            do {
                try copy.follow(changes, to: serial)
                return copy
            } catch {
                return nil
            }
        }
    }

    /// Fetches the whole zone (RFC 5936).
    private static func fetch(
        _ apex: DomainName, _ conversation: inout Conversation
    ) async throws(ProviderError) -> ZoneCopy {
        guard case .whole(let copy) = try await transfer(apex, since: nil, &conversation).get()
        else {
            throw conversation.failures.malformed(
                "an incremental transfer instead of the whole zone")
        }
        return copy
    }

    /// Runs an IXFR from the serial of `copy`, or an AXFR if that is `nil`. Returns the server's
    /// refusal as a `Result`, and throws any other failure.
    private static func transfer(
        _ apex: DomainName, since copy: ZoneCopy?, _ conversation: inout Conversation
    ) async throws(ProviderError) -> Result<TransferReader.Outcome, ProviderError> {
        let failures = conversation.failures
        let request = try await conversation.send(
            question(apex, since: copy), for: .transfer(apex))
        var sent = [request.id: request]
        var reader = TransferReader(apex, since: copy?.serial)
        while true {
            let message = try await conversation.receive(&sent)
            guard message.code == ResponseCode.noError.rawValue else {
                return .failure(failures.refused(message.code, to: .transfer(apex)))
            }
            guard !message.answers.isEmpty else {
                throw failures.malformed("a transfer of \(apex) without records")
            }
            let outcome: TransferReader.Outcome?
            do {
                outcome = try reader.parse(message.answers)
            } catch {
                throw failures.malformed("a transfer of \(apex): \(error)")
            }
            guard let outcome else { continue }
            guard sent[request.id]?.isVerified == true else {
                throw failures.unbelievable(.missing, code: message.code, to: .transfer(apex))
            }
            return .success(outcome)
        }
    }

    /// Builds an IXFR query from the serial of `copy`, or an AXFR query if that is `nil`.
    private static func question(_ apex: DomainName, since copy: ZoneCopy?) -> RequestWriter {
        let id = UInt16.random(in: .min ... .max)
        guard let copy else {
            return RequestWriter(id: id, name: apex.wire, type: RecordTypeNumber.axfr)
        }
        var request = RequestWriter(id: id, name: apex.wire, type: RecordTypeNumber.ixfr)
        // Of the SOA record only the serial counts (RFC 1995 section 3).
        request.add(
            to: .changes, owner: apex.wire, type: RecordType.soa.rawValue, .internet,
            data: [0, 0] + copy.serial.networkOctets + [UInt8](repeating: 0, count: 16))
        return request
    }
}
