import ClusterState
import Control
import Inventory
import Records
import TerminalText
import Zones

/// The commands with which home takes a site, and what they do, found on a copy of the state.
struct SiteJoinPlan {
    /// How long the names in a domain that is given up are still answered.
    private static let formerDomainSeconds: UInt64 = 30 * 86_400
    private static let limit = SiteJoinAnswer.listLimit

    /// Nothing changes before the last one.
    let commands: [Command.Body]
    private(set) var preview: SiteJoinAnswer
    /// The state after the commands.
    let trial: ReplicatedState
    private let site: SiteID

    /// - Parameter own: the site's own state; `nil` if it returns to a restored home.
    /// - Parameter prefixes: those that stand for other networks than at home.
    init(
        _ addition: SiteAddition, bringing own: ReplicatedState?, separating prefixes: [String],
        into state: ReplicatedState, atSeconds now: UInt64
    ) throws(ControlError) {
        site = addition.site
        let networks = try JoiningNetworks(
            of: own ?? ReplicatedState(), as: site, separating: prefixes, beside: addition.home,
            in: state)
        var addition = addition
        addition.networks = networks.changes
        addition.networkNames = networks.formerNames
        addition.separatePorts = networks.placement.ports
        addition.formerNamesEndSeconds = now + Self.formerDomainSeconds
        commands = addition.commands(bringing: own, as: .random(in: 1 ... .max))
        let merge: SiteMerge
        do {
            merge = try SiteMerge.trial(addition, bringing: own, into: state)
        } catch {
            throw ControlError(joining: error, at: addition.home)
        }
        trial = merge.joint
        preview = SiteJoinAnswer(site: site.name, home: addition.home.name)
        preview.networks = Array(networks.common.prefix(Self.limit))
        describeNames(merge)
        guard let own else { return }
        describeData(of: own, merge, networks)
        preview.newZones = trial.zones.zones.keys.filter { zone in
            zone != trial.zones.catalog
                && (state.zones.zones[zone] == nil) == (own.zones.zones[zone] != nil)
        }.sorted().prefix(Self.limit).map(\.undotted)
        let fixed = merge.fixedNames.map {
            "\($0.undotted) has other records too, so it keeps its present address, and no longer "
                + "follows \(merge.successors[$0]?.undotted ?? "its owner")."
        }
        preview.warnings = Array(
            (networks.notes + fixed + trial.guests(at: site).flatMap { doubles(of: $0, in: state) })
                .prefix(Self.limit))
    }

    private mutating func describeNames(_ merge: SiteMerge) {
        let guests = trial.guests(at: site)
        let naming = trial.settings.naming
        let ofGuests = guests.flatMap(trial.publishedNames)
        let names = ofGuests.isEmpty ? Array(merge.successors.values) : ofGuests
        preview.guests = guests.count
        preview.domains = Set(names.compactMap { naming.mapping(holding: $0)?.domain }).sorted()
            .prefix(Self.limit).map(\.undotted)
        preview.formerDomains = merge.formerDomains.prefix(Self.limit).map { domain in
            let zone = trial.zones.apex(of: domain).flatMap { trial.zones.statics.zones[$0] }
            return LeftDomain(name: domain.undotted, endsAt: zone?.endsAtSeconds)
        }
        preview.renames = merge.renames.prefix(Self.limit).map {
            SiteRename(subject: $0.subject, from: $0.from.firstLabelText, to: $0.to.firstLabelText)
        }
        preview.renameCount = merge.renames.count
        preview.lostNames = merge.lostNames.prefix(Self.limit).map(\.undotted)
        preview.hiddenGuests = merge.hiddenGuests.prefix(Self.limit).map(\.description)
    }

    private mutating func describeData(
        of own: ReplicatedState, _ merge: SiteMerge, _ networks: JoiningNetworks
    ) {
        let home = preview.home
        let collisions =
            JoinCollision.settings(of: own, beside: home) + networks.collisions
            + merge.collisions.map { JoinCollision($0, at: home) }
        var seen: Set<String> = []
        let distinct = collisions.filter { seen.insert($0.remedy).inserted }
        preview.brings = own.ownData.map { $0.kind.count($0.count) }
        preview.collisions = Array(distinct.prefix(SiteJoinAnswer.collisionLimit))
        preview.collisionCount = distinct.count
        let theirs = trial.settings.providers.merging(trial.settings.ipamServers) { $1 }
        let ours = own.settings.providers.merging(own.settings.ipamServers) { $1 }
        preview.leftBehind = ours.keys.sorted().compactMap { name in
            guard theirs[name]?.address != ours[name]?.address else { return nil }
            let start = "The provider \(name) is no longer written to, and keeps what it has"
            return theirs[name] == nil
                ? "\(start). To go on, run at \(home): pipamctl provider add \(name)"
                : "\(start): \(home) has one of that kind at another address."
        }
        if !own.resolvers.all.isEmpty {
            preview.leftBehind.append("The resolvers that are watched here no longer are.")
        }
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
        case .backupLost, .networkChanged, .unusableSite(.collidingData):
            self = .conflict(
                "nothing was changed, since \(home) has changed meanwhile",
                remedy: "run the same command again")
        default: self = .conflict("\(home) cannot take this site: \(refusal)", remedy: "")
        }
    }
}

extension OwnData {
    /// The kind with its number, in words.
    fileprivate func count(_ number: Int) -> String {
        switch self {
        case .entry: Wording.count(number, "entry", "entries")
        case .record: Wording.count(number, "record")
        case .zone: Wording.count(number, "zone")
        case .claim: Wording.count(number, "claim")
        case .network: Wording.count(number, "network")
        case .guestEdit: Wording.count(number, "edited guest")
        case .key: Wording.count(number, "key")
        case .mute: Wording.count(number, "mute")
        }
    }
}
