extension OngoingFailures {
    /// A loop that retries. Each replaces its own failures after every attempt.
    package enum Work: Hashable, Comparable, Sendable {
        case proposing, sharingSecrets, servingSignedZones, reportingMember
        case reportingOwnGuests, reviewingGuests, readingOtherGuests, reportingOtherGuests
        case leading, changingMembers, proposingSettings
        case removingAddresses, restoringAddresses
        case writingHistory, writingSnapshots, keepingRoster, keepingSettings, keepingMailLedger
        case keepingTagLedger
        case usingSettings, usingConfiguration, usingCredentials, awaitingRestart, sendingMail
        case sendingDnstap, acceptingConnections, renewingCertificate, usingSiteSettings

        /// Something without which work is bound to fail.
        package enum Need: Hashable, Sendable {
            /// This node is a member that knows a leader.
            case quorum
            /// This node is the leader.
            case lead
            /// The log can be written, so its disk works.
            case disk
        }

        var need: Need? {
            switch self {
            case .proposing, .sharingSecrets, .servingSignedZones, .reportingMember,
                .reportingOwnGuests, .reviewingGuests, .readingOtherGuests, .reportingOtherGuests:
                .quorum
            case .leading, .changingMembers,
                .proposingSettings, .removingAddresses, .restoringAddresses:
                .lead
            case .writingHistory, .writingSnapshots, .keepingRoster, .keepingSettings,
                .keepingMailLedger, .keepingTagLedger:
                .disk
            case .usingSettings, .usingConfiguration, .usingCredentials, .awaitingRestart,
                .sendingMail, .sendingDnstap, .acceptingConnections, .renewingCertificate,
                .usingSiteSettings:
                nil
            }
        }
    }
}
