package import Inventory

extension ReplayRules {
    /// The rules by which the release of a level applied people's commands.
    package init(level: UInt32) {
        self.init()
        separatesZones = level >= 2
        letsFirstZoneGo = level >= 2
        guardsDerivedNames = level >= 3
        sharesAddressTable = level >= 3
        yieldsSightings = level >= 3
        tiesClaimsToGuests = level >= 4
        avoidsHeardAddresses = level >= 4
        awaitsRestoredGuests = level >= 4
        chargesOwnRemovals = level >= 5
        avoidsAnsweredAddresses = level >= 5
        remembersReleases = level >= 5
        ignoresOrphanedSDNEntries = level >= 5
        probesDevices = level >= 5
        keepsEntriesWhole = level >= 5
        keepsHostDomain = level >= 5
        managesLeases = level >= 5
        guardsEntryMoves = level >= 6
        rebasesNetworkChanges = level >= 6
        keepsAddressesBehindGuests = level >= 7
        keepsSightings = level >= 8
        restoresOverlappingClaims = level >= 8
        undoesZoneChangesWhole = level >= 8
        keepsEntryRecords = level >= 8
        refusesAliasAtNewApex = level >= 8
    }
}
