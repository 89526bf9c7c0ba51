package import Control
import HTTPServer
import Synchronization
import URLEncoding

/// The user of a request that `pipam web` proxied to the agent. It is task-local, so all code that
/// serves the request can check permissions.
package final class RemoteCaller: Sendable {
    /// The remote caller of this task's request; `nil` for a request on the control socket.
    @TaskLocal package static var current: RemoteCaller?

    package let user: RemoteUser
    /// The Proxmox ACL paths on one of which the request needs a privilege. A refusal returns them,
    /// so that `pipam web` can check them and retry.
    let needs = Mutex<[String]>([])

    package init(_ user: RemoteUser) {
        self.user = user
    }

    /// Throws unless the user was found to have `SDN.Use` on one of the paths. `pipam web` then
    /// asks Proxmox about them, and repeats the request.
    package func requireUse(ofOne paths: [String]) throws(ControlError) {
        guard !user.granted.contains(where: paths.contains) else { return }
        needs.withLock { $0 = paths }
        throw .notPermitted(
            "the token of \(user.name) lacks SDN.Use on \(paths.joined(separator: " or "))",
            remedy: "give it the role PVESDNUser there, and its user too")
    }

    /// The user was found to have `VM.Config.Network` on the guest. If not, and the request is
    /// refused, `pipam web` asks Proxmox and repeats it.
    package func mayChangeNetwork(ofGuest vmid: UInt32) -> Bool {
        let path = "/vms/\(vmid)"
        if !user.granted.contains(path) { needs.withLock { $0 = [path] } }
        return user.granted.contains(path)
    }
}

extension RemoteCaller {
    /// The caller of an operation; `nil` if `pipam web` asks for itself. Throws if the operation is
    /// not for that caller.
    static func admit(
        _ request: ServedRequest, to endpoint: ControlEndpoint, within limit: LoginLimit?
    ) throws(ControlError) -> RemoteCaller? {
        let headers = RemoteUser.headers
        let name = request.header(headers.name).flatMap { URLText.decoded($0) }
        guard endpoint.remote != .nobody, (endpoint.remote == .server) == (name == nil) else {
            throw .notPermitted(
                "\(endpoint.path) can only be used on a host", remedy: "run pipamctl there")
        }
        guard let name else { return nil }
        let login = RemoteUser(
            name, right: request.header(headers.right).flatMap(RemoteUser.Right.init) ?? .nothing,
            hasToken: request.header(headers.token) == "true",
            granted: request.header(headers.granted)?.split(separator: " ").map(String.init) ?? [])
        let user = limit?.applied(to: login) ?? login
        if endpoint.remote == .claiming, user.hasToken { return RemoteCaller(user) }
        let isChange = endpoint.kind == .action
        let suffices = { (right: RemoteUser.Right) in
            right == .change || right == .look && !isChange
        }
        guard suffices(user.right) else {
            if let limit, suffices(login.right) { throw limit.refusal(isChange: isChange) }
            let missing =
                login.right == .look ? "Sys.Modify on /" : "Sys.Audit on / or VM.Audit on /vms"
            throw .notPermitted(
                "\(user.hasToken ? "the token of " : "")\(name) lacks \(missing)",
                remedy:
                    "give it the role \(isChange ? "Administrator" : "PVEAuditor") on / in Proxmox")
        }
        return RemoteCaller(user)
    }
}
