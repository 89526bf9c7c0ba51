import Planning
import Problems

/// A row that an IPAM server does not remove or create, though it answers.
struct RefusedRow {
    let address: String
    let error: ProviderError
}

/// What the leader does to claimed addresses at an IPAM server by itself.
enum RowUpkeep: String {
    case remove, restore

    fileprivate var rows: String {
        switch self {
        case .remove: "addresses of claims that are over"
        case .restore: "claimed addresses that were deleted"
        }
    }

    /// What the operator can do about a refused row, whatever the server's reason.
    fileprivate var remedy: Remedy {
        switch self {
        case .remove: "delete the address there yourself, or empty pipam's mark to keep it"
        case .restore: "change what the server objects to, or give up the claim or entry in pipam"
        }
    }
}

extension Problem {
    /// How many addresses a problem names; it counts the others.
    private static let namedAddresses = 5

    /// An IPAM server fails as a whole at the upkeep of claimed addresses.
    static func claimedAddressesFailing(
        _ upkeep: RowUpkeep, at server: String, _ error: ProviderError
    ) -> Problem {
        let fault = "cannot \(upkeep.rawValue) \(upkeep.rows)"
        var problem = Problem(
            .providerFailing, .provider(server), "pipam \(prose: fault) at provider \(server)",
            details: "\(verbatim: error.cause ?? error.line)", message: "\(fault): \(error.line)",
            remedies: error.remedies)
        problem.variant = upkeep.rawValue
        return problem
    }

    /// An IPAM server refuses single rows; `nil` if there are none. One problem covers them all,
    /// with the reason of the first.
    static func claimedAddressesRefused(
        _ upkeep: RowUpkeep, at server: String, _ rows: [RefusedRow]
    ) -> Problem? {
        guard let error = rows.first?.error else { return nil }
        let named = rows.prefix(namedAddresses).map(\.address).joined(separator: ", ")
        let rest = rows.count > namedAddresses ? " and \(rows.count - namedAddresses) more" : ""
        let fault = "cannot \(upkeep.rawValue) \(upkeep.rows)"
        let own = error.remedies.isEmpty ? upkeep.remedy : upkeep.remedy.prefixed("or ")
        var problem = Problem(
            .providerFailing, .provider(server),
            "pipam \(prose: fault) at provider \(server): \(named)\(rest)",
            details: "\(verbatim: error.line)",
            message: "\(fault) (\(named)\(rest)): \(error.line)", remedies: error.remedies + [own],
            items: rows.map { "\(server) \($0.address)" })
        problem.variant = "\(upkeep.rawValue) rows"
        return problem
    }
}

extension ProviderError {
    fileprivate var line: String { reason.replacing("\n", with: ", ") }
}
