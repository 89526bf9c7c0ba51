package import Inventory
package import SettingsSchema

/// All that the rest of pipam knows of a provider. The type describes a kind of server: its keys,
/// its secrets, and what `pipamctl provider add` asks for. A value has one server's settings.
///
/// Conform to `DNSDescriptor` or `IPAMDescriptor`, and list the type in `ProviderCatalog`.
package protocol ProviderDescriptor: Equatable, Sendable {
    /// The kind's name in settings, messages and the stored state. It may never change.
    static var name: String { get }
    /// The name that people know the server by.
    static var product: String { get }
    /// The table that has the kind's section.
    static var group: ProviderGroup { get }
    /// The keys of its section, in the order of the manual.
    static var keys: [ConfigurationKey] { get }
    /// The key that says where the server is; by default "url".
    static var addressKey: String { get }
    /// A value of `addressKey`, for questions and errors.
    static var exampleAddress: String { get }
    /// Whether the section has a table for each of several servers, which the operator names. The
    /// installer cannot add these.
    static var hasNamedServers: Bool { get }
    /// Whether the group's table asks for this kind if it names no other.
    static var isGroupDefault: Bool { get }
    /// Whether the key `key` names a TSIG key of `[nameserver.keys]`, which is the secret.
    static var usesTSIG: Bool { get }
    /// The secrets that the section can have.
    static var secrets: [SecretKey] { get }

    /// The one of `secrets` that a section needs; by default the first.
    ///
    /// - Parameter has: whether the section has a key.
    static func neededSecret(has: (String) -> Bool) -> SecretKey?

    /// Reads the servers of the kind's section, and reports its mistakes to `decoder`.
    static func decode(_ section: ConfigurationSection, by decoder: inout some ProviderDecoder)
        -> [Self]

    /// The key that the installer sets to the Proxmox cluster's name for a new server.
    static var clusterNameKey: String? { get }
    /// What the installer asks before it adds a new server.
    static var optIn: ProviderOptIn? { get }

    /// The server's name in the state and in messages; by default that of its kind.
    var name: String { get }
    /// Where the server is, as the cluster's settings show it.
    var address: String { get }
    /// Where the secret was read with which pipam logs in; `nil` if it needs none.
    var secretOrigin: SecretOrigin? { get }
    /// The name of the TSIG key that signs requests.
    var keyName: DomainName? { get }
    /// Whether pipam writes without an operator's approval.
    var isAutomaticallyApproved: Bool { get set }
    /// The time limit of a write. A new leader waits this long before it writes.
    var timeout: Duration { get }
    /// How long changes are collected before they are written together.
    var delay: Duration { get set }
    /// Our cluster's id, as written in ownership marks. No file has it; the agent sets it.
    var cluster: ClusterID { get set }
    /// The other clusters whose marks count as ours.
    var former: FormerClusters { get set }
}

extension ProviderDescriptor {
    package static var addressKey: String { "url" }
    package static var hasNamedServers: Bool { false }
    package static var isGroupDefault: Bool { false }
    package static var usesTSIG: Bool { false }
    package static var secrets: [SecretKey] { [] }
    package static var clusterNameKey: String? { nil }
    package static var optIn: ProviderOptIn? { nil }
    package var name: String { Self.name }
    package var secretOrigin: SecretOrigin? { nil }
    package var keyName: DomainName? { nil }

    /// Returns the first of `secrets`.
    package static func neededSecret(has: (String) -> Bool) -> SecretKey? { secrets.first }

    /// The path of the kind's section in the settings.
    package static var table: [String] { [group.rawValue, name] }

    /// The path of that section as the manual writes it, or of one server's in it.
    package static var section: String {
        (table + (hasNamedServers ? ["<name>"] : [])).joined(separator: ".")
    }
}

/// A kind of provider.
package typealias ProviderKind = any ProviderDescriptor.Type

/// What a provider gets, by the table of the settings that has its section.
package enum ProviderGroup: String, CaseIterable, Sendable {
    /// Record sets.
    case dns
    /// Guests and their addresses.
    case ipam
}

/// Something that a provider gets only if the operator agrees.
package struct ProviderOptIn: Sendable {
    /// The paragraph before the question.
    package let explanation: String
    package let question: String
    /// The key that is set to `values` on a yes.
    package let key: String
    package let values: [String]

    package init(explanation: String, question: String, key: String, values: [String]) {
        self.explanation = explanation
        self.question = question
        self.key = key
        self.values = values
    }
}

extension ClusterID {
    /// Stands in where no marks are written, and in settings until the agent knows its cluster.
    package static let placeholder = ClusterID(high: 0, low: 0)
}
