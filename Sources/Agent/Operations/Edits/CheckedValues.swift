import Control
import Inventory

extension GivenName {
    /// Validates a host name, and returns it in lower case without a trailing dot.
    static func checked(_ text: String) throws(ControlError) -> String {
        if case .failure(let reason) = read(text) {
            throw ControlError(unusableName: reason)
        }
        return (text.hasSuffix(".") ? String(text.dropLast()) : text).lowercased()
    }

    /// Validates an alias, which is a host name that may begin with "*.".
    static func checked(alias text: String) throws(ControlError) -> String {
        text.hasPrefix("*.") ? "*." + (try checked(String(text.dropFirst(2)))) : try checked(text)
    }
}

extension WebLink {
    /// Validates a link; `nil` for an empty text, which removes one.
    static func checked(_ text: String) throws(ControlError) -> String? {
        guard !text.isEmpty else { return nil }
        guard let link = read(text) else {
            throw .invalid(
                "the link is neither an http or https address nor a port from 1 to 65535",
                remedy: "give one such as 8123, https:8443 or https://nas.example.com:5001/, "
                    + "without blanks, user or password")
        }
        return link
    }
}

extension IPAddress {
    /// Parses a usable host address, with the prefix length if the text has one.
    static func checked(_ text: String) throws(ControlError) -> (address: IPAddress, length: Int?) {
        let prefixed = InterfaceAddress(text)
        guard let address = prefixed?.address ?? IPAddress(text) else {
            throw .invalid("\"\(text)\" is not an IP address", remedy: "give one such as 10.0.5.30")
        }
        guard address.isUsable, !(prefixed?.isEdge ?? false) else {
            throw .invalid(
                "\(text) is a loopback, link-local, multicast, broadcast or network address",
                remedy: "give the address of a host")
        }
        return (address, prefixed?.prefixLength)
    }
}
