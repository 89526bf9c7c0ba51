import HTTPClient
import Problems
import ProxmoxGuests

/// The URLs of the API, and the errors and remedies for one that does not work.
struct APIHosts {
    /// The API's base URLs, in the order in which they are tried.
    let urls: [String]
    /// The remedy to show if no URL can be reached, where the caller knows the likely cause.
    var knownRemedy: Remedy?
    /// Whether only certificates with certain fingerprints are accepted.
    var isPinned = false

    /// Where Proxmox's API listens.
    private static let port = 8006

    /// The error if no URL was reached: the same text for the same failures in any order.
    ///
    /// - Parameter errors: the last error of each URL that was tried, by its index.
    func unreachable(_ errors: [Int: HTTPError]) -> ProxmoxError {
        guard !errors.isEmpty else { return .unreachable(reason: "not asked") }
        if urls.count == 1, let refusal = errors[0].flatMap({ refusal($0, at: 0) }) {
            return refusal
        }
        let failures = errors.sorted { $0.key < $1.key }
        var remedies: [Remedy] = []
        for (index, error) in failures {
            remedies += self.remedies(for: error, at: index).filter { !remedies.contains($0) }
        }
        let reason = failures.map(\.value.problem).joined(separator: "; ")
        let causes = failures.map { Self.cause(of: $0.value) }
        let cause =
            Set(causes).count == 1
            ? causes[0]
            : zip(failures, causes).map { "\(urls[$0.key]): \($1)" }.joined(separator: "; ")
        return remedies.isEmpty
            ? .unreachable(reason: reason, cause: cause)
            : .unreachable(reason: reason, cause: cause, remedies: remedies)
    }

    /// The warning that a URL cannot stand in for the one in use; `nil` unless its certificate is
    /// refused.
    func refusedSpare(_ error: HTTPError, at index: Int) -> Problem? {
        guard case .untrusted = error else { return nil }
        return Problem(
            .apiCaution, .api,
            "pipam cannot fail over to \(urls[index]): \(prose: Self.cause(of: error))",
            remedies: remedies(for: error, at: index), items: ["\(urls[index]) certificate"])
    }

    /// The error for a refused certificate; `nil` for any other failure.
    private func refusal(_ error: HTTPError, at index: Int) -> ProxmoxError? {
        guard case .untrusted(_, let reason, let fingerprint) = error else { return nil }
        let hint = portHint(for: index).map { " (\($0))" } ?? ""
        return .untrusted(reason: reason + hint, fingerprint: fingerprint)
    }

    private static func cause(of error: HTTPError) -> String {
        guard case .untrusted(_, let reason, _) = error else { return error.cause }
        return "its certificate is refused: \(reason)"
    }

    /// The remedies for a refused certificate at one of several URLs.
    private func remedies(forRefused reason: String, _ fingerprint: String?, at index: Int)
        -> [Remedy]
    {
        let general = ProxmoxError.untrusted(reason: reason, fingerprint: fingerprint).remedies
        if let hint = portHint(for: index) { return ["\(prose: hint)"] + general }
        let problem = CertificateProblem(reason: reason)
        guard isPinned, problem != .onlyPinned, let fingerprint else { return general }
        let listing: Remedy = """
            if `pvenode cert info` at \(urls[index]) shows \(fingerprint), add that to the list \
            proxmox.fingerprint
            """
        return [listing] + (problem == .notPinned ? general : [])
    }

    private func remedies(for error: HTTPError, at index: Int) -> [Remedy] {
        if case .untrusted(_, let reason, let fingerprint) = error {
            return remedies(forRefused: reason, fingerprint, at: index)
        }
        if let knownRemedy { return [knownRemedy] }
        if let hint = portHint(for: index) ?? multicastHint(for: index) {
            return ["\(prose: hint)"]
        }
        let general = [Remedy](unstructured: error.remedy)
        // Where nothing listens at Proxmox's own port, its service has stopped.
        guard case .unreachable(_, _, _, closedPort: Self.port) = error else { return general }
        return ["run `systemctl restart pveproxy` on the Proxmox host"] + general
    }

    /// The error if something other than Proxmox's API answered.
    func foreign(_ response: HTTPResponse, for index: Int) -> ProxmoxError {
        let url = urls[index]
        if (300...399).contains(response.status), let target = response.header("Location") {
            return .unreachable(
                reason: "\(url) redirects to \(target.oneLine)",
                remedies: ["give the URL that it redirects to, without path"])
        }
        let advice = portHint(for: index) ?? "check host and port; Proxmox listens at \(Self.port)"
        return .unreachable(
            reason: "what answers at \(url) is not Proxmox's API (status \(response.status))",
            remedies: ["\(prose: advice)"])
    }

    /// The remedy for a URL without a port; `nil` if it has one.
    func portHint(for index: Int) -> String? {
        let url = urls[index]
        guard let start = url.firstRange(of: "://")?.upperBound else { return nil }
        let host = url[start...].prefix { $0 != "/" }
        // The colons of an IPv6 address stand in brackets.
        let tail = host.hasPrefix("[") ? host.drop { $0 != "]" } : host
        guard !tail.contains(":") else { return nil }
        let port = url.hasPrefix("https") ? 443 : 80
        return "a URL without a port means port \(port), and Proxmox listens at \(Self.port): "
            + "write \(url[..<start])\(host):\(Self.port)"
    }

    /// The remedy for a name in `.local`, which some resolvers look up by multicast only (RFC 6762
    /// section 3); `nil` for any other name.
    func multicastHint(for index: Int) -> String? {
        guard let start = urls[index].firstRange(of: "://")?.upperBound else { return nil }
        let name = urls[index][start...].prefix { $0 != "/" && $0 != ":" }
        guard name.lowercased().hasSuffix(".local") else { return nil }
        return "such names are resolved by multicast (mDNS), which is slow and misses names that "
            + "only a DNS server has: give the address of \(name), or another name"
    }
}
