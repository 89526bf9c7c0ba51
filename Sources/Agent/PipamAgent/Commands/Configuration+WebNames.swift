import ConfigurationFiles
import Control
import GuardedFiles
import Inventory
import OpenSSL
import WebServing

/// The names under which browsers reach the page, and Proxmox beside it.
extension Configuration.Web {
    /// The URL of pipam's web page. It has the host name that people most likely use for Proxmox,
    /// since only then does their browser send its Proxmox login ticket here.
    var url: String {
        let name = names.first ?? Self.certifiedName
        let host =
            name ?? onlyAddress ?? allNames.first { IPAddress($0) != nil } ?? LocalHost.name()
        return Self.origin(host, port: port) + "/"
    }

    /// This host's names, and the URL of its Proxmox web interface. The URL has an IP address,
    /// since a reverse proxy's wildcard may catch the host's name. `names` are left out, since one
    /// of them may be the proxy's.
    var ownHost: WebSettings.OwnHost {
        let listening = try? PVEProxySettings.current().listen
        let addresses =
            [listening].compactMap(\.self) + ((try? LocalHost.managementAddresses()) ?? [])
        let host = addresses.first { !$0.isLoopback }?.description ?? LocalHost.name()
        return WebSettings.OwnHost(
            names: (hostNames + [Self.certifiedName].compactMap(\.self)).map { $0.lowercased() },
            pagePort: port, proxmoxURL: Self.origin(host, port: 8006))
    }

    /// The host name that `pipam web prepare` chose from Proxmox's custom certificate, if any.
    private static var certifiedName: String? {
        let name = FileContent.text(
            at: "\(PreparedPage.usualFolder)/\(PreparedPage.certifiedName)", maximumOctets: 255)
        return name.isEmpty ? nil : name
    }

    private static func origin(_ host: String, port: UInt16) -> String {
        "https://\(host.contains(":") ? "[\(host)]" : host):\(port)"
    }

    /// The name in a custom certificate of Proxmox's that most likely leads to the page; `nil` for
    /// other certificates, and if the page is at another address than Proxmox's.
    func name(in certificate: Certificate) -> String? {
        let addresses = ((try? LocalHost.managementAddresses()) ?? []).map(\.description)
        guard showsProxmoxCertificate, onlyAddress.map(addresses.contains) ?? true,
            WebPreparation.certificateFiles(self)?.certificate.hasSuffix("/pve-ssl.pem") == false
        else { return nil }
        let own = LocalHost.name().lowercased() + "."
        let listed = ((try? certificate.hostNames) ?? []).map { $0.lowercased() }
        let expanded = listed.filter { $0.hasPrefix("*.") }.map { own + $0.dropFirst(2) }
        let usable = (listed + expanded).filter { name in
            name != "localhost"
                && name.split(separator: ".").allSatisfy { HostLabel(String($0)) != nil }
        }
        let known = allNames
        return usable.first { $0.hasPrefix(own) && known.contains($0) }
            ?? usable.first { $0.hasPrefix(own) } ?? usable.first
    }

    /// The one address at which the page is served; `nil` if there are several.
    private var onlyAddress: String? {
        listenAddress.flatMap { $0.isWildcard ? nil : "\($0)" }
    }

    /// Every name and address by which this host may be asked for.
    var allNames: [String] {
        var seen: Set<String> = []
        return (names + hostNames).filter { seen.insert($0).inserted }
    }

    /// The names and addresses that the host itself knows of.
    private var hostNames: [String] {
        let host = LocalHost.name()
        let full = FileContent.text(at: "/etc/hosts", maximumOctets: 1 << 20).split(
            whereSeparator: \.isWhitespace
        )
        .filter { $0.hasPrefix(host + ".") }.map(String.init)
        let usable = (full + [host]).filter {
            $0.split(separator: ".").allSatisfy { HostLabel(String($0)) != nil }
        }
        // Browsers send Proxmox's ticket only to the address that they got it from.
        let proxy = [try? PVEProxySettings.current().listen].compactMap(\.self)
        let addresses = (((try? LocalHost.managementAddresses()) ?? []) + proxy).map(\.description)
        let own = address == nil ? [] : [onlyAddress].compactMap(\.self)
        return usable + own + addresses + ["localhost", "127.0.0.1", "::1"]
    }
}
