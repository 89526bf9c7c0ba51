/// A resolver's answers to the queries that tell the possible causes apart.
struct ResolverFindings: Hashable, Sendable {
    let wanted: WantedRecord
    /// The result of the query for the record.
    let outcome: DNSExchange.Outcome
    /// The result of the same query without validation.
    var unchecked: DNSExchange.Outcome?
    /// The result of a query for the zone's SOA record, without validation.
    var authority: DNSExchange.Outcome?
    var version: DNSExchange.Outcome?
    /// The result of a query for a name in the zone that no cache can have.
    var uncached: DNSExchange.Outcome?
    /// The primary server in the agents' SOA record of the zone; `nil` if no agent answered. A
    /// resolver that names another one has the zone from elsewhere.
    var primary: String?
    /// A provider has the record, and may have stored it at this resolver.
    var mayBeStored = false

    /// The extended errors for failed validation (RFC 8914 sections 4.7 to 4.13).
    private static let doubts: ClosedRange<UInt16> = 6...12

    /// What is wrong, if anything.
    var state: ResolverCheckAnswer.State {
        switch outcome {
        case .closed: .portClosed
        case .unreachable: .unreachable
        // The resolver itself answers, so it is waiting for another server.
        case .silence: version?.reply == nil ? .silent : .agentsUnreachable
        case .reply(let reply): state(of: reply)
        }
    }

    /// For how many seconds the resolver keeps a negative answer, if it says so.
    var rememberedSeconds: UInt32? { outcome.reply?.authorities.map(\.ttlSeconds).min() }

    /// The zone's parent, if a zone further up denies the uncached name: "internal" for
    /// "vm.internal", which the root denies.
    var deniedParent: String? {
        let parent = wanted.zone.split(separator: ".").dropFirst()
        guard let reply = uncached?.reply, reply.code == DNSReply.Code.nameError,
            let denier = reply.authorities.first(where: {
                $0.type == DNSQuestion.RecordType.soa.rawValue
            }), denier.owner.split(separator: ".").count < parent.count
        else { return nil }
        return parent.joined(separator: ".")
    }

    /// Whether the uncached name was denied without the SOA record that an agent sends.
    var isDeniedByOthers: Bool {
        guard let reply = uncached?.reply, reply.authorities.isEmpty else { return false }
        return [DNSReply.Code.nameError, DNSReply.Code.refused].contains(reply.code)
    }

    private func state(of reply: DNSReply) -> ResolverCheckAnswer.State {
        if deniedParent != nil, wanted.isGiven(by: reply) || isForwarded { return .deniesParent }
        if wanted.isGiven(by: reply) { return .answers }
        if !WantedRecord.data(of: wanted.type, in: reply).isEmpty { return .different }
        switch reply.code {
        case DNSReply.Code.refused: return .refused
        case DNSReply.Code.serverFailure: return failure(reply)
        default: return isForwarded ? denial(reply) : .notForwarded
        }
    }

    private func failure(_ reply: DNSReply) -> ResolverCheckAnswer.State {
        let isThere = unchecked?.reply.map(wanted.isGiven) ?? false
        if isThere || reply.explanations.contains(where: Self.doubts.contains) {
            return .notValidated
        }
        // BIND answers with a failure if the address is one of its deny-answer-addresses.
        return isForwarded && wanted.type != .ptr ? .rebindingProtection : .agentsUnreachable
    }

    /// The resolver gets the zone from the agents, but returns no record. One that removes private
    /// addresses does not deny that the name exists: its answer is empty.
    private func denial(_ reply: DNSReply) -> ResolverCheckAnswer.State {
        let isEmpty = reply.code == DNSReply.Code.noError && reply.authorities.isEmpty
        return isEmpty && wanted.type != .ptr ? .rebindingProtection : .remembersNothing
    }

    /// Whether the resolver gets the zone from the agents.
    private var isForwarded: Bool {
        guard let reply = authority?.reply else { return false }
        let primaries = reply.answers.filter {
            $0.type == DNSQuestion.RecordType.soa.rawValue && $0.owner == wanted.zone
        }.map(\.data)
        return primaries.contains { primary == nil || $0 == primary }
    }
}
