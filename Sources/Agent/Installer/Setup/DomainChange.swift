import Control
import Glibc
import TerminalText

/// A change of the domain of existing names.
struct DomainChange: Hashable {
    let former: String
    let domain: String
    /// Other networks keep the former domain.
    var isFormerInUse = false
    /// What the agent finds left in the former domain; `nil` if it could not be asked.
    var remains: FormerDomain?

    /// How long the former names still work.
    private static let days: UInt32 = 30

    /// Whether the former domain can become a zone of its own, with a DNAME record (RFC 6672).
    /// Neither domain may be below the other.
    private var isApart: Bool {
        !isFormerInUse && !domain.hasSuffix(".\(former)") && !former.hasSuffix(".\(domain)")
    }

    /// The date on which the former names end.
    private var end: String {
        Wording.day(UInt64(clamping: time(nil)) + UInt64(Self.days) * 86_400)
    }

    /// The explanation that is shown before the change.
    var text: String {
        let lost = (remains?.lostNames ?? []).map { "  \($0.printable)\n" }.joined()
        guard !lost.isEmpty else { return redirectionText }
        return redirectionText
            + "\nThese names of guests do not move to \(domain), so set them again:\n" + lost
    }

    private var redirectionText: String {
        let again = "Afterwards, your resolver needs its configuration again: pipamctl resolver\n"
        if isFormerInUse { return "\nOnly their guests keep names under \(former).\n" + again }
        guard isApart else {
            let losesZone = remains.map { $0.hasRecords && $0.needsZone && !$0.obstacles.isEmpty }
            let records = "Your records there are kept. To answer them: pipamctl zone add \(former)"
            return "\nNames under \(former) will no longer be answered.\n"
                + (losesZone == true ? records + "\n" : "") + again
        }
        guard let remains else {
            return "\nThe agent could not check whether names under \(former) can be redirected.\n"
                + again
        }
        guard remains.obstacles.isEmpty else { return obstacleText(remains) + again }
        let redirection = "a DNAME record redirects them to \(domain)"
        let promise =
            remains.ends
            ? "Names under \(former) work until \(end): \(redirection)."
            : """
            Names under \(former) keep working: \(redirection).
            That zone has data of your own, so it stays until you remove it.
            """
        return "\n\(promise)\n\(again)"
            + "Until it has that, the new names fail there, and the old ones can fail too.\n"
    }

    private func obstacleText(_ remains: FormerDomain) -> String {
        let rest = remains.furtherObstacles > 0 ? ["and \(remains.furtherObstacles) more"] : []
        return """

            The names of guests and entries under \(former) end at once, also as targets of records.
            No DNAME record can redirect them, since these stay there:
            \((remains.obstacles + rest).map { "  \($0.printable)\n" }.joined())\
            To have the old names redirected, remove these before you change the domain.

            """
    }

    /// After an earlier change, a DNAME record leads away from the new domain: removes it.
    func endEarlierRedirection(_ client: ControlClient) async throws {
        guard let target = remains?.earlierRedirection else { return }
        let request = RecordRemoveRequest(name: domain, type: "DNAME", data: [target], zone: domain)
        _ = try await client.answer(to: RecordAPI.remove(request))
        // This is refused if somebody has added records, and the zone then stays.
        _ = try? await client.answer(to: ZoneAPI.remove(.init(zone: domain)))
    }

    /// Keeps the operator's records in the former domain answered, and redirects the old names if
    /// nothing is in the way.
    func keepFormerNames(_ client: ControlClient) async throws {
        guard isApart, let remains else { return }
        if remains.needsZone { try await addZone(ends: remains.ends, client) }
        guard remains.obstacles.isEmpty else { return }
        let comment = "the former domain" + (remains.ends ? ", until \(end)" : "")
        _ = try await client.answer(
            to: RecordAPI.add(
                .init(
                    name: former, type: "DNAME", data: ["\(domain)."], zone: former,
                    comment: comment)))
    }

    private func addZone(ends: Bool, _ client: ControlClient) async throws {
        let days = ends ? Self.days : nil
        _ = try await client.answer(to: ZoneAPI.add(.init(zone: former, days: days)))
    }
}

extension FormerDomain {
    /// Whether its zone may end by itself, which removes all records in it.
    fileprivate var ends: Bool { needsZone && !hasRecords }
}
