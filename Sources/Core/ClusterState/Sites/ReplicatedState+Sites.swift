package import Inventory

extension ReplicatedState {
    /// The site of a member. Home stands in for a node that is none, or for no node.
    package func site(of node: NodeID?) -> SiteID {
        node.flatMap { members[$0]?.host.site } ?? sites.home
    }

    /// The site that a command means. One that was made before home got its name means home.
    func site(meantBy site: SiteID) -> SiteID { site == .lone ? sites.home : site }

    mutating func apply(_ addition: SiteAddition) -> Outcome {
        guard sites.home == .lone || sites.home == addition.home else {
            return .refused(.unknownSite(addition.home))
        }
        guard addition.site != addition.home, !sites.contains(addition.site) else {
            return .refused(.unusableSite(.duplicateSite(addition.site)))
        }
        guard sites.others.count + 1 < SiteTable.limit else { return .refused(.tooMany(.sites)) }
        if sites.home == .lone { self = renamingSite(.lone, to: addition.home) }
        sites.others.insert(addition.site)
        return .done
    }

    /// The same state with another name for one of its sites. Its zones do not change.
    func renamingSite(_ old: SiteID, to new: SiteID) -> ReplicatedState {
        var reader = SnapshotReader(knownLevels: knownLevels)
        reader.renaming = SiteRenaming(old: old, new: new)
        var writer = snapshotChunks()
        do {
            while let chunk = writer.next() { try reader.append(chunk) }
            var renamed = try reader.finish()
            renamed.replay = replay
            renamed.derivesEverything = derivesEverything
            return renamed
        } catch {
            preconditionFailure("a state cannot read its own snapshot: \(error)")
        }
    }
}
