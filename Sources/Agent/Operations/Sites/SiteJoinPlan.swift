import ClusterState
import Control
import Inventory
import NodeEnrolment
import Records
import Zones

/// The commands with which home takes a site, and what they do, found on a copy of the state.
struct SiteJoinPlan {
    /// How long the names in a domain that is given up are still answered.
    private static let formerDomainSeconds: UInt64 = 30 * 86_400

    /// The first adds the site; the others keep its former names answered.
    private(set) var commands: [Command.Body]
    private(set) var preview: SiteJoinAnswer
    /// The state after the commands.
    private(set) var trial: ReplicatedState
    private let site: SiteID
    private let application: SiteApplication
    /// The site's present names, each with the one that takes its place.
    private var successors: [DomainName: DomainName] = [:]

    init(
        _ application: SiteApplication, with content: SiteContent,
        invitedBy invitation: SiteInvitation,
        homeAuthorities: [String], in state: ReplicatedState, atSeconds now: UInt64
    ) throws(ControlError) {
        self.application = application
        site = invitation.site
        let networks = try JoiningNetworks(
            application, as: site, beside: invitation.home, in: state)
        var addition = SiteAddition(site, beside: invitation.home)
        addition.homeAuthorities = homeAuthorities
        addition.content = content
        addition.content.guests = content.guests.map(networks.placed)
        addition.networks = networks.changes
        addition.separatePorts = networks.separatePorts
        commands = [.addSite(addition)]
        let (step, joined) = state.dryRun(Command(.addSite(addition), atSeconds: now))
        if let refusal = step.outcome.refusal {
            throw ControlError(joining: refusal, at: invitation.home)
        }
        trial = joined
        preview = SiteJoinAnswer(site: site.name, home: invitation.home.name)
        preview.networks = Array(networks.common.prefix(SiteJoinAnswer.listLimit))
        followNames()
        keepFormerDomains(of: content.rules, until: now + Self.formerDomainSeconds)
        describe(since: state)
    }

    /// Finds what becomes of each name that the site publishes.
    private mutating func followNames() {
        let moves = trial.settings.naming.domainMoves(at: site)
        var renames: [SiteRename] = []
        let guests = application.guestNames.map { text, number in
            let id = trial.guest(numbered: VMID(number, at: site))?.guest.id
            return (
                text: text, subject: "\(VMID(number, at: site))",
                names: id.map(trial.publishedNames) ?? []
            )
        }
        let hosts = application.hostNames.map { text, name in
            let id = HostID(name, at: site)
            return (
                text: text, subject: "\(id)",
                names: [trial.publishedName(of: id)].compactMap(\.self)
            )
        }
        for (text, subject, names) in guests.sorted(by: { $0.text < $1.text })
            + hosts.sorted(by: { $0.text < $1.text })
        {
            guard let name = DomainName(text) else { continue }
            let label = name.firstLabelText
            let marked = HostLabel(label)?.marked(with: site).text
            let new =
                names.first { $0 == moves.moved(name) } ?? names.first {
                    $0.firstLabelText == label
                }
                ?? names.first { $0.firstLabelText == marked }
            successors[name] = new
            guard let new else {
                preview.lostNames.append(name.undotted)
                continue
            }
            guard new.firstLabelText != label else { continue }
            renames.append(SiteRename(subject: subject, from: label, to: new.firstLabelText))
        }
        preview.lostNames = Array(preview.lostNames.prefix(SiteJoinAnswer.listLimit))
        preview.renames = Array(renames.prefix(SiteJoinAnswer.listLimit))
        preview.renameCount = renames.count
    }

    /// Gives each name in a former domain an alias. A DNAME record would lead "web" to the guest
    /// of that name at another site.
    private mutating func keepFormerDomains(of rules: SiteRules, until end: UInt64) {
        let present = Set(trial.settings.naming.mappings.map(\.domain))
        let own = Set(rules.mappings.map(\.domain))
        let ttl = trial.settings.zones.times.guest
        for domain in own.subtracting(present).sorted() where application.formerSite == nil {
            let aliases = successors.filter {
                $0.key.ancestors.first(where: own.contains) == domain
            }
            .sorted { $0.key < $1.key }
            .map { RecordSet(owner: $0.key, type: .cname, ttlSeconds: ttl, data: [$0.value.wire]) }
            let endsAt = addZone(domain, with: aliases, until: end)
            preview.formerDomains.append(LeftDomain(name: domain.undotted, endsAt: endsAt))
        }
        for redirection in application.redirections {
            guard let domain = DomainName(redirection.domain),
                let target = DomainName(redirection.target)
            else { continue }
            let set = RecordSet(owner: domain, type: .dname, ttlSeconds: ttl, data: [target.wire])
            addZone(domain, with: [set], until: redirection.endsAtSeconds ?? end)
        }
    }

    /// Adds a zone that ends by itself, unless it would hide what home has there. Returns its end.
    @discardableResult
    private mutating func addZone(_ apex: DomainName, with sets: [RecordSet], until end: UInt64)
        -> UInt64?
    {
        // An interrupted join has made it.
        if trial.zones.zones[apex] != nil { return trial.zones.statics.zones[apex]?.endsAtSeconds }
        guard trial.staticSets(movingTo: apex).isEmpty else { return nil }
        var zone = StaticZone()
        zone.endsAtSeconds = end
        let body = Command.Body.importZone(ZoneImport(apex, sets: sets, zone: zone))
        let (step, state) = trial.dryRun(Command(body, atSeconds: trial.clockSeconds))
        guard step.outcome.refusal == nil else { return nil }
        commands.append(body)
        trial = state
        return end
    }

    private mutating func describe(since state: ReplicatedState) {
        let limit = SiteJoinAnswer.listLimit
        let guests = trial.guests(at: site)
        let naming = trial.settings.naming
        let ofGuests = guests.flatMap(trial.publishedNames)
        let names = ofGuests.isEmpty ? Array(successors.values) : ofGuests
        preview.guests = guests.count
        preview.domains = Set(names.compactMap { naming.mapping(holding: $0)?.domain }).sorted()
            .prefix(limit).map(\.undotted)
        let before = Set(state.guests.keys.flatMap(state.publishedNames))
        let named = Set(application.guestNames.values)
        // Without a domain, the site has left out no guest on purpose.
        let unnamed =
            application.mainDomain == nil ? [] : guests.filter { !named.contains($0.vmid.number) }
        preview.gainedNames = (unnamed + trial.guests.keys.filter { $0.site != site }).flatMap(
            trial.publishedNames
        )
        .filter { !before.contains($0) }.sorted().prefix(limit).map(\.undotted)
        preview.newZones = trial.zones.zones.keys.filter { zone in
            zone != trial.zones.catalog
                && (state.zones.zones[zone] == nil) == application.zones.contains("\(zone)")
        }.sorted().prefix(limit).map(\.undotted)
        preview.warnings = guests.flatMap { doubles(of: $0, in: state) }.prefix(limit).map(\.self)
    }

    /// A sentence for each address of a guest that something at another site has too.
    private func doubles(of id: GuestID, in state: ReplicatedState) -> [String] {
        (trial.guests[id]?.usedAddresses ?? []).sorted().compactMap { address in
            guard !address.address.isLinkLocal, trial.settings.naming.mapping(for: address) != nil,
                !state.guests(using: address).contains(where: { $0.site == site }),
                let holder = state.addressTable.entry(of: address).holder,
                state.deviceStore.devices.at(address).isEmpty
                    || !state.guests(using: address).isEmpty
            else { return nil }
            return "\(id) has the address \(address), which \(holder) of \(preview.home) has too."
        }
    }
}

extension ControlError {
    /// The error for a site that home's state refuses.
    init(joining refusal: Refusal, at home: SiteID) {
        switch refusal {
        case .settingsConflict:
            self = .conflict(
                "a change of the settings waits for approval at \(home)",
                remedy: "see pipamctl plan show there, and approve or withdraw it")
        case .unusableSite(.authorityOfSite):
            self = .conflict(
                "this installation cannot join: \(refusal)",
                remedy: "give it a CA of its own with pipam reset --alone")
        case .unknownSite, .unusableSite(.duplicateSite):
            self = .conflict(
                "the sites have changed since the token was made: \(refusal)",
                remedy: "make a new one with pipamctl site invite")
        default: self = .conflict("\(home) cannot take this site: \(refusal)", remedy: "")
        }
    }
}
