package import ConfigurationFiles
import Control
package import GuardedFiles
package import Inventory
package import OpenSSL

/// The request of a host that joins with a token. The sender has shown no certificate, so every
/// length is bounded, and nothing counts before the HMAC was checked.
package struct AdmissionRequest: Equatable, Sendable {
    /// The size limit of an encoded request, in bytes.
    package static let maximumOctets = 12_288

    package let tokenIdentifier: [UInt8]
    /// The joining node's random Raft replica ID.
    package let replica: ReplicaNumber
    /// The name of the host.
    package let name: String
    /// The role that the joining node requests.
    package let role: Configuration.Cluster.Role
    /// The addresses at which other members reach the node; 1...8.
    package let addresses: [MemberAddress]
    /// The joining node's pipam version.
    package let programVersion: String
    /// The certificate signing request, which proves that the node has its private key.
    package let certificateRequest: CertificateRequest
    /// The node and the cluster that the request names.
    package let uri: MemberURI
    /// The HMAC of `signedContent`, with the key derived from the join token.
    private var hmac: [UInt8] = []

    private static let version: UInt8 = 1
    private static let hmacOctets = 32

    /// Makes the request, and signs it with the token's key.
    package init(
        token: JoinToken, identity: NodeIdentity, key: PrivateKey, name: String,
        role: Configuration.Cluster.Role, addresses: [MemberAddress],
        program: String = PipamVersion.text
    ) throws(OperationError) {
        tokenIdentifier = token.identifier
        replica = identity.replica
        self.name = name
        self.role = role
        self.addresses = addresses
        self.programVersion = program
        uri = MemberURI(cluster: token.cluster, node: identity.node)
        do {
            certificateRequest = try CertificateRequest(key: key, uri: uri.text)
        } catch {
            throw .cryptography(error)
        }
        hmac = MessageCode.make(over: signedContent, secret: token.hmacKey)
    }

    /// Whether the request's HMAC is valid for this key, which proves that the sender has the
    /// token.
    func hasValidHMAC(key: [UInt8]) -> Bool {
        MessageCode.isValid(hmac, over: signedContent, secret: key)
    }

    /// The request in wire format.
    package var octets: [UInt8] { signedContent + hmac }

    /// Reads a received request; `nil` unless every field is within its bounds and nothing follows.
    package init?(octets: [UInt8]) {
        guard octets.count <= Self.maximumOctets else { return nil }
        var reader = FieldReader(octets)
        guard reader.number(UInt8.self) == Self.version,
            let identifier = reader.octets(JoinToken.identifierOctets),
            let replica = reader.number(UInt64.self).flatMap(ReplicaNumber.init),
            let name = reader.text(maximumOctets: 63), HostLabel(name) != nil,
            let role = reader.text(maximumOctets: 16).flatMap(
                Configuration.Cluster.Role.init(rawValue:)),
            let count = reader.number(UInt8.self),
            (1...MemberAddress.maximumCount).contains(Int(count))
        else { return nil }
        var addresses: [MemberAddress] = []
        for _ in 0..<count {
            guard let text = reader.text(maximumOctets: 261), let address = MemberAddress(text),
                address.text == text
            else { return nil }
            addresses.append(address)
        }
        guard let program = reader.text(maximumOctets: 64),
            let der = reader.field(maximumOctets: CertificateRequest.maximumOctets),
            let hmac = reader.octets(Self.hmacOctets), reader.isAtEnd,
            let request = try? CertificateRequest(der: der), let uri = MemberURI(request.uri)
        else { return nil }
        tokenIdentifier = identifier
        self.replica = replica
        self.name = name
        self.role = role
        self.addresses = addresses
        self.programVersion = program
        self.certificateRequest = request
        self.uri = uri
        self.hmac = hmac
    }

    /// The encoded fields that the HMAC covers.
    private var signedContent: [UInt8] {
        var writer = FieldWriter()
        writer.number(replica.number)
        writer.field(name.utf8)
        writer.field(role.rawValue.utf8)
        writer.number(UInt8(addresses.count))
        addresses.forEach { writer.field($0.text.utf8) }
        writer.field(programVersion.utf8)
        writer.field(certificateRequest.der)
        return [Self.version] + tokenIdentifier + writer.octets
    }
}
