/// The place that a secret was read from. A secret can be given in several, of which one counts, so
/// a remedy has to name that one.
package enum SecretOrigin: Hashable, Sendable {
    /// A file in Proxmox's file system, whose changes every agent notices.
    case clusterFile(String)
    /// A file of one host.
    case file(String, host: String)
    /// A key in a host's own configuration file.
    case setting(String, path: String, host: String)
    /// A variable in the agent's environment.
    case variable(String, host: String)
    /// A credential of the agent's systemd unit.
    case credential(String, host: String)
    /// A person gave it to a command.
    case given

    /// The place in words; `nil` for a secret that is stored nowhere.
    package var place: String? {
        switch self {
        case .clusterFile(let path): path
        case .file(let path, let host): "\(path) on \(host)"
        case .setting(let key, let path, let host): "\(key) in \(path) on \(host)"
        case .variable(let name, let host): "the agent's variable \(name) on \(host)"
        case .credential(let name, let host): "the systemd credential \(name) on \(host)"
        case .given: nil
        }
    }

    /// Whether the agent gets the secret from its unit, and so only when it starts.
    package var isOfUnit: Bool {
        switch self {
        case .variable, .credential: true
        case .clusterFile, .file, .setting, .given: false
        }
    }

    /// How to make the agent use another secret.
    ///
    /// - Parameter what: that secret in words, such as "a valid token".
    /// - Parameter provider: the provider whose secret it is, if `pipamctl provider add` can change
    ///   it.
    package func remedy(giving what: String, to provider: String? = nil) -> String {
        guard let place else { return "give \(what)" }
        guard case .clusterFile = self else {
            let verb = isOfUnit ? "restart" : "reload"
            return "put \(what) into \(place), and run systemctl \(verb) pipam there"
        }
        let command = provider.map { "run pipamctl provider add \($0), or " } ?? ""
        return "\(command)put \(what) into \(place)"
    }
}
