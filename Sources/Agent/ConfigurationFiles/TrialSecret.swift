import Documents
import Inventory
import ProviderCatalog
import ProviderDescriptors
import SettingsSchema

/// The secret with which `pipamctl provider add` tries a server.
package struct TrialSecret: Sendable {
    /// The name of its file or credential, such as "netbox-token"; `nil` if none is needed.
    let name: String?
    /// The secret alone; `nil` for the one that the configuration has.
    let text: String?

    package init(name: String?, text: String?) {
        self.name = name
        self.text = text
    }

    /// Finds a secret in what a person has saved or pasted; `nil` if there is none. A TSIG key may
    /// come with its name and algorithm.
    ///
    /// - Parameter name: that of the secret's file, which decides how programs print it.
    package static func read(_ octets: [UInt8], name: String)
        -> (secret: String, keyName: String?, algorithm: String?)?
    {
        let keys = ProviderCatalog.kinds.flatMap { $0.secrets }
        let form = keys.first { $0.credential == name }?.form ?? .signingKey
        let written = WrittenSecret(
            String(validating: SavedText.unmarked(octets), as: UTF8.self) ?? "",
            form: form,
            of: String(name.trimmingPrefix("tsig-")))
        return written.secret(of: form).map { ($0.exposed, written.owner, written.algorithm) }
    }
}
