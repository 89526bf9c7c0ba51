/// Gives a guest its names: from its name in Proxmox and the mapping of its addresses, and where
/// the operator allows it from the guest's own host name and notes.
package struct Naming {
    let guest: Guest
    let policy: NamingPolicy
    let rules: DerivationRules
    var rights: DomainRights
    private(set) var publication = Publication()
    /// The claims in `publication`, for quick look-up: a guest may have thousands of addresses.
    private var claimed: Set<Publication.Claim> = []
    private var found: Set<Publication.Finding> = []
    private var inherited: InheritedDomains
    private var yielded = YieldedNames()
    /// The address families in which the guest has a mapped address.
    private var mappedFamilies: Set<AddressFamily> = []
    /// The addresses in the guest's Proxmox configuration, keyed by NIC.
    private let configured: [String: Set<IPAddress>]

    private init(_ guest: Guest, _ policy: NamingPolicy, _ rules: DerivationRules) {
        self.guest = guest
        self.policy = policy
        self.rules = rules
        rights = DomainRights(of: guest, under: policy)
        inherited = InheritedDomains(of: guest)
        configured = Dictionary(
            guest.interfaces.map { interface in
                let given = interface.addresses.filter(\.origin.isConfigured)
                return (interface.key, Set(given.map(\.address.address)))
            }, uniquingKeysWith: { first, _ in first })
    }

    /// The names and addresses that a guest claims, and the reasons for those that are withheld.
    ///
    /// - Parameter nowSeconds: see `AddressSelection`.
    /// - Parameter firstSeen: see `AddressSelection`.
    /// - Parameter hasMoved: see `AddressSelection`.
    /// - Parameter isHostNameTaken: somebody else has the name that the guest reports or asks for.
    package static func publication(
        of guest: Guest, under policy: NamingPolicy, by rules: DerivationRules = .latest,
        nowSeconds: UInt64,
        firstSeen: @escaping (ScopedAddress) -> UInt64,
        hasMoved: @escaping (ScopedAddress) -> Bool = { _ in false }, isHostNameTaken: Bool = false,
        yielding: YieldedNames = YieldedNames()
    ) -> Publication {
        let guest =
            policy.sites.isEmpty ? guest : policy.domainMoves(at: guest.id.site).moved(guest)
        var naming = Naming(guest, policy, rules)
        naming.yielded = yielding
        if let problem = guest.settingsProblem {
            naming.recordFinding("notes", .badSettings(problem))
        }
        if let mac = guest.settings.primaryMAC, guest.primaryMAC == nil {
            naming.recordFinding(
                "notes", .badSettings("primary_mac \(mac) is on none of its interfaces"))
        }
        if let reason = naming.objection() {
            naming.recordFinding("guest", reason)
            return naming.publication
        }
        let verdicts = AddressSelection(
            of: guest, under: policy, nowSeconds: nowSeconds,
            firstSeen: firstSeen, hasMoved: hasMoved
        ).verdicts()
        let (kept, excessive) = AddressLimit.apply(
            to: verdicts, under: policy, firstSeen: firstSeen)
        if let excessive {
            naming.recordFinding(
                "guest", .tooManyAddresses(count: excessive, limit: AddressLimit.count))
        }
        naming.name(kept, isHostNameTaken: isHostNameTaken)
        return naming.publication
    }

    mutating func recordFinding(_ subject: String, _ reason: Withholding) {
        let finding = Publication.Finding(subject: subject, reason: reason)
        if found.insert(finding).inserted { publication.findings.append(finding) }
    }

    /// Adds a claim to the publication, unless it is already there.
    ///
    /// - Parameter isAssigned: the operator has set the name.
    mutating func claim(_ claim: Publication.Claim, isAssigned: Bool = false) {
        if isAssigned { publication.assignedNames.insert(claim.name) }
        if claimed.insert(claim).inserted { publication.claims.append(claim) }
    }

    /// Why nothing of this guest is published; `nil` if something may be.
    private func objection() -> Withholding? {
        if guest.isTemplate { return .template }
        if guest.settings.isIgnored { return .ignored }
        if let reason = policy.objection(to: guest) { return .leftOut(reason, of: nil) }
        if !guest.isSettled, guest.isInTransition {
            return .inTransition(lock: guest.lock ?? "")
        }
        if guest.runState == .stopped, policy.rules(at: guest.id.site).withdrawsStopped {
            return .stopped
        }
        return nil
    }

    private mutating func name(_ verdicts: [AddressVerdict], isHostNameTaken: Bool) {
        let name = ownName()
        // IPv4 first: IPv6 inherits its domain.
        let ordered = verdicts.filter(\.isIPv4) + verdicts.filter { !$0.isIPv4 }
        let mapped = verdicts.filter { $0.isAccepted && policy.mapping(for: $0.address) != nil }
        mappedFamilies = Set(mapped.map(\.address.address.family))
        var refused: [AddressVerdict] = []
        for verdict in ordered {
            switch verdict.outcome {
            case .withheld(let reason):
                addFinding(verdict, reason)
            case .floating(let reason):
                if !claimService(verdict) { addFinding(verdict, reason) }
            case .accepted:
                if let name, !claimHost(verdict, name) { refused.append(verdict) }
                _ = claimService(verdict)
                claimServiceRecords(verdict)
            }
        }
        if verdicts.isEmpty {
            recordFinding("guest", .noAddress(because: guest.addressProblem))
        }
        if name?.origin == .notes, !refused.isEmpty, var usual = usualName() {
            usual.origin = usual.origin.withoutFallBack
            for verdict in refused { claimHost(verdict, usual) }
        }
        var target = publication.claims.first(where: \.isHost)?.name
        if name?.origin.hasFallBack ?? false, isHostNameTaken || target == nil {
            target = fallBack(for: ordered.filter(\.isAccepted)) ?? target
        }
        claimAliases(of: target)
    }

    /// Claims the guest's Proxmox name as a fallback, and returns it; `nil` if no claim was added.
    private mutating func fallBack(for verdicts: [AddressVerdict]) -> DomainName? {
        guard var name = proxmoxName() else { return nil }
        name.origin = .derived
        let earlier = publication.claims.count
        // A guest may ask in its notes for the name that it has anyway.
        let named = publication.claims.filter(\.isHost)
        for verdict in verdicts {
            let own = try? hostName(for: verdict, name).get()
            guard !named.contains(where: { $0.name == own }) else { continue }
            claimHost(verdict, name)
        }
        return publication.claims.dropFirst(earlier).first?.name
    }

    private mutating func addFinding(_ verdict: AddressVerdict, _ reason: Withholding) {
        recordFinding(verdict.address.description, reason)
        if case .maturing(let until) = reason {
            publication.reviewAtSeconds = min(until, publication.reviewAtSeconds ?? until)
        }
    }
}

// MARK: - Claims

extension Naming {
    /// Claims the guest's name for one address. If the guest may not have the name, this records
    /// the reason and returns `false`.
    @discardableResult
    private mutating func claimHost(_ verdict: AddressVerdict, _ chosen: ChosenName) -> Bool {
        switch hostName(for: verdict, chosen) {
        case .success(let name):
            let mapping = policy.mapping(for: verdict.address)
            claim(
                .host(
                    name: name, address: verdict.address,
                    hasReverse: mapping?.hasReverse ?? (verdict.address.routingDomain == .global),
                    evidence: evidence(for: verdict, chosen.origin)), isAssigned: chosen.isAssigned)
            return true
        case .failure(let reason):
            // The address may still get the guest's usual name.
            let given = guest.overrides.name ?? guest.settings.name
            let requested = chosen.origin == .notes && reason != .noMapping ? given : nil
            recordFinding(requested ?? verdict.address.description, reason)
            return false
        }
    }

    private func evidence(for verdict: AddressVerdict, _ origin: Publication.NameOrigin)
        -> Publication.Evidence
    {
        let interface = guest.interfaces.first { $0.key == verdict.interface }
        let address = verdict.found.address.address
        let isRunning = guest.runState == .running
        let isHeard = verdict.found.origin == .heard
        return Publication.Evidence(
            mac: interface?.mac, isRunning: isRunning,
            isConfigured: configured[verdict.interface]?.contains(address) ?? false,
            isPluggedIn: !(interface?.isLinkDown ?? false),
            isSeen: guest.hasInUse(verdict.found) || isRunning && isHeard,
            isWeak: interface?.isOtherNIC ?? false || isHeard,
            isLeased: interface?.isLeased(address) ?? false,
            nameOrigin: origin, isAssigned: verdict.found.origin == .assigned,
            hasUplink: interface?.hasUplink)
    }

    /// The full name of one address.
    private mutating func hostName(
        for verdict: AddressVerdict, _ chosen: ChosenName
    ) -> Result<DomainName, Withholding> {
        let domain: DomainName?
        switch self.domain(for: verdict) {
        case .success(let found): domain = found
        case .failure(let reason):
            // A fully qualified name needs no mapping, but a mapped address of the same family
            // takes precedence.
            guard case .full = chosen.given, case .noMapping = reason,
                !mappedFamilies.contains(verdict.address.address.family),
                policy.mayInherit(verdict.address.address), !inherited.excludes(verdict)
            else { return .failure(reason) }
            domain = nil
        }
        let name: DomainName
        switch chosen.given {
        case .full(let full): name = full
        case .label(let label):
            guard let domain, let whole = label.name(in: domain) else {
                return .failure(.tooLong(label.text))
            }
            name = whole
        }
        if let reason = objection(
            to: name, isRequested: chosen.isRequested, domain: domain,
            address: verdict.address.address,
            isAssigned: chosen.isAssigned)
        {
            return .failure(reason)
        }
        if verdict.isIPv4, let domain = domain ?? name.parent {
            inherited.recordName(verdict, in: domain)
        }
        return chosen.isAssigned ? .success(name) : givingWay(name)
    }

    /// The name itself, or "web-lab" in place of a "web" that another site has.
    private mutating func givingWay(_ name: DomainName) -> Result<DomainName, Withholding> {
        guard yielded.contains(name), let domain = name.parent,
            let label = HostLabel(name.firstLabelText)?.marked(with: guest.id.site)
        else { return .success(name) }
        publication.yieldedNames.insert(name)
        // A label that had to be cut may come out the same.
        guard let marked = label.name(in: domain), marked != name else {
            return .failure(.tooLong(label.text))
        }
        let reason = objection(to: marked, isRequested: false, domain: domain, address: nil)
        return reason.map(Result.failure) ?? givingWay(marked)
    }

    /// Whether the guest leaves an alias or a service's name to another site, which is recorded.
    mutating func leaves(_ name: DomainName) -> Bool {
        guard yielded.lists(name) else { return false }
        publication.yieldedNames.insert(name)
        recordFinding(name.undotted, .reserved(name))
        return true
    }

    /// Why this guest may not have a name; `nil` if it may.
    mutating func objection(
        to name: DomainName, isRequested: Bool, domain: DomainName?, address: IPAddress?,
        isService: Bool = false, isAssigned: Bool = false
    ) -> Withholding? {
        guard let zone = policy.zone(of: name) else { return .outsideZones(name) }
        let right = rights.right(to: name)
        if let right, let reason = right.exclusion { return .leftOut(reason, of: right.domain) }
        if policy.reservedNames.contains(name) || zone == name
            || !isService && policy.isDeclaredService(name)
            || (!isService || isRequested) && policy.isServiceRecord(name)
        {
            return .reserved(name)
        }
        let isOperators = isAssigned || isService && !isRequested
        if rules.guardsDiscoveryNames, name.isDiscoveryName, !isOperators {
            return .discoveryName(name)
        }
        // Proxmox's name for a guest is always directly below the mapped domain.
        let isOrdinary = !isRequested && domain != nil && name.parent == domain
        if !isOrdinary, !isAssigned, !(right?.isTrusted ?? false) {
            return .notTrusted(name, zone: right?.domain ?? zone)
        }
        if let address, let right, right.isPublic, AddressClass.isPrivate(address) {
            return .privateInPublicZone(right.domain)
        }
        return nil
    }

    /// The domain for an address: the notes' override where it is allowed, else that of the
    /// mapping, else for IPv6 the domain of the same interface's IPv4 address.
    private mutating func domain(for verdict: AddressVerdict) -> Result<DomainName, Withholding> {
        let override = guest.settings.mapping
            .filter { $0.network.contains(verdict.address.address) }
            .max { $0.network.prefixLength < $1.network.prefixLength }
        if let override {
            if isTrusted(override.domain) { return .success(override.domain) }
            let zone =
                rights.right(to: override.domain)?.domain ?? policy.zone(of: override.domain)
            recordFinding(
                override.domain.description,
                zone.map { .notTrusted(override.domain, zone: $0) }
                    ?? .outsideZones(override.domain))
        }
        if let mapping = policy.mapping(for: verdict.address) {
            return .success(mapping.domain)
        }
        guard !verdict.isIPv4, policy.mayInherit(verdict.address.address),
            let inherited = inherited.domain(for: verdict)
        else { return .failure(.noMapping) }
        return .success(inherited)
    }

    /// Claims the service name in the notes for an address. `false` if there is none or the guest
    /// may not have it.
    private mutating func claimService(_ verdict: AddressVerdict) -> Bool {
        guard let requested = guest.settings.service else { return false }
        switch fullName(of: requested, for: verdict) {
        case .success(let name):
            let isDeclared = policy.isDeclaredService(name)
            // Home's operator has declared it for home's guests.
            guard !isDeclared || policy.sites[guest.id.site] == nil else {
                recordFinding(requested, .reserved(name))
                return false
            }
            // The operator chose the name of a declared service, so the guest needs no permission
            // to choose names in that domain.
            let reason = objection(
                to: name, isRequested: !isDeclared, domain: isDeclared ? name.parent : nil,
                address: verdict.address.address, isService: true)
            if let reason {
                recordFinding(requested, reason)
                return false
            }
            guard !leaves(name) else { return false }
            claim(.service(name: name, address: verdict.address))
            return true
        case .failure(let reason):
            recordFinding(requested, reason)
            return false
        }
    }

    /// Claims the shared names that the operator gave to all of home's guests in the networks that
    /// contain the address.
    private mutating func claimServiceRecords(_ verdict: AddressVerdict) {
        let address = verdict.address
        guard let mapping = policy.mapping(for: address), !mapping.serviceRecords.isEmpty,
            policy.sites[guest.id.site] == nil,
            policy.objection(to: guest, in: mapping) == nil
        else { return }
        for name in mapping.serviceRecords.filter({ $0.key.contains(address.address) }).values
            .sorted()
        {
            let reason = objection(
                to: name, isRequested: false, domain: name.parent, address: address.address,
                isService: true)
            if let reason {
                recordFinding(name.description, reason)
            } else {
                claim(.service(name: name, address: address))
            }
        }
    }

    private mutating func fullName(
        of requested: String, for verdict: AddressVerdict
    ) -> Result<DomainName, Withholding> {
        GivenName.read(requested).flatMap { given in
            switch given {
            case .full(let name): return .success(name)
            case .label(let label):
                return domain(for: verdict).flatMap { domain in
                    label.name(in: domain).map { .success($0) } ?? .failure(.tooLong(label.text))
                }
            }
        }
    }
}
