import ConfigurationFiles
import Documents

/// A valid configuration, to which tests add text.
struct ConfigurationSample {
    /// The required keys of Proxmox, and one domain.
    static let required = """
        proxmox.url = "https://pve1:8006"
        proxmox.token_id = "pipam@pve!agent"
        proxmox.token_uuid = "1234-5678"
        mapping."example.com".networks = ["10.0.0.0/8"]

        """

    /// Whole lines after the required ones.
    var more = ""
    /// The file's path in messages.
    var path = "c"

    /// Decodes it with `text` at its end.
    func load(
        _ text: String, environment: [String: String] = [:]
    ) throws(ConfigurationError) -> ConfigurationFile.Loaded {
        try ConfigurationFile.decode(
            Array((Self.required + more + text).utf8), format: .toml, path: path,
            environment: environment)
    }

    /// The problems of the configuration with `text` at its end, as `key: message`.
    func problems(_ text: String) -> [String] {
        do {
            _ = try load(text)
            return []
        } catch .invalid(let problems) {
            return problems.map { "\($0.key ?? ""): \($0.message)" }
        } catch {
            return ["\(error)"]
        }
    }
}
