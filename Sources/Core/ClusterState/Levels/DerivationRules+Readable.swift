package import Inventory

extension DerivationRules {
    /// The settings without what the members of this level cannot read, since they stop at a field
    /// that they do not know. The rest is proposed once the level has risen.
    package func readable(_ settings: ClusterSettings) -> ClusterSettings {
        var readable = settings
        if !namesClasslessZones { readable.classlessZones = [] }
        return readable
    }
}
