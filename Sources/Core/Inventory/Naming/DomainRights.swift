/// Works out whether one guest may have or choose names in each configured domain. Results are
/// cached per domain, since a guest may have many addresses.
struct DomainRights {
    /// The guest's naming permissions in one domain.
    struct Right {
        let domain: DomainName
        /// The guest may choose names in it.
        let isTrusted: Bool
        /// No private address is published in it.
        let isPublic: Bool
        /// Why the guest has no name in it at all; `nil` if it may have one.
        let exclusion: GuestFilter.Reason?
    }

    private let guest: Guest
    private let policy: NamingPolicy
    private var rights: [DomainName: Right] = [:]

    init(of guest: Guest, under policy: NamingPolicy) {
        self.guest = guest
        self.policy = policy
    }

    /// The guest's rights in the mapped domain that a name lies in; `nil` if it lies in none.
    mutating func right(to name: DomainName) -> Right? {
        guard let mapping = policy.mapping(holding: name) else { return nil }
        if let known = rights[mapping.domain] { return known }
        let right = Right(
            domain: mapping.domain, isTrusted: policy.trusts(guest, in: mapping),
            isPublic: mapping.isPublic, exclusion: policy.objection(to: guest, in: mapping))
        rights[mapping.domain] = right
        return right
    }
}
