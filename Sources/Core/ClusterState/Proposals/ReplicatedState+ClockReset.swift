import Inventory
import Planning
import Zones

// The state's time follows the voters' clocks. If most of them were ahead once, it lies in the
// future: nothing expires, and nothing can be signed, until it is turned back.

extension ReplicatedState {
    /// Whether the state's time is well ahead of a time that most voters have just reported.
    package func isAhead(ofAgreed now: UInt64) -> Bool {
        guard leaderClockSeconds > now.adding(Self.clockLeadSeconds) else {
            return false
        }
        let agreeing = members.values.count { member in
            member.isVoter && member.lastProposalSeconds <= now.adding(Self.clockToleranceSeconds)
                && now <= member.lastProposalSeconds.adding(Self.clockJumpSeconds)
        }
        return 2 * agreeing > voters.count
    }

    /// Whether the state's last clock jump began around or before this time. Without such a jump,
    /// the voters' clocks may be behind, rather than the state ahead.
    package func hasClockJumped(over now: UInt64) -> Bool {
        beforeClockJumpSeconds > 0 && beforeClockJumpSeconds <= now.adding(Self.clockJumpSeconds)
    }

    /// Sets the state's time back and updates the zones, provided that most voters agree on `now`.
    mutating func turnClockBack(to now: UInt64) -> [ZoneChange] {
        guard isAhead(ofAgreed: now) else { return [] }
        setClock(backTo: now)
        return commitZones()
    }

    /// Sets the state's clocks back to `now`, and clamps later timestamps to it.
    mutating func setClock(backTo now: UInt64) {
        clockSeconds = now
        leaderClockSeconds = now
        clampGuestTimestamps()
        claimStore.turnClockBack(to: now)
        for (name, ledger) in providers {
            for zone in ledger.zones.keys {
                providers[name]?.zones[zone]?.brakeWindow.turnClockBack(to: now)
            }
        }
        for name in ipamLedgers.keys { ipamLedgers[name]?.zone.brakeWindow.turnClockBack(to: now) }
        // Their proposers start again.
        pendingJoins = pendingJoins.filter { $0.value.lastRequestSeconds <= now }
        staticIndex.stagedImports = staticIndex.stagedImports.filter {
            $0.value.sinceSeconds <= now
        }
        stagedBackup = nil
        deviceStore.turnClockBack(to: now)
        zones.turnClockBack(to: now)
        zones.dateKeyedSets(atSeconds: clockSeconds)
    }

    /// Clamps the guests' timestamps to the clock after it was set back, and derives them again.
    private mutating func clampGuestTimestamps() {
        let now = clockSeconds
        for id in guests.keys.sorted() {
            guard var entry = guests[id], entry.derivedAtSeconds > now else { continue }
            entry.goneAtSeconds = entry.goneAtSeconds.map { min($0, now) }
            entry.awaitedUntilSeconds = entry.awaitedUntilSeconds.map {
                min($0, now.adding(GuestEntry.restoreWaitSeconds))
            }
            entry.nameStamps = entry.nameStamps.mapValues { $0.notLater(than: now) }
            entry.addressStamps = entry.addressStamps.mapValues { $0.notLater(than: now) }
            entry.history.turnClockBack(to: now, graceSeconds: settings.graceSeconds)
            deriveClaims(entry, atSeconds: now)
        }
    }
}
