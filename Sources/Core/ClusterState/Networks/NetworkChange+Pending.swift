import Inventory

// A network may be edited while another change of it waits for approval.

extension ClusterSettings {
    /// What these settings, which wait for approval, would make of a network; `nil` if they leave
    /// it as it is in the `given` ones, or remove it.
    package func pendingVersion(of network: AddedNetwork, in given: ClusterSettings)
        -> AddedNetwork?
    {
        let isOnlyOneForPool = given.addedNetworks.allSatisfy {
            $0 == network || $0.originalPool != network.originalPool
        }
        return addedNetworks.first {
            ($0.name == network.name || isOnlyOneForPool && $0.originalPool == network.originalPool)
                && !given.addedNetworks.contains($0)
        }
    }
}

extension NetworkChange {
    /// Rebases the change onto the settings that await approval. A new domain or prefix replaces
    /// the network's waiting change; other values are merged into it.
    func rebased(onto pending: ClusterSettings, from given: ClusterSettings) -> NetworkChange {
        guard let subject = former ?? new,
            let pendingVersion = pending.pendingVersion(of: subject, in: given)
        else { return self }
        let blank = AddedNetwork(amending: subject.originalPool)
        let before = former ?? blank
        let after = new ?? blank
        guard before.names == after.names, before.network.pool == after.network.pool,
            before.network.isAmendment == after.network.isAmendment
        else { return NetworkChange(from: pendingVersion, to: new) }
        var merged = pendingVersion
        for field in NetworkField.allCases
        where before.network.text(of: field) != after.network.text(of: field) {
            merged.network.copy(field, from: after.network)
        }
        return NetworkChange(from: pendingVersion, to: merged)
    }
}
