import AgentStatus
import ClusterState
import ForeignZones
import Inventory
import Planning
import Records
import StateStorage
import Zones

extension RecordReconciler {
    /// The records to compare, with what the state says about them.
    struct Work: Sendable {
        /// The term in which this node leads.
        let term: UInt64
        /// The index of the state from which the records were taken.
        let index: UInt64
        /// The compared record sets that the provider should have.
        var wanted: [RecordSetKey: RecordSet] = [:]
        /// Those of `wanted` for which the provider needs no zone.
        var optional: Set<RecordSetKey> = []
        /// All compared record sets, including those that have to be removed.
        var keys: Set<RecordSetKey> = []
        /// The pending record sets, with the index at which they became pending.
        var pending: [RecordSetKey: UInt64] = [:]
        /// The record sets that changed because a running guest was seen with a new address, or for
        /// a similarly safe cause. The brake does not count them.
        var sightings: Set<RecordSetKey> = []
        /// The provider's zones that are approved or were written to.
        var knownZones: Set<String> = []
        /// Those of `knownZones` that belong to our zones, if everything is compared.
        var concernedZones: Set<String> = []
        /// See `ReplicatedState.addedZones(at:)`.
        var addedZones: Set<DomainName> = []
        /// Those of `knownZones` that the provider no longer gets.
        var leftZones: Set<String> = []
        var formerDomains = FormerDomains()
        /// Whether the provider's list leaves out a domain. Records that are left from an earlier
        /// domain may then be the only names that it has of those guests.
        var hasUnlistedDomain = false
        /// PTR sets that are not written, since their names lead elsewhere; with the reason.
        var heldPointers: [RecordSetKey: String] = [:]
        /// What a proposed list of zones must not change.
        var listBounds = ZoneList.Bounds()
        /// The zones that Proxmox's SDN writes to.
        var sdnPublishing = SDNPublishing()
    }

    func work(for request: PublishingRequest, under term: UInt64) async -> Work {
        let name = provider.name
        return await stateStore.read { [schedule] state in
            var work = Work(term: term, index: state.index)
            let former = FormerDomains(at: name, in: state)
            work.formerDomains = former
            work.addedZones = state.addedZones(at: name).union(former.keptZones)
            work.listBounds = ZoneList.Bounds(of: name, in: state)
            work.sdnPublishing = state.sdn.publishing
            // Our records can still be removed from a provider that left the settings.
            let ledger = state.providers[name] ?? state.abandonedProviders[name]
            work.sightings = ledger?.sightings ?? []
            work.knownZones = Set((ledger?.zones ?? [:]).keys)
            switch request.depth {
            case .everything:
                work.wanted = state.wantedSets(for: name).mapValues(former.withResolvableTargets)
                for set in former.wantedSets(in: state) { work.wanted[set.key] = set }
                work.pending = ledger?.pending ?? [:]
                for zone in work.knownZones where state.mayHoldOurRecords(zone, at: name) {
                    work.concernedZones.insert(zone)
                }
                work.leftZones = state.abandonedZones(at: name)
                work.hasUnlistedDomain = !UnlistedDomain.all(at: name, in: state).isEmpty
            case .pending:
                work.pending = schedule.dueSets(among: ledger?.pending ?? [:])
                let owners = Set(work.pending.keys.map(\.owner))
                for owner in owners.union(owners.flatMap(former.formerNames)) {
                    for type in RecordType.published {
                        let key = RecordSetKey(owner: owner, type: type)
                        work.wanted[key] =
                            former.wantedSet(key, in: state)
                            ?? state.wantedSet(key, for: name).map(former.withResolvableTargets)
                    }
                }
            }
            work.optional = Self.optional(work.wanted.keys, at: name, in: state)
            work.keys = Set(work.wanted.keys).union(work.pending.keys)
            work.addFormerKeys()
            return work
        }
    }

    /// Those of these record sets for which the provider needs no zone.
    static func optional(
        _ keys: some Sequence<RecordSetKey>, at name: String, in state: ReplicatedState
    ) -> Set<RecordSetKey> {
        let reverse = AnyReverseZone(at: name, in: state)
        return Set(keys.filter { state.isOptional($0, at: name) || reverse.excuses($0) })
    }
}

extension RecordReconciler.Work {
    /// Lets the sets of former domains be compared with the pending ones that they follow.
    fileprivate mutating func addFormerKeys() {
        optional.formUnion(wanted.keys.filter { formerDomains.redirectedName(of: $0.owner) != nil })
        for key in pending.keys {
            let followers = formerDomains.formerNames(of: key.owner).map {
                RecordSetKey(owner: $0, type: key.type)
            }
            keys.formUnion(followers)
            if sightings.contains(key) { sightings.formUnion(followers) }
        }
    }

    /// The guest that a set is about, as the brake counts it: by its name in the present domain.
    func guest(of set: RecordSet) -> DomainName {
        formerDomains.redirectedName(of: set.hostName) ?? set.hostName
    }
}
