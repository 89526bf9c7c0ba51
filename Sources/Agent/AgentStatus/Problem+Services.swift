package import Inventory
package import Problems
package import ProviderDescriptors
import TerminalText

/// The problems that the agent's services raise.
extension Problem {
    /// The Smart Proxy serves no HTTPS, since its section lacks `trusted_hosts`.
    ///
    /// - Parameter place: the file and line of that section.
    package static func smartProxyUntrusted(place: String) -> Problem {
        Problem(
            .smartProxyDown, .agent,
            "the Smart Proxy serves no HTTPS, since [smart_proxy] at \(place) lacks trusted_hosts",
            remedies: [
                Remedy(
                    "set trusted_hosts there to the name in Foreman's client certificate",
                    "then run `systemctl restart pipam`")
            ])
    }

    /// The configuration asks for a provider, and `warning` says what it lacks.
    package static func providerUnused(_ kind: ProviderKind, path: String, warning: String)
        -> Problem
    {
        let table = kind.group.rawValue
        return Problem(
            .providerUnused, .file(path), "\(prose: kind.product) is configured only in part",
            details: "\(unstructured: warning)",
            remedies: [
                Remedy(
                    "add what is missing, or take \(prose: kind.product) out of [\(table)]",
                    "then run `systemctl reload pipam`")
            ])
    }

    /// The configuration file names no way to read guests.
    package static func apiNotConfigured(path: String) -> Problem {
        Problem(
            .apiNotConfigured, .file(path),
            "no guests are read yet, since no Proxmox API is configured",
            remedies: [
                """
                run `pipamctl setup`, or write [proxmox] and [mapping] to \(path), see pipam.toml(5)
                """
            ])
    }

    /// pipam-observer reports nothing. `hasAPI`: the guests are also read from Proxmox's API.
    package static func observerDown(reason: String, hasAPI: Bool) -> Problem {
        let effect =
            "so this host's guests \(hasAPI ? "are read through the API alone" : "are not read")"
        return Problem(
            .observerDown, .agent, "pipam-observer does not report, \(effect)",
            details: "reason: \(unstructured: reason)", message: "\(reason), \(effect)")
    }

    /// pipam-observer cannot open a packet socket.
    package static func listeningFailed(reason: String) -> Problem {
        Problem(.listeningFailed, .agent, "\(prose: reason)")
    }

    /// A systemd unit that should run does not. `effect` says what that means for the operator.
    package static func unitDown(_ unit: String, effect: String, isMasked: Bool, isDisabled: Bool)
        -> Problem
    {
        let unmask: [ShellCommand] = isMasked ? ["systemctl unmask \(unit)"] : []
        let start: ShellCommand =
            isDisabled ? "systemctl enable --now \(unit)" : "systemctl restart \(unit)"
        return Problem(
            .unitDown, .file(unit), "\(unit) does not run, so \(effect)",
            remedies: [
                "run \(chain: unmask + [start])", "`journalctl -u \(unit)` says why it stopped",
            ])
    }

    /// The file at `path` lists `count` records of this host's former cluster.
    package static func recordsLeftBehind(count: Int, examples: [String], path: String) -> Problem {
        Problem(
            .recordsLeftBehind, .file(path),
            """
            before it joined this cluster, this host had \(Wording.count(count, "record")) of your \
            own, such as \(domains: examples)
            """,
            remedies: [
                Remedy(
                    """
                    import those that you need, with `pipamctl zone import \(path) --zone ZONE` \
                    for each zone
                    """,
                    "then run `rm \(path)`")
            ])
    }

    /// Another program keeps removing these address tags from a guest.
    package static func addressTagRemoved(from vmid: VMID, label: String, tags: [String])
        -> Problem
    {
        Problem(
            .addressTagRemoved, .guest(vmid),
            """
            something removed the address tag of \(label) twice in a week, so pipam no longer \
            writes it
            """,
            remedies: [.restoreTags(tags)])
    }

    /// A guest's address tag could not be written, perhaps since the root helper does not answer.
    package static func addressTagsFailing(of label: String, reason: String, isHelperDown: Bool)
        -> Problem
    {
        Problem(
            .addressTagsFailing, .agent, "the address tag of \(label) is not written: \(reason)",
            remedies: isHelperDown ? ["run `systemctl restart pipam-tags.socket`"] : [])
    }

    static func pageUnusable(error: String) -> Problem {
        Problem(
            .pageUnusable, .agent, "the web page cannot be served",
            details: "\(unstructured: error)", message: error)
    }

    /// The certificate files of DNS over TLS cannot be used.
    ///
    /// - Parameter hasFormer: an earlier certificate is still served.
    static func tlsCertificateUnusable(
        _ failure: ServerCertificateFiles.Failure, path: String, hasFormer: Bool
    ) -> Problem {
        let effect = hasFormer ? "still uses the previous certificate" : "is not served"
        let label = hasFormer ? "the previous certificate is still used" : "not served"
        return Problem(
            .tlsCertificateUnusable, .file(path), "DNS over TLS \(effect): \(failure.reason)",
            message: "\(label): \(failure.reason)", remedies: [Remedy](unstructured: failure.remedy)
        )
    }

    static func sdnGatewayTaken(_ gateway: String, zone: String) -> Problem {
        Problem(
            .sdnGatewayTaken, .agent,
            """
            the name server listens at \(gateway), a gateway of the SDN zone \(zone), so \
            dnsmasq@\(zone) cannot start
            """
        )
    }

    /// Proxmox's firewall blocks or restricts ports of pipam. `rules` are the commands that open
    /// them.
    ///
    /// - Parameter reasons: what the firewall does, after its name.
    /// - Parameter ports: such as "53/udp".
    /// - Parameter guessesResolver: no resolver is watched, so the router was taken for it.
    static func firewall(
        _ code: ProblemCode, _ reasons: String, ports: [String], rules: [ShellCommand],
        guessesResolver: Bool
    ) -> Problem {
        let summary: Phrase = "Proxmox's firewall \(reasons)"
        let hint: Phrase =
            "if your resolver is admitted, `pipamctl resolver watch ADDRESS` ends this"
        return Problem(
            code, .agent, summary, details: guessesResolver ? hint : nil,
            message: guessesResolver ? "\(summary) (\(hint))" : nil,
            remedies: ["run \(chain: rules)"], items: ports, namesAllItems: true)
    }
}

extension Remedy {
    /// How to make pipam write a guest's address tags again.
    package static func restoreTags(_ tags: [String]) -> Remedy {
        Remedy(
            "if Terraform manages it, set ignore_changes = [tags]",
            "then add \(tags.joined(separator: " and ")) to its tags once, and pipam goes on")
    }
}
