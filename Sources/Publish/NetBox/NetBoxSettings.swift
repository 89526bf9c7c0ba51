import ForeignInventory
package import HTTPClient
package import Inventory

/// What `NetBoxProvider` needs to know of a server.
package struct NetBoxSettings: Sendable {
    /// Scheme, host, port and, where NetBox has one, path: `ipam.netbox.url`.
    package var baseURL: String
    /// The token that requests are sent with.
    package var token: NetBoxToken
    /// Our cluster, whose marks are written.
    package var cluster: ClusterID
    /// The cluster whose marks we wrote before a backup was restored; they stay ours.
    package var interim: ClusterID?
    /// The NetBox cluster that machines are put into, by its name.
    package var clusterName: String
    /// The fields that are written; the others are left to people.
    package var fields = Set(NetBoxField.Choice.allCases)
    /// Values for new objects, in fields that pipam does not change later.
    package var defaults = NetBoxDefaults()
    /// Which certificates are trusted.
    package var trust = HTTPTrust()
    /// How long a request that writes may take. A new leader waits so long before it writes.
    package var writeDeadline: Duration = .seconds(60)
    /// How long one that reads may take.
    package var readDeadline: Duration = .seconds(60)

    /// Uses the defaults for everything else.
    package init(baseURL: String, token: NetBoxToken, cluster: ClusterID, clusterName: String) {
        self.baseURL = baseURL
        self.token = token
        self.cluster = cluster
        self.clusterName = clusterName
    }

    /// The row with the mark that we write, if it has one of `interim`'s.
    func assumingOurs(_ row: NetBoxRow) -> NetBoxRow {
        var row = row
        if let mark = row.mark { row.assume(mark.moved(from: interim, to: cluster)) }
        return row
    }
}

/// A token of NetBox's API. It shows in no description.
package struct NetBoxToken: Hashable, Sendable {
    private let secret: String

    /// `nil` if the text is empty or has white space or control characters.
    package init?(_ secret: String) {
        guard !secret.isEmpty, secret.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F }) else {
            return nil
        }
        self.secret = secret
    }

    /// The value of `Authorization`: tokens of version 2, from NetBox 4.5 on, begin with "nbt_".
    var header: String { secret.hasPrefix("nbt_") ? "Bearer \(secret)" : "Token \(secret)" }
}

extension NetBoxToken: CustomStringConvertible, CustomDebugStringConvertible, CustomReflectable {
    package var description: String { "(secret)" }
    package var debugDescription: String { description }
    package var customMirror: Mirror { Mirror(self, children: []) }
}
