import Inventory
import SettingsSchema

/// Decodes the settings of the control socket and of metrics.
extension ConfigurationDecoder {
    /// `[control]`. Under systemd, the socket is in the unit's runtime directory by default.
    mutating func decodeControl(_ section: ConfigurationSection) -> Configuration.Control {
        var control = Configuration.Control()
        if let directory = surroundings.environment["RUNTIME_DIRECTORY"],
            directory.hasPrefix("/"), !directory.contains(":")
        {
            control.socket = "\(directory)/control.sock"
        }
        if let path = absolutePath(section, "socket") {
            // A unix socket's path has at most 107 octets (unix(7)).
            if path.utf8.count > 107 {
                report(
                    section, "socket",
                    "\(path) is longer than the 107 bytes that a socket allows; "
                        + "choose a shorter path")
            }
            control.socket = path
        }
        control.group = section.text("group")
        return control
    }

    /// Returns the listen address from `[metrics]`; `nil` if metrics are off or it is invalid.
    mutating func decodeMetrics(_ section: ConfigurationSection) -> Endpoint? {
        guard section.boolean("enabled") ?? true else { return nil }
        guard let text = section.text("listen") else { return Configuration.usualMetrics }
        let port = Configuration.usualMetrics.port
        guard let address = Endpoint(text, defaultPort: port) else {
            report(section, "listen", "found \"\(text)\", wanted an address such as 127.0.0.1:9553")
            return nil
        }
        return address
    }
}
