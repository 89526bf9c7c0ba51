import FoundationEssentials
import Inventory

/// Finds reverse names that a resolver has lost by forwarding their zone to the agents: those that
/// the router has for phones and laptops in a guest's network.
package enum LostReverseNames {
    /// The timeout of queries to the router. It is short, since a router answers from local data.
    private static let timeout = Duration.seconds(2)

    /// This host's IPv4 default gateway; `nil` if it has none.
    package static func router() -> NameServerEndpoint? {
        let table = (try? String(contentsOfFile: "/proc/net/route", encoding: .utf8)) ?? ""
        return table.split(separator: "\n").lazy.compactMap { line in
            // Interface, destination and gateway, as hexadecimal numbers in the host's byte order.
            let fields = line.split(whereSeparator: \.isWhitespace)
            guard fields.count > 2, fields[1] == "00000000",
                let gateway = UInt32(fields[2], radix: 16), gateway != 0
            else { return nil }
            return NameServerEndpoint(address: "\(IPv4Address(bits: UInt32(bigEndian: gateway)))")
        }.first
    }

    /// Asks the router for the 254 addresses around a guest's, and the resolver for those that have
    /// a name there. `nil` if it denies none.
    static func step(
        around record: WantedRecord, resolver: NameServerEndpoint, router: NameServerEndpoint
    ) async -> ResolverCheckAnswer.Step? {
        guard record.name.hasSuffix(".in-addr.arpa"), resolver != router else { return nil }
        let network = record.name.drop { $0 != "." }
        let questions = (1...254).map { DNSQuestion(name: "\($0)\(network)", type: .ptr) }
        // Paced, this takes half a minute. The programs that tell their name allow such a burst.
        let isKnown = await ResolverProgram.ask(router).kind != nil
        let reported = await DNSExchange.ask(
            questions.map { (router, $0) }, timeout: timeout, pace: isKnown ? nil : .shared)
        let named = zip(questions, reported).compactMap { question, outcome in
            outcome.reply?.data(of: .ptr).first
                .map { (question: question, name: $0) }
        }
        let outcomes = await DNSExchange.ask(named.map { (resolver, $0.question) })
        let lost = zip(named, outcomes).filter { $1.reply?.answers.isEmpty == true }.map(\.0)
        guard let first = lost.first else { return nil }
        let rest = lost.count > 1 ? " and \(lost.count - 1) more" : ""
        return ResolverCheckAnswer.Step(
            role: .resolver, name: "", server: "\(resolver)",
            question: "\(first.question.name) PTR", state: .hidesOthers,
            message: "it denies reverse names that the router \(router) has: \(first.name)\(rest)",
            remedy: """
                stop forwarding \(record.zone) to pipam; pipamctl resolver prints such a \
                configuration if you leave out --guests-only
                """)
    }
}
