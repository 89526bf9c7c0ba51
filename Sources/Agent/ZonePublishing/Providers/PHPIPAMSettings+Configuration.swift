package import ConfigurationFiles
import HTTPClient
package import Inventory
package import PHPIPAM

extension PHPIPAMSettings {
    /// The settings for phpIPAM; `nil` if it is not configured.
    package init?(_ configuration: Configuration, cluster: ClusterID) {
        guard let server = configuration.phpIPAM else { return nil }
        let access: Access =
            switch server.access {
            case .appCode(let code): .appCode(code)
            case .user(let name, let password): .user(name, password: password)
            }
        self.init(baseURL: server.url, app: server.app, access: access, cluster: cluster)
        sections = server.sections.map(Set.init)
        claimNetworks = server.claimNetworks
        if let fields = server.fields { self.fields = Set(fields.compactMap(PHPIPAMField.init)) }
        trust = HTTPTrust(server.trust)
        deadline = server.timeout
    }
}
