import ClusterState
import Control
import Inventory

extension KnownNetwork {
    /// Tells the user where values of this origin are set, such as a section of the settings file.
    ///
    /// - Parameter path: the settings file.
    func place(of origin: Origin, path: String) -> String {
        let mapped = namesOrigin == .mapping ? domain : mapping?.domain.undotted
        return switch origin {
        case .section: "\(values(from: [.section]).sectionTitle) in \(path)"
        case .command: "a command"
        case .foreman: "smart_proxy.networks in this host's settings"
        case .sdn: "Proxmox's SDN"
        case .mapping: "[mapping.\"\(mapped ?? "")\"] in \(path)"
        case .seen: "what hosts and guests use"
        }
    }

    /// Its fields by origin, as the API shows them.
    func originList(path: String) -> [NetworkOrigin] {
        Origin.allCases.compactMap { origin in
            let fields =
                NetworkField.allCases.filter { origins[$0] == origin }.map(\.apiName)
                + (namesOrigin == origin ? ["domain"] : [])
            guard !fields.isEmpty else { return nil }
            return NetworkOrigin(
                kind: .init(origin), place: place(of: origin, path: path), fields: fields)
        }
    }
}

extension NetworkField {
    /// The field's name in commands and the API, where plain "domain" means that of guests' names.
    var apiName: String { self == .searchDomain ? "search_domain" : rawValue }
}

extension Network {
    var sectionTitle: String { "[network.\(name ?? "\"\(prefix)\"")]" }
}

extension NetworkOrigin.Kind {
    fileprivate init(_ origin: KnownNetwork.Origin) {
        self =
            switch origin {
            case .section: .section
            case .command: .command
            case .foreman: .foreman
            case .sdn: .sdn
            case .mapping: .mapping
            case .seen: .seen
            }
    }
}
