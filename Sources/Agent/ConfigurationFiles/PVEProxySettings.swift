import ChildProcesses
package import GuardedFiles
package import Inventory
package import Problems
import Synchronization

/// What `/etc/default/pveproxy` says about Proxmox's web server on this host (pveproxy(8)).
package struct PVEProxySettings: Equatable, Sendable {
    package static let path = "/etc/default/pveproxy"

    /// The clients that pveproxy admits, from `ALLOW_FROM`, `DENY_FROM` and `POLICY`.
    package private(set) var access = AccessList()
    /// pveproxy's listen address (`LISTEN_IP`); `nil` for all addresses.
    package private(set) var listen: IPAddress?
    /// `TLS_KEY_FILE`: the key of `pveproxy-ssl.pem`.
    package private(set) var keyFile: String?

    private static let names = ["ALLOW_FROM", "DENY_FROM", "POLICY", "LISTEN_IP", "TLS_KEY_FILE"]
    /// The variables of the file that was read last.
    private static let cache = Mutex<(octets: [UInt8], values: [String: String])?>(nil)

    /// Proxmox's defaults.
    package init() {}

    /// Reads the file, if there is one. Throws if it cannot be read, or has a wrong value.
    package static func current(path: String = path) throws(OperationError) -> Self {
        try Self(try values(at: path))
    }

    /// `LISTEN_IP` as it is written, which may name an interface, as in `fe80::1%vmbr0`; `nil` for
    /// all addresses. A mistake in another value does not matter.
    package static func listenIP(path: String = path) throws(OperationError) -> String? {
        try values(at: path)["LISTEN_IP"].flatMap { $0 == "::" ? nil : $0 }
    }

    private static func values(at path: String) throws(OperationError) -> [String: String] {
        let readable = FileCopies.readable(path)
        let octets: [UInt8]
        do {
            octets = try FileContent(path: readable, maximumOctets: 1 << 20).octets
        } catch {
            if error.isMissing { return [:] }
            throw .failed(operation: "read", path: path, reason: error.reason)
        }
        if let known = cache.withLock({ $0 }), known.octets == octets { return known.values }
        let values = try variables(in: readable)
        cache.withLock { $0 = (octets, values) }
        return values
    }

    /// Sources the file with bash, as pveproxy does, and returns the non-empty variables of
    /// `names`.
    private static func variables(in path: String) throws(OperationError) -> [String: String] {
        let script = #". "$0" > /dev/null; for name; do printf '%s\0' "${!name-}"; done"#
        do {
            let result = try ChildProgram(path: "/bin/bash").execute(
                ["-c", script, path] + names, deadline: .seconds(10), inheritsEnvironment: false)
            let texts = result.output.split(separator: 0, omittingEmptySubsequences: false).map {
                String(decoding: $0.filter { $0 != UInt8(ascii: "\r") }, as: UTF8.self)
            }
            return Dictionary(uniqueKeysWithValues: zip(names, texts).filter { !$1.isEmpty })
        } catch {
            throw .failed(operation: "read", path: path, reason: error.reason)
        }
    }

    private init(_ values: [String: String]) throws(OperationError) {
        let policy = values["POLICY"] ?? "allow"
        guard policy == "allow" || policy == "deny" else {
            throw Self.mistake("POLICY", policy, wanted: "allow or deny")
        }
        access = AccessList(
            allowed: try Self.ranges("ALLOW_FROM", in: values),
            denied: try Self.ranges("DENY_FROM", in: values), allowsByPolicy: policy == "allow")
        if let address = IPAddress(values["LISTEN_IP"] ?? ""), address.number != 0 {
            listen = address
        }
        keyFile = values["TLS_KEY_FILE"]
    }

    private static func ranges(
        _ name: String, in values: [String: String]
    ) throws(OperationError) -> [AddressRange] {
        // pveproxy reads the first line only.
        let list = (values[name] ?? "").prefix { !$0.isNewline }.filter { !$0.isWhitespace }
        let items = list.split(separator: ",").flatMap { item -> [Substring] in
            item == "all" ? ["0/0", "::/0"] : [item]
        }
        return try items.map { item throws(OperationError) in
            guard let range = range(item) else {
                throw mistake(name, String(item), wanted: "an address, a network, a range or all")
            }
            return range
        }
    }

    /// Reads the forms of Perl's Net::IP, among them "10.1/16" and "10.0.0.1+9".
    private static func range(_ item: Substring) -> AddressRange? {
        let text = item.contains(".") ? item.trimmingPrefix("::ffff:") : item
        let start = text.prefix { $0 != "/" && $0 != "+" }
        let rest = text[start.endIndex...]
        let parts = start.split(separator: ".").count
        let whole =
            start + String(repeating: ".0", count: text.contains(":") ? 0 : max(0, 4 - parts))
        guard rest.hasPrefix("+") else { return AddressRange(text: String(whole + rest)) }
        guard let first = IPAddress(whole), let count = UInt32(rest.dropFirst()),
            let all = CIDR(first, prefixLength: 0), all.numbers.upperBound - first.number >= count
        else { return nil }
        let last = AddressSpace(ScopedAddress(first)).address(first.number + UInt128(count))
        return AddressRange(first: first, last: last)
    }

    private static func mistake(_ name: String, _ found: String, wanted: String) -> OperationError {
        .refused(
            reason: "\(path): \(name): found \"\(found)\", wanted \(wanted)",
            remedy: "correct it, see pveproxy(8)")
    }
}

// MARK: - This host as a client

extension PVEProxySettings {
    private static let loopback = ["127.0.0.1", "::1"].compactMap { IPAddress($0) }

    /// The URLs of this host's own API, in the order to try. The usual URLs stay, since pveproxy
    /// follows the file only after a restart.
    package var urls: [String] {
        // "localhost" may be either address, and pveproxy closes a connection after it is made.
        let admitted = access.isRestrictive ? Self.loopback.filter(access.admits) : []
        return (listen.map { [$0] } ?? admitted).map {
            "https://\(Endpoint(address: $0, port: 8006))"
        }
            + ["https://localhost:8006", "https://\(LocalHost.name()):8006"]
    }

    /// The remedy if the access list bars this host from its own API at all `urls`; else `nil`.
    package func remedy(forBarred urls: [String]) -> Remedy? {
        guard access.isRestrictive else { return nil }
        let addresses = urls.flatMap { url -> [IPAddress] in
            let place = String(url.trimmingPrefix("https://"))
            if let endpoint = Endpoint(place, defaultPort: 443) { return [endpoint.address] }
            let label = place.prefix { $0 != ":" && $0 != "." }
            if label == "localhost" { return Self.loopback }
            return label == LocalHost.name() ? (try? LocalHost.managementAddresses()) ?? [] : []
        }
        // A connection to an address of this host comes from that address.
        let sources = addresses.filter { (listen ?? $0) == $0 && !LocalHost.lacks($0) }
        guard let first = sources.first, !sources.contains(where: access.admits) else { return nil }
        return """
            \(Self.path) bars this host itself: allow \(first) there with ALLOW_FROM, and run \
            `systemctl restart pveproxy`
            """
    }
}
