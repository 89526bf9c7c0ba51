import AgentStatus
package import ClusterState
package import Control
import Inventory
import Planning
import Records
import TerminalText
package import ZonePublishing
import Zones

extension ProviderForecast {
    /// Sums up the plan of a trial for the person who has to agree to it.
    ///
    /// - Parameter state: with the settings that were tried.
    package init(_ outcome: ProviderTrial.Outcome, in state: ReplicatedState) throws(ControlError) {
        self.init()
        let report = outcome.report
        let plans = report.zonePlans().sorted { $0.zone < $1.zone }
        let steps = plans.flatMap(\.groups).flatMap(\.steps)
        let isDNS = state.settings.providers[report.provider] != nil
        server = report.server
        address = state.settings.providerAddresses[report.provider] ?? ""
        proposedZones = report.proposedZones
        unlistedDomains = UnlistedDomain.all(at: report.provider, in: state).map(\.domain.undotted)
        readOnlyZones = ReadOnlyZones(outcome, in: state)
        missingFields = outcome.missingFields
        mayMakeFields = outcome.mayMakeFields
        let answer = try PlanAnswer(plans: plans).fingerprinted()
        fingerprint = answer.fingerprint
        leftovers = answer.leftovers
        let usable = report.zones.filter { $0.obstacle == nil }
        hasWork = !steps.isEmpty || usable.contains { !$0.isApproved }
        onlyAdds = steps.allSatisfy { $0.action == .create }
        let forward = report.zones.filter { DomainName($0.zone)?.isReverse != true }
        if forward.allSatisfy({ $0.obstacle != nil }) {
            obstacle = forward.first?.obstacle?.description
        }
        let hidden = report.missingPermissions.map {
            "The token lacks \($0), so pipam may leave fields empty and skip deletions."
        }
        lines =
            (isDNS ? Self.placeLines(report, state) : [])
            + plans.flatMap { [$0.problem].compactMap(\.self) + $0.warnings + ($0.notes ?? []) }
            + hidden
            + Self.stepLines(plans.filter { $0.zone != "-" }, noun: isDNS ? "record" : "object")
    }

    /// Which zone of the server gets each of ours, and what has no zone there.
    private static func placeLines(_ report: PublishingReport, _ state: ReplicatedState) -> [String]
    {
        let theirs = Set(
            report.zones.filter { $0.obstacle == nil }.compactMap { DomainName($0.zone) })
        let view = state.settings.providers[report.provider]?.view
        let ours = state.zones.zones.keys.filter { !$0.isReverse }.sorted()
        let former = FormerDomains(at: report.provider, in: state).domains
        let withheld = ours.filter { !former.contains($0) }.filter { apex in
            view.map { !$0.holds(apex) && !$0.zones.contains { $0.isAtOrBelow(apex) } } ?? false
        }
        let forward = ours.filter { !former.contains($0) && view?.holds($0) ?? true }.compactMap {
            apex in
            apex.selfAndAncestors.first(where: theirs.contains).map { zone in
                let name = zone == apex ? "of that name" : zone.undotted
                return "\(apex.undotted) goes into its zone \(name)."
            }
        }
        let reverse = theirs.filter(\.isReverse).sorted().map(\.undotted)
        let homeless = report.withoutZone.keys.map(\.owner)
        let addresses = (homeless + report.leftOut.map(\.owner)).compactMap {
            state.zones.address(ofPointer: $0)
        }
        let networks = state.settings.reverseNetworks.filter { network in
            addresses.contains { network.contains($0) }
        }
        let names = Set(homeless.filter { !$0.isReverse }).sorted().map(\.undotted)
        let lists = [
            ("Reverse names go into", reverse, "."),
            (
                "It has no reverse zone for", networks.map(\.description),
                homeless.contains(where: \.isReverse)
                    ? "; pipamctl status reports that until you create one." : "."
            ),
            ("It has no zone for", names, "."),
            ("Its setting zones leaves out", withheld.map(\.undotted), "."),
        ]
        return forward
            + lists.compactMap { start, items, end in
                items.isEmpty ? nil : "\(start) \(Wording.first(items))\(end)"
            }
    }

    /// What the plans add, change and remove, and what is in their way.
    private static func stepLines(_ plans: [ZonePlan], noun: String) -> [String] {
        let steps = Dictionary(grouping: plans.flatMap(\.groups).flatMap(\.steps), by: \.action)
        let settled = plans.reduce(0) { $0 + $1.settled }
        var lines = [
            "\(Wording.count(steps[.create]?.count ?? 0, noun)) to add"
                + (settled > 0 ? "; \(settled) there already." : ".")
        ]
        for action in ZonePlan.Action.allCases where action != .create {
            guard let some = steps[action] else { continue }
            let names = Wording.first(some.map { "\($0.name) \($0.type)" })
            lines.append("\(Wording.count(some.count, noun)) to \(action.rawValue): \(names)")
        }
        let held = plans.flatMap(\.held).flatMap(\.steps).count
        if held > 0 { lines.append("The brake holds back \(Wording.count(held, "change")).") }
        return lines + conflictLines(plans.flatMap(\.conflicts))
    }

    private static func conflictLines(_ conflicts: [Conflict]) -> [String] {
        let byHand = [true, false].map { ConflictReason.unmarked(isEqual: $0).description }
        let groups = Dictionary(grouping: conflicts) { byHand.contains($0.reason) }
            .mapValues {
                Set($0.map { $0.name.hasSuffix(".") ? String($0.name.dropLast()) : $0.name })
                    .sorted()
            }
        let taken = groups[true].map { names in
            "\(Wording.count(names.count, "name is", "names are")) taken by a record made by hand, "
                + "which stays: \(Wording.first(names))"
        }
        let others = groups[false].map { names in
            "\(Wording.count(names.count, "conflict")), which pipamctl conflicts will explain: "
                + Wording.first(names)
        }
        return [taken, others].compactMap(\.self)
    }
}

extension ReadOnlyZones {
    /// `nil` if the trial found none.
    fileprivate init?(_ outcome: ProviderTrial.Outcome, in state: ReplicatedState) {
        let refusals = outcome.readOnlyZones
        guard let first = refusals.min(by: { $0.key < $1.key })?.value else { return nil }
        let listed = state.settings.providers[outcome.report.provider]?.view?.zones ?? []
        let present =
            listed.isEmpty ? state.settings.naming.zones + [.inAddrArpa, .ip6Arpa] : listed
        let used = outcome.report.zones.compactMap { DomainName($0.zone) }
        let others = Set(present + used).filter { zone in
            // The names of a listed zone that the server lacks go into the zone around it.
            let isInside = !used.contains(zone) && refusals.keys.contains(where: zone.isAtOrBelow)
            return !isInside && !refusals.keys.contains { $0.isAtOrBelow(zone) }
        }
        let names = { (isReverse: Bool) in
            others.filter { $0.isReverse == isReverse }.map(\.undotted).sorted()
        }
        self.init(
            names: refusals.keys.sorted().map(\.undotted), reason: first.reason,
            remedy: first.remedy, others: names(false) + names(true))
    }
}
