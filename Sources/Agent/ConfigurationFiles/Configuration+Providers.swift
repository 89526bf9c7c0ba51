package import Inventory

extension Configuration {
    /// The secret with which pipam logs in at a provider; `nil` if there is none.
    package func secret(ofProvider name: String) -> Secret? {
        switch name {
        case "powerdns": powerDNS?.key
        case "rfc2136": nameserver.transfer.keys.first { $0.name == dynamicUpdate?.key }?.secret
        case "netbox": netBox?.token
        case "phpipam": phpIPAM?.access.secret
        default: nil
        }
    }

    /// The settings of the name server, without the TSIG key that only signs our own updates at
    /// another server.
    package var servedSettings: Nameserver {
        guard let key = dynamicUpdate?.key, !nameserver.transfer.uses(key) else {
            return nameserver
        }
        var served = nameserver
        served.transfer.keys.removeAll { $0.name == key }
        return served
    }
}

extension Configuration.PHPIPAM.Access {
    fileprivate var secret: Secret {
        switch self {
        case .appCode(let secret), .user(_, let secret): secret
        }
    }
}
