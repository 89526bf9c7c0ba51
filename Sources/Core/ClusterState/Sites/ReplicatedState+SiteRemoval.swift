package import Inventory
import Problems
package import Records
import Zones

extension ReplicatedState {
    /// The claims that were made for a site, sorted by address.
    package func claims(at site: SiteID) -> [Claim] {
        claims.filter { $0.site == site }.sorted { $0.scopedAddress < $1.scopedAddress }
    }

    /// Forgets a site. Its networks stay, since people may have entries there. If one site is left
    /// that was there before the others, it loses its name.
    mutating func remove(_ site: SiteID) -> CommandResult {
        guard members(at: site).isEmpty else {
            return (.refused(.unusableSite(.siteWithMembers(site))), [])
        }
        removeGuestsAndClaims(at: site)
        var changes = removeFormerNames(of: site)
        sdn.remove(site)
        links = links.filter { $0.key.site != site }
        hosts.removeAll { $0.site == site }
        pendingJoins = pendingJoins.filter { $0.value.request.host.site != site }
        replaceable = replaceable.filter { $0.site != site }
        destroyedGuests.removeAll { $0.vmid.site == site }
        for key in mutes.sorted where key.head == site.name && key.code == ProblemCode.siteAway.name
        {
            mutes[key] = false
        }
        let rest = configuredSettings.without(site, of: sites)
        let pending = pendingSettings?.settings.without(site, of: sites)
        sites.remove(site)
        changes += replaceSettings(by: rest, mayWait: false, as: .approved).changes
        if let pending { changes += replaceSettings(by: pending).changes }
        if sites.others.isEmpty, sites.first == sites.home, settings.naming.sites.isEmpty {
            sites.homeDetails.authorities = []
            self = renamingSite(sites.home, to: .lone)
        }
        return (.done, changes)
    }

    /// The record sets that only lead a site's former names to its present ones, sorted.
    package func formerNames(of site: SiteID) -> [RecordSetKey] {
        let comment = SiteMerge.comment(forFormerNameOf: site)
        return staticIndex.notes.filter { $0.value.comment == comment }.map(\.key.key).sorted()
    }

    /// Removes them, and each zone that was there for nothing else.
    private mutating func removeFormerNames(of site: SiteID) -> [ZoneChange] {
        let keys = formerNames(of: site)
        let apexes = Set(keys.compactMap { zones.apex(of: $0.owner) }).sorted()
        for key in keys { setStatic(nil, at: StaticKey(key), by: nil) }
        zones.followOperator()
        var changes = applySteps([], by: nil)
        for apex in apexes
        where zones.statics.zones[apex]?.endsAtSeconds != nil && staticSets(in: apex).isEmpty {
            changes += expireZone(apex).changes
        }
        return changes
    }

    /// The site may go on in the same network, so its addresses are given out last, also to a key
    /// like one of its own.
    private mutating func removeGuestsAndClaims(at site: SiteID) {
        var used = Set<ScopedAddress>()
        for claim in claims(at: site) {
            claimStore.removeWithReservations(claim)
            used.insert(claim.scopedAddress)
        }
        for id in guests(at: site) {
            used.formUnion(guests[id]?.usedAddresses ?? [])
            remove(id)
        }
        let ended = used.sorted().filter { AddressClass.rejection(of: $0.address) == nil }
            .compactMap {
                endedClaim(remembering: $0, as: .token("\($0.address) of the former site \(site)"))
            }
        claimStore.recordEnded(ended, claimContext)
    }
}

extension ClusterSettings {
    fileprivate func without(_ site: SiteID, of sites: SiteTable) -> ClusterSettings {
        var rest = self
        rest.naming.sites[site] = nil
        for place in rest.addedNetworks.indices {
            rest.addedNetworks[place].network.bridges.removeAll {
                HostID($0, usual: sites.ofBareBridges).site == site
            }
        }
        return rest
    }
}
