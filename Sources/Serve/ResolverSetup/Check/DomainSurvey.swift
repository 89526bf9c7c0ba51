/// The questions that show whether a domain is in use, and one resolver's replies.
struct DomainSurvey {
    let domain: String
    var replies: [DNSQuestion: DNSReply] = [:]
    /// The addresses of guests, by the names that they would get.
    private var guests: [String: [String]] = [:]
    /// A random name within the domain, which detects a wildcard.
    private let child: String
    /// A random name in the parent domain, which detects a wildcard further up.
    private let sibling: String

    init(_ domain: String, guests: [String: [String]]) {
        let label = "check-\(UInt32.random(in: 0 ... .max))"
        self.domain = domain
        child = "\(label).\(domain)"
        sibling = label + domain.drop { $0 != "." }
        for name in guests.keys.filter(ForwardingPlan.isPlain).sorted().prefix(DomainUse.guestLimit)
        {
            self.guests["\(name.lowercased().prefix { $0 != "." }).\(domain)"] = guests[name]
        }
    }

    /// All queries to send, the most informative first, since time may run out.
    var questions: [DNSQuestion] { [authority] + Self.questions(for: sibling) + inside }

    /// The query for the domain's SOA record.
    private var authority: DNSQuestion { DNSQuestion(name: domain, type: .soa) }

    /// The queries for the domain itself, a random name in it, "www" and the guests' names.
    private var inside: [DNSQuestion] {
        Self.questions(for: domain) + Self.questions(for: child)
            + Set(guests.keys + ["www.\(domain)"]).sorted().map { DNSQuestion(name: $0, type: .a) }
    }

    private static func questions(for name: String) -> [DNSQuestion] {
        [.a, .aaaa, .mx].map { DNSQuestion(name: name, type: $0) }
    }

    /// Evaluates the replies. Returns `nil` if nothing shows that the domain is in use, or if its
    /// SOA record names one of `primaries`, so that the resolver already forwards to pipam.
    func evidence(primaries: Set<String>) -> DomainUse.Evidence? {
        // Through a wildcard CNAME, a reply may have the SOA record of any other zone.
        let primary = questions.compactMap { replies[$0] }.flatMap(\.soaRecords)
            .first { $0.owner == domain }?.data
        guard !primaries.contains(primary ?? "") else { return nil }
        // The empty zones that Unbound and BIND have built in.
        let isBuiltIn =
            primary == "localhost" || primary == domain && BuiltInZones.around(domain) != nil
        let answered = inside.filter { !data($0).isEmpty }
        if let primary, !isBuiltIn {
            let rest = "any other name in \(domain) (now answered by \(primary))"
            return .names(lines(answered) + [rest])
        }
        if answered.contains(where: differsFromRandomName) {
            let lines = lines(answered)
            return lines.isEmpty ? .namesBelow : .names(lines)
        }
        guard answered.isEmpty else {
            return Self.questions(for: sibling).allSatisfy { data($0).isEmpty }
                ? nil : .parentWildcard
        }
        let codes = [domain, child].map { replies[DNSQuestion(name: $0, type: .a)]?.code }
        let isParent = codes == [DNSReply.Code.noError, DNSReply.Code.nameError]
        return isParent && !isBuiltIn ? .namesBelow : nil
    }

    /// Whether no wildcard further up can explain an answer. A question without a reply shows
    /// nothing: the resolver may have dropped it.
    private func differsFromRandomName(_ question: DNSQuestion) -> Bool {
        let random = [sibling, child].map { DNSQuestion(name: $0, type: question.type) }
        return random.first { replies[$0] != nil }.map { data($0) != data(question) } ?? false
    }

    /// The reply's record data, for comparison. For a CNAME it is the target, whose addresses may
    /// differ from one reply to the next.
    private func data(_ question: DNSQuestion) -> [String] {
        guard let reply = replies[question] else { return [] }
        return reply.data(of: .cname).first.map { [$0] } ?? reply.data(of: question.type).sorted()
    }

    /// One line for each answer that forwarding the domain to pipam would change or remove. Names
    /// that already resolve to their guest's address are left out.
    private func lines(_ answered: [DNSQuestion]) -> [String] {
        var seen: Set<[String]> = []
        return answered.compactMap { question in
            let data = data(question)
            let guest = guests[question.name]
            guard !Set(data).isSubset(of: guest ?? []), seen.insert([question.name] + data).inserted
            else { return nil }
            let name = question.name == child ? "*.\(domain)" : question.name
            let future = guest.map { ", then \($0.first ?? "the guest's address")" } ?? ""
            return (question.type == .mx ? "mail for " : "")
                + "\(name) (now \(data.joined(separator: " and "))\(future))"
        }
    }
}
