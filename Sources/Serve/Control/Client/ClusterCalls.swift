extension ControlCall<ClusterStatusAnswer> {
    /// The state of the cluster as the agent sees it.
    package static var clusterStatus: Self { Self(.cluster) }
}

extension ControlCall<ClusterMembersAnswer> {
    /// The members of the cluster.
    package static var clusterMembers: Self { Self(.members) }
}

extension ControlCall<ClusterTokenAnswer> {
    /// Makes a token that lets one host join.
    package static func makeToken(_ request: ClusterTokenRequest) throws(ControlError) -> Self {
        try Self(.makeToken, sending: request)
    }
}

extension ControlCall<ClusterJoinAnswer> {
    /// Makes this host join a cluster.
    package static func join(_ request: ClusterJoinRequest) throws(ControlError) -> Self {
        try Self(.joinCluster, sending: request)
    }
}

extension ControlCall<MembershipAnswer> {
    /// Makes this host leave its cluster.
    package static func leave(_ request: ClusterLeaveRequest) throws(ControlError) -> Self {
        try Self(.leaveCluster, sending: request)
    }

    /// Removes another member from the cluster.
    package static func remove(_ request: ClusterRemoveRequest) throws(ControlError) -> Self {
        try Self(.removeMember, sending: request)
    }
}

extension ControlCall<ClusterReplaceAnswer> {
    /// Lets a reinstalled host join in place of its earlier node.
    package static func replace(_ request: ClusterReplaceRequest) throws(ControlError) -> Self {
        try Self(.replaceMember, sending: request)
    }
}

extension ControlCall<ClusterTransferAnswer> {
    /// Makes another voter the leader.
    package static func transfer(_ request: ClusterTransferRequest) throws(ControlError) -> Self {
        try Self(.transferLeadership, sending: request)
    }
}

extension ControlCall<ClusterRecoverAnswer> {
    /// Makes this node a cluster of one, when the majority is lost for good.
    package static func recover(_ request: ClusterRecoverRequest) throws(ControlError) -> Self {
        try Self(.recoverCluster, sending: request)
    }
}

extension ControlCall<ConfigDifferenceAnswer> {
    /// The differences between this host's file and the cluster's settings.
    package static var configDifference: Self { Self(.configDifference) }
}

extension ControlCall<ConfigApplyAnswer> {
    /// Proposes the settings of this host's file to the cluster.
    package static var applyConfig: Self { Self(.applyConfig) }
}

extension ControlCall<ConfigWithdrawAnswer> {
    /// Discards settings that wait for approval.
    package static var withdrawConfig: Self { Self(.withdrawConfig) }
}

extension ControlCall<AddressAnswer> {
    /// Claims an address for a key.
    package static func claimAddress(_ request: AddressClaimRequest) throws(ControlError) -> Self {
        try Self(.claimAddress, sending: request)
    }

    /// Confirms a claimed address, so that it does not expire.
    package static func confirmAddress(
        _ request: AddressSettleRequest
    ) throws(ControlError) -> Self {
        try Self(.confirmAddress, sending: request)
    }
}

extension ControlCall<AddressReleaseAnswer> {
    /// Releases the address of a key.
    package static func releaseAddress(
        _ request: AddressSettleRequest
    ) throws(ControlError) -> Self {
        try Self(.releaseAddress, sending: request)
    }
}

extension ControlCall<ProvisionedAnswer> {
    /// The records and addresses of hosts that are provisioned through the Smart Proxies.
    package static var provisioned: Self { Self(.provisioned) }
}

extension ControlCall<AddressListAnswer> {
    /// The claimed addresses, with the keys that hold them.
    package static func addresses(_ query: AddressQuery) -> Self {
        Self(
            .addresses,
            ["subnet": query.subnet, "routing_domain": query.routingDomain]
        ).matching(query.filter)
    }
}

extension ControlCall<NetworkListAnswer> {
    package static var networks: Self { Self(.networks) }
}

extension ControlCall<NetworkChangeAnswer> {
    /// Declares a network.
    package static func addNetwork(_ request: NetworkRequest) throws(ControlError) -> Self {
        try Self(.addNetwork, sending: request)
    }

    /// Changes a network that a command has added.
    package static func setNetwork(_ request: NetworkRequest) throws(ControlError) -> Self {
        try Self(.setNetwork, sending: request)
    }

    /// Removes a network that a command has added.
    package static func removeNetwork(_ request: NetworkRemoveRequest) throws(ControlError) -> Self
    {
        try Self(.removeNetwork, sending: request)
    }
}

extension ControlCall<NetworkAnswer> {
    /// One network with its addresses and gaps.
    package static func network(_ query: NetworkQuery) -> Self {
        Self(
            .network,
            [
                "network": query.network, "routing_domain": query.routingDomain,
                "from": query.from, "limit": "\(query.limit)",
            ])
    }
}

extension ControlCall<SearchAnswer> {
    /// Guests, addresses, networks and records that match a text.
    package static func search(_ query: SearchQuery) -> Self {
        Self(.search, ["text": query.text, "limit": "\(query.limit)"])
    }
}
