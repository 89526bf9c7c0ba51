package import Inventory

extension DerivationRules {
    /// The settings without what the members of this level cannot read, since they stop at a field
    /// that they do not know. The rest is proposed once the level has risen.
    package func compatibleSettings(_ settings: ClusterSettings) -> ClusterSettings {
        var compatible = settings
        if !namesClasslessZones { compatible.classlessZones = [] }
        return compatible
    }
}
