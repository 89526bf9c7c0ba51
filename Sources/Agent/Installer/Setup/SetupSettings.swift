import Control
import Glibc
import Inventory

/// The settings that setup reads and writes: which networks get names in which domain, and where
/// DNS is answered.
struct SetupSettings {
    /// A file with its new content.
    struct Document {
        let file: SettingsFile
        var text: SettingsText

        init(path: String) throws(ControlError) {
            file = try SettingsFile(path: path)
            text = try SettingsText(file.utf8, path: path)
        }

        var isChanged: Bool { text.octets != file.utf8 }

        /// Whether every line of the file stays as it is.
        var onlyAdds: Bool {
            let lines = { (octets: [UInt8]) in octets.split(separator: UInt8(ascii: "\n")) }
            return lines(text.octets).difference(from: lines(file.utf8)).removals.isEmpty
        }

        /// The changes, line by line, without any secret that the file has.
        var difference: String {
            let before = try? SettingsText(file.utf8, path: file.path)
            return LineDifference.text(from: before?.withoutSecrets ?? "", to: text.withoutSecrets)
        }

        /// The file's path and its changes, as they are shown before the question.
        var preview: String {
            "\n\(file.path)\(file.before == nil ? ", a new file" : ""):\n" + difference
        }
    }

    /// The file that hosts share; `nil` on other hosts than Proxmox's.
    private(set) var shared: Document?
    /// This host's own configuration file.
    private(set) var own: Document
    /// Set if a domain is renamed.
    private(set) var domainChange: DomainChange?
    private(set) var ownDomains = OwnDomains()
    /// Whether a `[web]` setting changed, so that pipam-web needs a restart.
    private(set) var isPageChanged = false
    /// The file that this host uses in place of `own`, if its settings are in YAML or JSON.
    private let foreign: String?

    init(_ host: SetupHost) throws(ControlError) {
        own = try Document(path: host.ownSettings)
        shared = host.isProxmox ? try Document(path: host.sharedSettings) : nil
        let others = ["yaml", "yml", "json"].map { ending in
            String(host.ownSettings.dropLast("toml".count)) + ending
        }
        foreign = own.text.isSilent ? others.first { access($0, F_OK) == 0 } : nil
        if own.file.before == nil, foreign == nil {
            // The agent does not start without a file.
            own.text = try SettingsText(
                Array("# This host's own settings, see pipam.toml(5).\n".utf8), path: own.file.path)
        }
    }

    /// The file that the agent of this host reads.
    var path: String { foreign ?? own.file.path }

    /// False if this host's own settings are in YAML or JSON.
    var canChangeOwn: Bool { foreign == nil }

    /// The files that change.
    var changed: [Document] { [shared, own].compactMap(\.self).filter(\.isChanged) }

    /// Whether this host's file sets `proxmox.url`, which takes precedence over the cluster's
    /// token.
    var hasOwnAccess: Bool { own.text.has(["proxmox", "url"]) }

    /// Sets access to the API of another host, with the token in a file.
    mutating func read(from access: RemoteAccess, tokenFile: String) throws(ControlError) {
        var text = own.text
        let values = [
            ("url", access.url), ("token_uuid_file", tokenFile),
            ("fingerprint", access.fingerprint),
        ]
        for case (let key, let value?) in values {
            try text.set(key, in: ["proxmox"], to: "\"\(value)\"")
        }
        try changeOwn(text)
    }

    // MARK: Domains

    /// Whether `[mapping]` is edited in the cluster-wide file. It is not if there is no such file,
    /// or if only this host's file has a mapping.
    private var isMappingShared: Bool {
        guard let shared else { return false }
        return shared.text.has(["mapping"]) || !own.text.has(["mapping"])
    }

    /// The configuration text that holds the `[mapping]` tables.
    private var mapping: SettingsText { isMappingShared ? shared?.text ?? own.text : own.text }

    /// The file with the `[mapping]` tables, for the agent to say what it would do.
    func draft(for domain: String) -> SetupDraft {
        SetupDraft(path: mapping.path, text: mapping.octets, domain: domain)
    }

    /// The domains under `[mapping]`, in file order.
    var domains: [String] { mapping.keys(below: ["mapping"]) }

    func networks(of domain: String) -> [CIDR] {
        (mapping.texts(["mapping", domain, "networks"]) ?? []).compactMap { CIDR($0) }
    }

    /// Maps these networks to this domain, and to no other.
    ///
    /// - Parameter known: all networks that the agent knows.
    mutating func map(_ networks: [CIDR], to domain: String, known: [NetworkSummary] = [])
        throws(ControlError)
    {
        ownDomains = OwnDomains(
            among: known, domain: domain, chosen: networks, present: domains.flatMap(self.networks))
        var text = mapping
        var isNew = !domains.contains(domain)
        for other in domains where other != domain && isGlobal(other) {
            let present = self.networks(of: other)
            let rest = present.filter { !networks.contains($0) }
            guard rest.count < present.count else { continue }
            if !rest.isEmpty {
                try text.set("networks", in: ["mapping", other], to: Self.list(rest))
            } else if isNew {
                try text.rename(["mapping", other], to: ["mapping", domain])
                domainChange = DomainChange(
                    former: other, domain: domain, isFormerInUse: ownDomains.use(other))
                isNew = false
            } else {
                throw .conflict(
                    "\(other) would be left without a network",
                    remedy: "remove [mapping.\"\(other)\"] from \(text.path) first")
            }
        }
        let path = ["mapping", domain]
        if Set((text.texts(path + ["networks"]) ?? []).compactMap { CIDR($0) }) != Set(networks) {
            try text.set("networks", in: path, to: Self.list(networks))
        }
        if isMappingShared { shared?.text = text } else { try changeOwn(text) }
    }

    /// Whether the domain's mapping is in the global routing domain. In any other, the same
    /// prefixes denote different networks.
    private func isGlobal(_ domain: String) -> Bool {
        mapping.texts(["mapping", domain, "routing_domain"]).map { $0 == ["global"] } ?? true
    }

    private static func list(_ networks: [CIDR]) -> String {
        SettingsText.list(networks.map(\.description))
    }

    // MARK: Listening

    /// The addresses at which this host is set to answer DNS; empty: those of its own name.
    var listen: [Endpoint] {
        (own.text.texts(["nameserver", "listen"]) ?? []).compactMap { Endpoint(listen: $0) }
    }

    /// Sets `nameserver.listen` in this host's file.
    mutating func answer(at places: [Endpoint]) throws(ControlError) {
        guard places != listen else { return }
        var text = own.text
        try text.set(
            "listen", in: ["nameserver"], to: SettingsText.list(places.map(\.description)))
        try changeOwn(text)
    }

    // MARK: Switches

    private func flag(_ key: String...) -> Bool? { shared?.text.flag(key) ?? own.text.flag(key) }

    /// Whether unmapped global IPv6 addresses get the name of their NIC's IPv4 address.
    var inheritsIPv4Names: Bool { flag("ipv6_inherit_ipv4_fqdn") ?? true }

    /// `listening.enabled`: whether hosts learn addresses from VM traffic; `nil` if unset.
    var listensToGuests: Bool? { flag("listening", "enabled") }

    /// `listening.ask`: whether hosts may probe VMs for their addresses; `nil` if unset.
    var asksGuests: Bool? { flag("listening", "ask") }

    /// `listening.devices`: whether hosts detect devices by their ARP traffic; `nil` if unset.
    var hearsDevices: Bool? { flag("listening", "devices") }

    /// Sets `listening.ask` and `listening.devices`, each only if it is unset.
    mutating func extendListening(_ isWanted: Bool) throws(ControlError) {
        for (key, decided) in [("ask", asksGuests), ("devices", hearsDevices)] where decided == nil
        {
            try shared?.text.set(key, in: ["listening"], to: "\(isWanted)")
        }
    }

    mutating func listenToGuests(_ isWanted: Bool) throws(ControlError) {
        guard isWanted != listensToGuests else { return }
        try shared?.text.set("enabled", in: ["listening"], to: "\(isWanted)")
    }

    /// `notify.enabled`; `nil` if unset. On Proxmox, only the cluster-wide file is consulted.
    var sendsMail: Bool? { (shared ?? own).text.flag(["notify", "enabled"]) }

    /// Sets `notify.enabled`, which turns mail about problems on or off.
    mutating func sendMail(_ isWanted: Bool) throws(ControlError) {
        guard isWanted != sendsMail else { return }
        var text = (shared ?? own).text
        try text.set("enabled", in: ["notify"], to: "\(isWanted)")
        if shared == nil { try changeOwn(text) } else { shared?.text = text }
    }

    /// Sets `address_tags.enabled` in the cluster-wide file.
    mutating func writeAddressTags(_ isWanted: Bool) throws(ControlError) {
        guard isWanted != shared?.text.flag(["address_tags", "enabled"]) else { return }
        try shared?.text.set("enabled", in: ["address_tags"], to: "\(isWanted)")
    }

    private static let pageKey = ["web", "enabled"]

    /// `web.enabled`: whether this host serves the web page; `nil` if unset. Its own `false` wins.
    var servesPage: Bool? {
        own.text.flag(Self.pageKey) == false ? false : flag("web", "enabled")
    }

    /// Turns the page on or off for this host alone.
    mutating func servePage(_ isWanted: Bool) throws(ControlError) {
        guard isWanted != servesPage else { return }
        try setForPage("enabled", to: isWanted)
    }

    /// Turns the page on or off for all hosts, and drops this host's own choice.
    ///
    /// - Parameter isAlone: no other host can have turned its own page on. A shared `false` would
    ///   then only keep hosts from doing so later.
    mutating func sharePage(_ isWanted: Bool, isAlone: Bool) throws(ControlError) {
        isPageChanged = isWanted != (servesPage ?? false)
        if isWanted != shared?.text.flag(Self.pageKey) ?? (isAlone ? false : nil) {
            try shared?.text.set("enabled", in: ["web"], to: "\(isWanted)")
        }
        guard own.text.has(Self.pageKey) else { return }
        try own.text.remove(own.text.keys(below: ["web"]) == ["enabled"] ? ["web"] : Self.pageKey)
    }

    /// The URL at which this host serves the page.
    func pageURL(on host: SetupHost) -> String {
        let listen = own.text.texts(["web", "listen"])?.first ?? host.listenIP ?? ""
        let place =
            IPAddress(listen).map { Endpoint(address: $0, port: 8053) } ?? Endpoint(listen: listen)
        let address = ([place?.address].compactMap(\.self) + host.namedAddresses).first {
            !$0.isWildcard
        }
        let path = "\(host.root)\(PreparedPage.usualFolder)/\(PreparedPage.certifiedName)"
        let octets = showsProxmoxCertificate ? try? SettingsFile.read(path) : nil
        let certified = octets.map { String(decoding: $0, as: UTF8.self) }
        let name =
            own.text.texts(["web", "names"])?.first ?? certified ?? address?.description
            ?? host.name
        return "https://\(name.contains(":") ? "[\(name)]" : name):\(place?.port ?? 8053)/"
    }

    /// Whether the operator has named files with a certificate for the page.
    var hasPageCertificate: Bool { own.text.has(["web", "certificate_file"]) }

    var showsProxmoxCertificate: Bool { own.text.flag(["web", "proxmox_certificate"]) ?? false }

    mutating func showProxmoxCertificate(_ isWanted: Bool) throws(ControlError) {
        guard isWanted != showsProxmoxCertificate else { return }
        guard !isWanted || !hasPageCertificate else {
            throw .conflict(
                "the page has a certificate of your own",
                remedy: "remove web.certificate_file and web.key_file from \(path) first")
        }
        try setForPage("proxmox_certificate", to: isWanted)
    }

    /// Sets whether the web page applies pveproxy's allow and deny lists.
    mutating func followAccessList(_ isWanted: Bool) throws(ControlError) {
        guard isWanted != own.text.flag(["web", "proxmox_access_list"]) else { return }
        try setForPage("proxmox_access_list", to: isWanted)
    }

    /// Sets a flag in the `[web]` table of this host's file.
    private mutating func setForPage(_ key: String, to value: Bool) throws(ControlError) {
        var text = own.text
        try text.set(key, in: ["web"], to: "\(value)")
        try changeOwn(text)
        isPageChanged = true
    }

    /// Stages new content for this host's TOML file. Throws if the host uses YAML or JSON.
    private mutating func changeOwn(_ text: SettingsText) throws(ControlError) {
        guard text.octets != own.text.octets else { return }
        if let foreign {
            throw .conflict(
                "this host uses \(foreign), which setup cannot change",
                remedy: "set mapping, nameserver.listen, web and notify there, see pipam.toml(5)")
        }
        own.text = text
    }
}
