import Control
import Documents

/// Recognises the settings of a program for which there is no reader. Taken for a list, their line
/// "ip-address 10.0.5.30" would be a device that is named ip-address.
enum UnknownSettings {
    static let remedy = "write the hosts into a list, with lines like: 192.168.1.10 nas"

    /// The words that settings put before an address, and that nobody calls a device.
    private static let keywords = words(
        """
        ip ipv ipaddress ipvaddress ipaddr address addresses fixedaddress staticlease lease inet
        start stop end low high range from to netmask mask subnetmask subnet network broadcast
        defaultrouter defaultgateway nexthop nextserver via listen listenaddress bind bindaddress
        interface forwardaddr allow allowedips endpoint option opt set
        """)
    /// The words that may be either a keyword or a device's name.
    private static let ambiguous = words(
        "gateway gw router dns dnsserver dnsnameservers nameserver ntpserver server host")

    /// Throws if more of the `hosts` that were read from these lines are settings than devices.
    static func refuse(_ lines: [String], readAs hosts: [ListedHost]) throws(ControlError) {
        let read = Set(hosts.map(\.line))
        var settings: [Int] = []
        var devices = 0
        var depth = 0
        for (number, line) in zip(1..., lines) where !HostsLine.isComment(line) {
            let text = line.withoutBlanksAround
            if text.hasSuffix("{") { depth += 1 }
            if text.hasPrefix("}") { depth = max(0, depth - 1) }
            guard read.contains(number) else { continue }
            let word = text.drop { !$0.isLetter }.prefix { $0.isLetter || "-_".contains($0) }
                .lowercased().filter(\.isLetter)
            // In a block, "nas = 10.0.5.30" and "nas: 10.0.5.30" may well be the items of a map.
            let isStatement = depth > 0 && !text.contains("=") && !text.contains(": ")
            if text.first(where: { $0 != "\"" })?.isNumber == true || HostsLine.beginsWithAddress(text) {
                devices += 1
            } else if isStatement || keywords.contains(word) {
                settings.append(number)
            } else if !ambiguous.contains(word) {
                devices += 1
            }
        }
        guard let first = settings.first, settings.count > devices else { return }
        throw .invalid(
            "line \(first): these are the settings of a program that pipam does not read",
            remedy: remedy)
    }

    private static func words(_ text: String) -> Set<String> {
        Set(text.split(whereSeparator: \.isWhitespace).map(String.init))
    }
}
