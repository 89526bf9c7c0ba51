package import ClusterState
import FoundationEssentials
package import Inventory

/// A node's request to another one about its membership.
package enum EnrolmentPeerRequest: Equatable, Sendable {
    /// Admission with a token. Sent by a host without a certificate.
    case admission(AdmissionRequest)
    /// A new certificate. The request proves that the node has the key. Sent by a member.
    case renewal(request: [UInt8])
    /// The CA and its key, so that the cluster survives the loss of the host that founded it. Sent
    /// by a full member, over mutual TLS only.
    case authority

    /// The size limit of an encoded request, in bytes.
    package static let maximumOctets = AdmissionRequest.maximumOctets + 1

    /// The request in wire format.
    package var octets: [UInt8] {
        switch self {
        case .admission(let request): [1] + request.octets
        case .renewal(let request): [2] + request
        case .authority: [3]
        }
    }

    /// Parses a received request; `nil` if it is malformed.
    package init?(octets: [UInt8]) {
        guard let kind = octets.first, octets.count <= Self.maximumOctets else { return nil }
        let rest = Array(octets.dropFirst())
        switch kind {
        case 1:
            guard let request = AdmissionRequest(octets: rest) else { return nil }
            self = .admission(request)
        case 2 where !rest.isEmpty:
            self = .renewal(request: rest)
        case 3 where rest.isEmpty:
            self = .authority
        default:
            return nil
        }
    }
}

/// A member's answer to a request for admission, renewal or the CA.
package enum EnrolmentAnswer: Equatable, Sendable {
    /// A certificate, and the CAs to trust.
    case granted(Grant)
    case authority(CATransfer)
    /// Refused, with the reason. Asking again helps only if `isTransient` is true.
    case refused(reason: String, isTransient: Bool)

    /// A certificate, and what else a member needs.
    package struct Grant: Codable, Equatable, Sendable {
        package let cluster: ClusterID
        /// The cluster's display name, after which the initial zone is named.
        package let name: String
        /// The node that founded the log.
        package let bootstrapNode: NodeID
        /// The member's certificate, in PEM form.
        package let certificate: String
        /// The CAs, in PEM form.
        package let bundle: String
        /// The published nodes; the new one may be among them, and nodes that are gone.
        package let nodes: [PublishedNode]
    }

    /// The CA with its private key: sent only to a full member that has shown its own certificate,
    /// and never put into the log.
    package struct CATransfer: Codable, Equatable, Sendable {
        let document: ClusterDocument
        let key: String
        let nodes: [PublishedNode]
    }

    /// The size limit of an encoded answer, in bytes.
    package static let maximumOctets = 1 << 20

    private struct Wire: Codable {
        var granted: Grant?
        var authority: CATransfer?
        var refused: String?
        var isTransient: Bool?
    }

    /// The answer in wire format.
    package var octets: [UInt8] {
        let wire =
            switch self {
            case .granted(let grant): Wire(granted: grant)
            case .authority(let handover): Wire(authority: handover)
            case .refused(let reason, let isTransient):
                Wire(refused: reason, isTransient: isTransient)
            }
        do {
            return Array(try JSONEncoder().encode(wire))
        } catch {
            preconditionFailure("texts and whole numbers always have a JSON form: \(error)")
        }
    }

    /// Parses a received answer; `nil` if it is malformed.
    package init?(octets: [UInt8]) {
        guard octets.count <= Self.maximumOctets,
            let wire = try? JSONDecoder().decode(Wire.self, from: Data(octets))
        else { return nil }
        switch (wire.granted, wire.authority, wire.refused) {
        case (let grant?, nil, nil): self = .granted(grant)
        case (nil, let handover?, nil): self = .authority(handover)
        case (nil, nil, let reason?):
            // Bounded, since it is shown to a person.
            self = .refused(
                reason: String(reason.prefix(500)), isTransient: wire.isTransient ?? false)
        default: return nil
        }
    }
}

extension EnrolmentAnswer: CustomReflectable {
    /// Hides the secret from dumps.
    package var customMirror: Mirror { Mirror(self, children: []) }
}

extension EnrolmentAnswer.CATransfer: CustomReflectable {
    /// Hides the secret from dumps.
    package var customMirror: Mirror { Mirror(self, children: []) }
}

extension EnrolmentAnswer.CATransfer: CustomStringConvertible {
    /// Names the cluster without revealing the CA's private key.
    package var description: String { "CA of \(document.cluster)" }
}
