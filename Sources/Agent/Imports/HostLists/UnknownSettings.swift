import Control
import Inventory

/// Recognises the settings of a program for which there is no reader. Taken for a list, their line
/// "ip-address 10.0.5.30" would be a device that is named ip-address.
enum UnknownSettings {
    static let remedy = "write the hosts into a list, with lines like: 192.168.1.10 nas"

    /// The words that settings put before an address, and that hardly anybody calls a device.
    private static let keywords = words(
        """
        ip ipv4 ipv6 ipaddress ipv4address ipv6address ipaddr address addresses fixedaddress
        staticlease lease inet inet6 start stop end low high range from to netmask mask subnetmask
        subnet network broadcast defaultrouter defaultgateway gateway4 gateway6 gatewaylist dnslist
        dnsnameservers nexthop nextserver via listen listenaddress bindaddress interface forwardaddr
        allow allowedips hostname ring0addr ring1addr
        """)
    /// The words that are keywords if they are indented or repeated.
    private static let likely = words("dnsserver nameserver ntpserver host")
    /// The words that are as often a keyword as a device's name.
    private static let ambiguous = words("gateway gw router dns server")

    /// Throws if more of the `hosts` that were read from these lines are settings than devices.
    static func refuse(_ lines: [String], readAs hosts: [ListedHost]) throws(ControlError) {
        let names = Dictionary(hosts.map { ($0.line, word(of: $0)) }) { first, _ in first }
        let counts = Dictionary(names.values.map { ($0, 1) }, uniquingKeysWith: +)
        var settings: [Int] = []
        var devices = 0
        var depth = 0
        for (number, line) in zip(1..., lines) where !HostsLine.isComment(line) {
            let text = line.withoutBlanksAround
            if text.hasSuffix("{") { depth += 1 }
            if text.hasPrefix("}") { depth = max(0, depth - 1) }
            guard let name = names[number] else { continue }
            // "nas = 10.0.5.30" and "nas: 10.0.5.30" may well be the items of a map.
            let isNested = depth > 1 && !text.contains("=") && !text.contains(": ")
            let standsOut = line.first?.isWhitespace == true || counts[name] != 1
            if text.drop(while: \.isPunctuation).first?.isNumber == true {
                devices += 1
            } else if isNested || keywords.contains(name) || standsOut && likely.contains(name) {
                settings.append(number)
            } else if !ambiguous.contains(name) {
                devices += 1
            }
        }
        guard let first = settings.first, settings.count > devices else { return }
        throw .invalid(
            "line \(first): these are the settings of a program that pipam does not read",
            remedy: remedy)
    }

    /// Whether the host's name is more likely the keyword of a setting.
    static func isKeyword(naming host: ListedHost) -> Bool {
        keywords.contains(word(of: host)) || likely.contains(word(of: host))
    }

    /// The letters and digits of the host's first name.
    private static func word(of host: ListedHost) -> String {
        (host.names.first ?? "").lowercased().filter { $0.isLetter || $0.isNumber }
    }

    private static func words(_ text: String) -> Set<String> {
        Set(text.split(whereSeparator: \.isWhitespace).map(String.init))
    }
}
