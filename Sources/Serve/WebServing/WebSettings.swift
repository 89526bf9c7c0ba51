import Control
import GuardedFiles
package import Inventory
package import OpenSSL

/// All that the page's server knows of the configuration. Root writes it, beside the certificate.
package struct WebSettings: Codable, Hashable, Sendable {
    /// The API that checks logins.
    package struct Proxmox: Codable, Hashable, Sendable {
        /// The URLs of the API, tried in this order.
        package let urls: [String]
        /// The CA file that verifies the API's certificate; `nil` for the system's CAs.
        package var authorityFile: String?
        /// Certificates that are accepted whoever issued them.
        package var fingerprints: [String] = []
        /// The certificate needs one of `fingerprints` and the CA, instead of either.
        package var needsBoth: Bool?
        package var isInsecure = false
        /// The API, and Proxmox's own page, are on this host.
        package var isOnThisHost = false
        /// The remedy if no URL is reached, where the cause is known beforehand.
        package var unreachableRemedy: String?
        /// The value of `web.proxmox_url`.
        package var pageUrl: String?
        /// `nil` if Proxmox is on another host.
        package var ownHost: OwnHost?

        package init(urls: [String]) {
            self.urls = urls
        }
    }

    /// This host's own names, page port and Proxmox URL. With them the browser detects that it came
    /// through a reverse proxy, and still finds Proxmox. The server cannot detect that, since a
    /// proxy may write any header.
    package struct OwnHost: Codable, Hashable, Sendable {
        private let names: [String]
        private let pagePort: UInt16
        private let proxmoxUrl: String

        /// - Parameter names: the host's own names and addresses.
        /// - Parameter proxmoxURL: Proxmox's page under one of them.
        package init(names: [String], pagePort: UInt16, proxmoxURL: String) {
            self.names = names
            self.pagePort = pagePort
            proxmoxUrl = proxmoxURL
        }
    }

    /// The `Codable` form of the `AccessList` that says which client addresses may connect.
    package struct Clients: Codable, Hashable, Sendable {
        private let allowed: [String]
        private let denied: [String]
        private let allowsByPolicy: Bool

        package init(_ list: AccessList) {
            allowed = list.allowed.map(\.description)
            denied = list.denied.map(\.description)
            allowsByPolicy = list.allowsByPolicy
        }

        var list: AccessList {
            AccessList(
                allowed: allowed.compactMap(AddressRange.init(text:)),
                denied: denied.compactMap(AddressRange.init(text:)), allowsByPolicy: allowsByPolicy)
        }
    }

    /// The address to listen at; `nil` for all addresses.
    package let address: String?
    package let port: UInt16
    package let agentSocket: String
    /// The Proxmox API that checks logins; `nil` if users log in by one-time links only.
    package var proxmox: Proxmox?
    /// Who may connect; `nil` for everybody.
    package var clients: Clients?
    /// The path of the configuration that these settings were made from.
    package var configuration: String?

    /// The file with these settings.
    package static let fileName = "settings.json"
    /// The file with the key and the certificates.
    package static let identityName = "server.pem"
    /// The file with the secret that signs the sessions of links.
    package static let sessionSecretName = "session.key"
    /// The file with the CA of Proxmox's API.
    package static let caName = "proxmox-ca.crt"

    package init(address: String?, port: UInt16, agentSocket: String) {
        self.address = address
        self.port = port
        self.agentSocket = agentSocket
    }

    /// Reads the settings that root wrote.
    package init(in directory: String) throws {
        self = try JSONText.decode(Self.self, from: try Self.read("\(directory)/\(Self.fileName)"))
    }

    /// The server's key and certificates.
    package static func identity(in directory: String) throws -> ServerIdentity {
        let octets = try read("\(directory)/\(identityName)")
        return try ServerIdentity(
            chain: try Certificate.chain(in: octets), key: try PrivateKey(anyKindIn: octets))
    }

    /// The secret that signs the sessions of links.
    static func sessionSecret(in directory: String) throws(ControlError) -> [UInt8] {
        let path = "\(directory)/\(sessionSecretName)"
        let secret = try read(path)
        guard secret.count >= 32 else {
            throw .broken("\(path) is too short", remedy: "remove it, and restart pipam-web")
        }
        return secret
    }

    private static func read(_ path: String) throws(ControlError) -> [UInt8] {
        do {
            return try FileContent(path: path, maximumOctets: 1 << 20).octets
        } catch {
            throw .broken("\(path): \(error.reason)", remedy: "run pipam web prepare as root")
        }
    }
}
