package import Inventory
import Zones

extension ReplicatedState {
    /// Whether a guest without a name gets one by itself when the cluster reaches the latest level.
    package func isNamedAfterUpgrade(_ id: GuestID) -> Bool {
        guard level < DerivationRules.latest.level, var entry = guests[id] else { return false }
        return [false, true].contains { isHostNameTaken in
            entry.isHostNameTaken = isHostNameTaken
            return entry.publication(under: settings.naming, .latest).claims.contains {
                zones.objection(to: $0, of: id) == nil
            }
        }
    }
}
