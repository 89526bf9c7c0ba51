package import HTTPClient
package import Inventory

/// What `PHPIPAMProvider` needs to know of a server.
package struct PHPIPAMSettings: Sendable {
    /// How pipam logs in.
    package enum Access: Sendable {
        /// The code of an app with "SSL with App code token". It is sent as the token.
        case appCode(PHPIPAMSecret)
        /// A user of phpIPAM, who gets a token for some hours.
        case user(String, password: PHPIPAMSecret)
    }

    /// Scheme, host, port and, where phpIPAM has one, path, without `/api`: `ipam.phpipam.url`.
    package var baseURL: String
    /// The app of the API, by its id: letters, digits, "-" and "_".
    package var app: String
    /// How pipam logs in: with the app's code, or as a user.
    package var access: Access
    /// Our cluster, whose marks are written.
    package var cluster: ClusterID
    /// The cluster whose marks we wrote before a backup was restored; they stay ours.
    package var interim: ClusterID?
    /// The sections whose subnets are used, by name; `nil` for all.
    package var sections: Set<String>?
    /// The fields that are written; the others are left to people.
    package var fields = Set(PHPIPAMField.allCases)
    /// Which certificates are trusted.
    package var trust = HTTPTrust()
    /// How long a request may take. A new leader waits so long before it writes.
    package var deadline: Duration = .seconds(60)

    /// Uses the defaults for everything else.
    package init(baseURL: String, app: String, access: Access, cluster: ClusterID) {
        self.baseURL = baseURL
        self.app = app
        self.access = access
        self.cluster = cluster
    }
}

/// A token or password. It shows in no description.
package struct PHPIPAMSecret: Hashable, Sendable {
    let exposed: String

    /// `nil` if the text is empty or has control characters.
    package init?(_ text: String) {
        guard !text.isEmpty, text.utf8.allSatisfy({ $0 >= 0x20 && $0 != 0x7F }) else { return nil }
        exposed = text
    }
}

extension PHPIPAMSecret: CustomStringConvertible, CustomDebugStringConvertible, CustomReflectable {
    package var description: String { "(secret)" }
    package var debugDescription: String { description }
    package var customMirror: Mirror { Mirror(self, children: []) }
}
