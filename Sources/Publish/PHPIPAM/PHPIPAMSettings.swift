package import HTTPClient
package import Inventory
import ProviderDescriptors

/// The settings for syncing guests' addresses to one phpIPAM.
package struct PHPIPAMSettings: Equatable, Sendable {
    /// How pipam logs in.
    package enum Access: Equatable, Sendable {
        /// The code of an app with "SSL with App code token". It is sent as the token.
        case appCode(Secret)
        /// A user of phpIPAM, who gets a token for some hours.
        case user(String, password: Secret)
    }

    /// Scheme, host, port and, where phpIPAM has one, path, without `/api`: `ipam.phpipam.url`.
    package var baseURL: String
    /// The id of the API app at phpIPAM: letters, digits, "-" and "_".
    package var app: String
    /// How pipam logs in: with the app's code, or as a user.
    package var access: Access
    /// The sections whose subnets are used, by name; `nil` for all.
    package var sections: Set<String>?
    /// The networks whose claimed addresses are created at phpIPAM.
    package var claimNetworks: [CIDR] = []
    /// The fields that are written; the others are left to people.
    package var fields = Set(PHPIPAMField.allCases)
    /// Which TLS certificates of the server are trusted.
    package var trust = HTTPTrust()
    /// The timeout of a request. A new leader waits this long before it writes.
    package var timeout: Duration = .seconds(60)

    package var isAutomaticallyApproved = false
    package var delay = Duration.seconds(5)
    package var cluster: ClusterID
    package var former = FormerClusters()

    /// Creates settings from the required values, with defaults for the rest.
    package init(
        baseURL: String, app: String = "pipam", access: Access, cluster: ClusterID = .placeholder
    ) {
        self.baseURL = baseURL
        self.app = app
        self.access = access
        self.cluster = cluster
    }
}
