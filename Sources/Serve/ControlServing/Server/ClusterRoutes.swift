import Control

extension Route {
    static let clusterRoutes = clusterReads + joiningRoutes + memberRoutes

    private static let clusterReads = [
        Route(.cluster) { arguments, service throws(ControlError) in
            try arguments.finish()
            return try json(await service.clusterStatus())
        },
        Route(.members) { arguments, service throws(ControlError) in
            try arguments.finish()
            return try json(await service.clusterMembers())
        },
    ]

    private static let joiningRoutes = [
        Route(.makeToken) { arguments, service throws(ControlError) in
            let request = ClusterTokenRequest(
                expiresSeconds: try arguments.body.integer(
                    "expires_seconds", in: ClusterTokenRequest.expirySecondsBounds)
                    ?? ClusterTokenRequest.defaultExpirySeconds,
                witness: try arguments.body.flag("witness"))
            try arguments.finish()
            return try json(await service.makeToken(request))
        },
        Route(.joinCluster) { arguments, service throws(ControlError) in
            let request = ClusterJoinRequest(
                token: try arguments.body.requiredText(
                    "token", maximumOctets: ClusterTokenAnswer.maximumOctets),
                address: try arguments.body.text(
                    "address", maximumOctets: ClusterJoinRequest.maximumAddressOctets))
            try arguments.finish()
            return try json(await service.join(request))
        },
        Route(.leaveCluster) { arguments, service throws(ControlError) in
            let request = ClusterLeaveRequest(force: try arguments.body.flag("force"))
            try arguments.finish()
            return try json(await service.leave(request))
        },
        Route(.recoverCluster) { arguments, service throws(ControlError) in
            guard try arguments.body.flag("majority_is_lost") else {
                throw .invalid(
                    "majority_is_lost is not true",
                    remedy: "read pipamctl cluster recover --help, and set it if the majority is "
                        + "lost for good")
            }
            try arguments.finish()
            return try json(await service.recover(.init(majorityIsLost: true)))
        },
    ]

    private static let memberRoutes = [
        Route(.removeMember) { arguments, service throws(ControlError) in
            let request = ClusterRemoveRequest(
                node: try arguments.body.requiredNode(), force: try arguments.body.flag("force"))
            try arguments.finish()
            return try json(await service.remove(request))
        },
        Route(.replaceMember) { arguments, service throws(ControlError) in
            let request = ClusterReplaceRequest(node: try arguments.body.requiredNode())
            try arguments.finish()
            return try json(await service.replace(request))
        },
        Route(.transferLeadership) { arguments, service throws(ControlError) in
            let request = ClusterTransferRequest(node: try arguments.body.node())
            try arguments.finish()
            return try json(await service.transfer(request))
        },
    ]

    static let configRoutes = [
        Route(.configDifference) { arguments, service throws(ControlError) in
            try arguments.finish()
            return try json(await service.configDifference())
        },
        Route(.applyConfig) { arguments, service throws(ControlError) in
            try arguments.finish()
            return try json(await service.applyConfig())
        },
        Route(.withdrawConfig) { arguments, service throws(ControlError) in
            try arguments.finish()
            return try json(await service.withdrawConfig())
        },
    ]
}
