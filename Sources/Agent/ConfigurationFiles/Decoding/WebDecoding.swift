import Documents
import Inventory
import SettingsSchema

/// Decodes `[web]`.
extension ConfigurationDecoder {
    /// Decodes the web interface's settings; `nil` if it is off, though they are still checked.
    mutating func decodeWeb(_ section: ConfigurationSection) -> Configuration.Web? {
        var web = Configuration.Web()
        if let text = section.text("listen") {
            if let endpoint = Endpoint(text, defaultPort: web.port) {
                web.address = endpoint.address
                web.port = endpoint.port
            } else {
                report(
                    section, "listen", "found \"\(text)\", wanted an address such as 192.0.2.1:8053"
                )
            }
        }
        for text in section.elements("names")?.compactMap(\.text) ?? [] {
            let labels = text.split(separator: ".")
            if let address = IPAddress(text) {
                web.names.append("\(address)")
            } else if !labels.isEmpty, labels.allSatisfy({ HostLabel(String($0)) != nil }) {
                web.names.append(labels.joined(separator: ".").asciiLowercased)
            } else {
                report(section, "names", "found \"\(text)\", wanted a host name or an address")
            }
        }
        web.proxmoxURL = decodeProxmoxPage(section)
        web.certificateFile = section.text("certificate_file").map(absolutePath)
        web.keyFile = section.text("key_file").map(absolutePath)
        if (web.certificateFile == nil) != (web.keyFile == nil) {
            reportMissing(
                section, web.keyFile == nil ? "key_file" : "certificate_file",
                "set both certificate_file and key_file, or neither")
        }
        ConfigurationKey.web.read(section, into: &web)
        if web.showsProxmoxCertificate, web.certificateFile != nil {
            report(
                section, "proxmox_certificate",
                "found true beside web.certificate_file, wanted only one of them")
        }
        web.socket = absolutePath(section, "socket") ?? web.socket
        return section.boolean("enabled") ?? false ? web : nil
    }

    private mutating func decodeProxmoxPage(_ section: ConfigurationSection) -> String? {
        guard let text = section.text("proxmox_url") else { return nil }
        if let url = BaseURL(text) { return url.text }
        report(section, "proxmox_url", BaseURL.wanted(text, example: "https://pve.home.example"))
        return nil
    }
}
