/// What a cluster's level turns on. The level rises only when every member supports the next one,
/// so that this version and the one before it derive the same zones during an upgrade.
///
/// Callers test a single flag and never compare levels themselves. A new command needs no flag: it
/// declares its level in `Command.Body.level`.
package struct DerivationRules: Hashable, Sendable {
    /// The levels that this version works at. A new cluster starts at the level of its first node.
    package static let knownLevels: ClosedRange<UInt32> = Level.v080...Level.v090
    /// The rules of the highest level that this program knows.
    package static let latest = DerivationRules(level: knownLevels.upperBound)

    package let level: UInt32
    package let replay: ReplayRules

    /// The rules of one level.
    package init(level: UInt32, replay: ReplayRules = ReplayRules()) {
        self.level = level
        self.replay = replay
    }

    /// Only the operator gives out `wpad` and `isatap`. No wildcard of a key or of a guest's notes
    /// answers for them, or for a reserved name.
    package var guardsDiscoveryNames: Bool { level >= Level.v090 }

    /// When a zone ends whose DNAME record redirected a former domain, its names are removed at
    /// providers.
    package var endsFormerNames: Bool { level >= Level.v090 }

    /// A claim gets a destroyed guest's address only when no other is left.
    package var sparesDestroyedGuests: Bool { level >= Level.v090 }

    /// Reports have guests' notes only if the settings ask for them. Below this level, a leader of
    /// an earlier version would empty NetBox's comments for lack of them.
    package var withholdsNotes: Bool { level >= Level.v090 }

    /// The state remembers which update keys were removed, and which providers of a restored backup
    /// have not been connected again. Backups hold the settings file.
    package var tracksRestores: Bool { level >= Level.v090 }

    /// Destroyed guests are remembered with their edits, for a guest that takes their place.
    package var movesGuests: Bool { level >= Level.v090 }

    /// The state knows which copies at secondaries are its own, and what each secondary has.
    package var knowsOwnCopies: Bool { level >= Level.v090 }

    /// A classless reverse zone may have any label, such as "0-31", and not only one like "0/27".
    package var namesClasslessZones: Bool { level >= Level.v090 }

    /// The proposer of a claim chooses its address, and `apply` only checks it.
    package var choosesInProposer: Bool { level >= Level.v090 }

    /// An import of entries records its DHCP pools in the same edit.
    package var importsPools: Bool { level >= Level.v090 }

    /// New settings, hosts and zones leave the guests alone that they cannot affect. Below this
    /// level, they stamp each guest with their time, and make it pending for IPAM servers.
    package var derivesAffectedOnly: Bool { level >= Level.v090 }

    /// A snapshot has a zone's last change once, and not again in the revision that made it.
    package var storesZoneChangesOnce: Bool { level >= Level.v090 }
}
