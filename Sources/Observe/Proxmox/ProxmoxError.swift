import HTTPClient
package import Inventory
package import Problems

/// Why Proxmox did not answer a request. `call` is the API path of the request.
package enum ProxmoxError: Error, Hashable, Sendable {
    /// The settings cannot be used as they stand.
    case unusableSettings(reason: String)
    /// None of the API's hosts can be reached. `cause` is a shorter reason, without URLs.
    case unreachable(
        reason: String, cause: String? = nil,
        remedies: [Remedy] = ["check the API's URLs, the network and pveproxy on these hosts"])
    /// The API's host shows a certificate that is not trusted; `fingerprint` is what it showed.
    case untrusted(reason: String, fingerprint: String?)
    /// The token is unknown, expired or revoked.
    case tokenRefused(token: String)
    /// One node refuses the token that other nodes accept.
    case refusedByNode(node: String, token: String)
    /// The token may not see any guest, so an empty list does not mean that there are none.
    case seesNothing(token: String)
    /// The token lacks a privilege; `message` names it.
    case forbidden(call: String, message: String)
    /// The node that the call is about does not answer the API's host: its state is unknown.
    case nodeUnreachable(node: String, message: String)
    /// The guest has no configuration on the node that was asked, or the vnet is being deleted.
    case missing(call: String, message: String)
    /// Any other error that the API reports.
    case refused(call: String, status: Int, message: String)
    /// No answer within the deadline.
    case timedOut(call: String, after: Duration)
    /// The answer is not what the API documents.
    case malformed(call: String, reason: String)
    /// A collection is under way already.
    case busy
    /// The task was cancelled.
    case cancelled
}

extension ProxmoxError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .unusableSettings(let reason): "the settings for Proxmox cannot be used: \(reason)"
        case .unreachable(let reason, _, _): "the Proxmox API cannot be reached: \(reason)"
        case .untrusted(let reason, let fingerprint?):
            "the Proxmox API's certificate is refused: \(reason); its fingerprint is \(fingerprint)"
        case .untrusted(let reason, nil): "the Proxmox API's certificate is refused: \(reason)"
        case .tokenRefused(let token): "Proxmox refuses the token \(token)"
        case .refusedByNode(let node, let token):
            "node \(node) refuses the token \(token), which other nodes accept"
        case .seesNothing(let token):
            "the token \(token) has no right to see any guest"
        case .forbidden(let call, let message): "\(call): \(message)"
        case .nodeUnreachable(let node, let message): "node \(node) does not answer: \(message)"
        case .missing(let call, let message): "\(call): \(message)"
        case .refused(let call, let status, let message): "\(call): \(status) \(message)"
        case .timedOut(let call, let deadline): "\(call): no answer within \(deadline.roundedText)"
        case .malformed(let call, let reason): "\(call): not understood: \(reason)"
        case .busy: "a poll of Proxmox is already running"
        case .cancelled: "cancelled"
        }
    }

    /// The token that `pipamctl setup` makes for the whole cluster.
    static let tokenOfSetup = "pipam@pve!cluster"

    /// The description, without the requests that all failed for want of a connection.
    var summary: Phrase {
        switch self {
        case .unreachable(_, let cause?, _): "the Proxmox API cannot be reached: \(cause)"
        default: "\(prose: description)"
        }
    }

    /// The remedies in one line.
    package var remedy: String { remedies.line }

    /// The remedies, which name the place of a refused token's secret.
    package func remedies(token origin: SecretOrigin?) -> [Remedy] {
        guard case .tokenRefused(let token) = self, let origin else { return remedies }
        if case .clusterFile = origin, token == Self.tokenOfSetup { return remedies }
        let change = origin.remedy(giving: "its secret")
        return ["check that \(token) exists and has not expired, and \(prose: change)"]
    }

    /// What an operator can do about it; empty if only waiting helps.
    var remedies: [Remedy] {
        switch self {
        case .unusableSettings: ["correct the setting named"]
        case .unreachable(_, _, let remedies): remedies
        case .untrusted(let reason, let fingerprint):
            [Self.remedy(CertificateProblem(reason: reason), fingerprint)]
        case .tokenRefused(token: Self.tokenOfSetup):
            ["run `pipamctl setup --new-token`, which replaces it"]
        case .tokenRefused(let token):
            ["check that \(token) exists, has not expired, and has the secret configured here"]
        case .refusedByNode(let node, _):
            [
                """
                check the clock of \(node) (`timedatectl`), and that it has the cluster's files \
                (`pvecm status`)
                """
            ]
        case .seesNothing(let token):
            [
                """
                run `pveum acl modify / --tokens \(token) --users \(Self.user(of: token)) --roles \
                PVEAuditor`
                """,
                "if /vms has the role NoAccess, take it away",
            ]
        case .forbidden: ["grant the privilege named to the token and to its user"]
        case .nodeUnreachable(let node, _): ["check that \(node) is up and pveproxy runs there"]
        case .missing, .refused, .timedOut, .malformed, .busy, .cancelled: []
        }
    }

    private static func user(of token: String) -> Substring {
        token.prefix { $0 != "!" }
    }

    private static func remedy(_ problem: CertificateProblem, _ fingerprint: String?) -> Remedy {
        let pin = fingerprint.map { ", or pin \($0) if it is the node's" } ?? ""
        return switch problem {
        case .expired:
            Remedy(
                """
                renew it on that host (`pvecm updatecerts --force`, then `systemctl restart \
                pveproxy`)
                """,
                "if it has not expired, check this host's clock")
        case .notYetValid: "check the clocks of this host and of that one (timedatectl)"
        case .otherName: "use a URL with a name or address of the certificate\(pin)"
        case .notTrusted: "set proxmox.ca_file to the cluster's pve-root-ca.pem\(pin)"
        case .notPinned: "to trust proxmox.ca_file alone, remove proxmox.fingerprint\(pin)"
        case .onlyPinned: "to trust proxmox.fingerprint alone, remove proxmox.ca_file"
        }
    }
}
