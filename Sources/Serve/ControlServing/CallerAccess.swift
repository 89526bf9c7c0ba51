package import Control

/// Says whether the caller of the present request may also use another operation.
package enum CallerAccess {
    /// Whether the request is from root or the agent's own user.
    @TaskLocal package static var isRoot = true

    /// Throws unless the caller may use `endpoint`, the operation whose change is to be undone.
    package static func requireForUndo(_ endpoint: ControlEndpoint) throws(ControlError) {
        if RemoteCaller.current != nil, endpoint.remote == .nobody {
            throw .notPermitted(
                "this change can only be undone on a host", remedy: "run pipamctl undo there")
        }
        if endpoint.access == .root, !isRoot {
            throw .notPermitted("only root may undo this change", remedy: "run it as root")
        }
    }
}
