/// Who sends a problem by mail.
package enum MailScope: String, CaseIterable, Codable, CodingKeyRepresentable, Sendable {
    /// The host that has it.
    case host
    /// The leader.
    case cluster
    /// The first host that has no leader. The next leader reports its end.
    case quorum
}

extension ProblemCode {
    /// Who sends problems of this code; `nil` if nobody does.
    package var mailScope: MailScope? {
        if self == .noQuorum || self == .homeUnreachable { return .quorum }
        if self == .addressTagRemoved || self == .addressTagsFailing { return .host }
        // Each host has its own list of secondaries, so the leader may not know this one.
        if self == .secondaryLagging { return .host }
        if isKnownToLeader || Self.ofCluster.contains(self) { return .cluster }
        return severity == .error && self != .leaderProblem ? .host : nil
    }

    /// The codes that every host detects alike, so that only the leader mails them. Notices that
    /// anybody's packets can cause are left out, so that no guest or device can flood the mailbox.
    private static let ofCluster: Set<ProblemCode> = [
        .settingsWaiting, .joinWaiting, .zoneDisputed, .zoneDiffersElsewhere, .proxmoxNoQuorum,
        .noDomain, .providerAbandoned, .zoneBrake, .keyWaitsForParent, .signaturesEnding,
        .keysOnTooFewHosts, .networkNotApplied, .networkDrift, .addressInUseTwice, .tokenMissing,
        .publishingPaused, .dsMismatch, .secondaryHasSignedCopy, .secondaryHasOtherCopy,

        .addressContested, .guestsNotBack, .guestAddressSilent, .networkUnmapped, .guestNoAgent,
        .guestAgentNotRunning, .guestLocked, .guestNoAddress, .guestNoUsableName, .guestNameTaken,
        .guestAliasTaken, .guestNameWithheld, .versionsDiffer, .twoHosts, .apiCaution, .entrySplit,
        .recordOutsideZones, .recordTargetMissing, .networkSplit, .caEnding, .providerUnused,
        .recordMalformed, .providerNotBack, .siteAway,
    ]
}
