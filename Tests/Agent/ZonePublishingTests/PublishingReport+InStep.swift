import AgentStatus

extension PublishingReport {
    /// Whether everything at the provider is as it should be.
    var isInStep: Bool {
        failure == nil && withoutZone.isEmpty
            && zones.allSatisfy { zone in
                zone.obstacle == nil && zone.refused.isEmpty && zone.conflictCount == 0
                    && zone.heldCount == 0
                    && (zone.isApproved || zone.isPlanned && zone.stepCount == 0)
            }
    }
}
