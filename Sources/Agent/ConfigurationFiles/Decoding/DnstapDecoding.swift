import Inventory
import SettingsSchema

/// Decodes `[nameserver.dnstap]`.
extension ConfigurationDecoder {
    /// Decodes the dnstap settings; `nil` if the section is absent, or its socket path is missing
    /// or invalid, which is reported.
    mutating func decodeDnstap(_ section: ConfigurationSection) -> Configuration.Dnstap? {
        guard section.line != nil else { return nil }
        require(section, "socket", "name the reader's socket, or remove the section")
        guard let path = absolutePath(section, "socket") else { return nil }
        let limit = Configuration.Dnstap.maximumPathOctets
        guard path.utf8.count <= limit else {
            report(
                section, "socket",
                "found \(path.utf8.count) bytes, wanted at most \(limit); choose a shorter path")
            return nil
        }
        var dnstap = Configuration.Dnstap(socket: path)
        ConfigurationKey.dnstap.read(section, into: &dnstap)
        dnstap.messages = messages(section) ?? dnstap.messages
        return dnstap
    }

    private mutating func messages(
        _ section: ConfigurationSection
    ) -> Set<Configuration.Dnstap.Message>? {
        guard let elements = section.elements("messages") else { return nil }
        let messages = values(section, "messages", wanted: "\"query\" or \"response\"") {
            Configuration.Dnstap.Message(rawValue: $0.asciiLowercased)
        }
        if elements.isEmpty {
            report(
                section, "messages",
                "found an empty list; remove it, or remove the whole section")
        }
        return Set(messages)
    }
}
