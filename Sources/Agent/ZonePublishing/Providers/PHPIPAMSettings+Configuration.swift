package import ConfigurationFiles
import Planning
import HTTPClient
package import Inventory
package import PHPIPAM

extension PHPIPAMSettings {
    /// The settings for phpIPAM; `nil` if it is not configured.
    package init?(_ configuration: Configuration, cluster: ClusterID) {
        guard let server = configuration.phpIPAM, let access = Access(server.access) else {
            return nil
        }
        self.init(baseURL: server.url, app: server.app, access: access, cluster: cluster)
        sections = server.sections.map(Set.init)
        claimNetworks = server.claimNetworks
        if let fields = server.fields { self.fields = Set(fields.compactMap(PHPIPAMField.init)) }
        trust = HTTPTrust(server.trust)
        deadline = server.timeout
    }
}

extension PHPIPAMSettings.Access {
    fileprivate init?(_ access: Configuration.PHPIPAM.Access) {
        switch access {
        case .appCode(let code):
            guard let code = ProviderSecret(code.exposed) else { return nil }
            self = .appCode(code)
        case .user(let name, let password):
            guard let password = ProviderSecret(password.exposed) else { return nil }
            self = .user(name, password: password)
        }
    }
}
