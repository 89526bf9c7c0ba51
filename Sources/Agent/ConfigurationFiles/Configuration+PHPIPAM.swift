package import Inventory

extension Configuration {
    /// The settings for a phpIPAM server that guests' addresses are written to.
    package struct PHPIPAM: Equatable, Sendable {
        /// How pipam logs in.
        package enum Access: Equatable, Sendable {
            /// The app code from phpIPAM's API settings.
            case appCode(Secret)
            /// A user name and password.
            case user(String, password: Secret)
        }

        /// The values that `fields` may have.
        package static let allFields = ["hostname", "mac", "owner", "tag"]

        /// Scheme, host, port and path, without `/api`.
        package var url: String
        /// The id of the app in phpIPAM's API settings.
        package var app = "pipam"
        /// The credentials, which have to match the app's security setting in phpIPAM.
        package var access: Access
        /// The sections whose subnets are used; `nil` for all.
        package var sections: [String]?
        /// The fields that are written; `nil` for all.
        package var fields: [String]?
        package var trust = ServerTrust()
        /// Whether pipam writes to the server without an operator's approval.
        package var isAutomaticallyApproved = false
        /// The time limit for one request.
        package var timeout = Duration.seconds(60)
        /// How long changes are collected before they are written together.
        package var delay = Duration.seconds(5)
        /// Networks in which phpIPAM chooses the addresses for claims.
        package var claimNetworks: [CIDR] = []
    }
}
