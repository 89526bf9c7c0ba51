extension Naming {
    /// The name to publish, and whether the guest's side chose it; `nil` if there is none.
    mutating func ownName() -> ChosenName? {
        if case .success(let given)? = guest.overrides.name.map(GivenName.read) {
            return ChosenName(given: given, isRequested: false, origin: .notes, isAssigned: true)
        }
        guard let requested = guest.settings.name else { return usualName() }
        var chosen = read(requested, isRequested: true)
        chosen?.origin = .notes
        return chosen ?? usualName()
    }

    /// The name that the guest has unless its notes ask for another one.
    mutating func usualName() -> ChosenName? {
        guest.hostName.flatMap { reportedName($0) ?? trustedHostName($0) } ?? proxmoxName()
    }

    /// The first label of the host name that a VM reports, if the policy names VMs by host name.
    /// `nil` for a full name in a domain that trusts the guest, which `trustedHostName` uses whole.
    private mutating func reportedName(_ hostName: String) -> ChosenName? {
        guard guest.kind == .qemu, policy.rules(at: guest.id.site).usesHostNames,
            let label = HostLabel(hostName.prefix { $0 != "." }),
            !ImageDefaults.isDefault(label.text)
        else { return nil }
        if case .success(.full(let name)) = GivenName.read(hostName), isTrusted(name) { return nil }
        let isOwn = guest.name?.asciiLowercased == label.text
        return ChosenName(
            given: .label(label), isRequested: false, origin: isOwn ? .given : .reported)
    }

    /// The guest's name in Proxmox. A dotted one outside the zones is made a single label.
    mutating func proxmoxName() -> ChosenName? {
        guard let name = guest.name, name.asciiLowercased != guest.syntheticName.asciiLowercased
        else {
            recordFinding("guest", .noName(synthetic: guest.syntheticName))
            return nil
        }
        let chosen = read(name, isRequested: false)
        guard case .full(let full)? = chosen?.given,
            policy.zone(of: full) == nil, let label = HostLabel(flattening: name)
        else { return chosen }
        recordFinding(full.description, .rewritten(as: label))
        return ChosenName(given: .label(label), isRequested: false, origin: .derived)
    }

    /// Parses a name for the guest. If it is illegal, records the reason and returns `nil`.
    private mutating func read(_ text: String, isRequested: Bool) -> ChosenName? {
        switch GivenName.read(text) {
        case .success(let given):
            return ChosenName(given: given, isRequested: isRequested)
        case .failure(let reason):
            recordFinding("guest", reason)
            return nil
        }
    }

    /// The host name that the operating system reports, if it may be used: a full name in a domain
    /// that trusts the guest, or a single label if Proxmox has no name for the guest.
    private mutating func trustedHostName(_ hostName: String) -> ChosenName? {
        guard case .success(let given) = GivenName.read(hostName),
            !ImageDefaults.isDefault(hostName)
        else { return nil }
        switch given {
        case .full(let name):
            guard let zone = policy.zone(of: name) else {
                return nil
            }
            guard isTrusted(name) else {
                if !isOwnName(name) {
                    let domain = rights.right(to: name)?.domain
                    recordFinding(name.description, .notTrusted(name, zone: domain ?? zone))
                }
                return nil
            }
            let differs = !isOwnName(name)
            return ChosenName(given: given, isRequested: true, origin: differs ? .inside : .given)
        case .label:
            let isNamed = guest.name.map {
                $0.asciiLowercased != guest.syntheticName.asciiLowercased
            }
            return isNamed ?? false ? nil : ChosenName(given: given, isRequested: true)
        }
    }

    /// Whether the domain that contains `name` lets this guest choose its own names.
    mutating func isTrusted(_ name: DomainName) -> Bool {
        rights.right(to: name)?.isTrusted ?? false
    }

    /// The guest would have this name without asking: it is its name in Proxmox below a mapped
    /// domain.
    private func isOwnName(_ name: DomainName) -> Bool {
        guard let own = guest.name, case .success(let given) = GivenName.read(own) else {
            return false
        }
        return switch given {
        case .full(let full): full == name
        case .label(let label):
            name.parent.flatMap { policy.mapping(holding: $0) }.flatMap {
                label.name(in: $0.domain)
            } == name
        }
    }
}

/// The name selected for a guest, and where it came from.
struct ChosenName {
    let given: GivenName
    /// The name came from the guest's notes or host name, so its domain must trust the guest.
    let isRequested: Bool
    var origin = Publication.NameOrigin.given
    /// The operator has set it.
    var isAssigned = false
}

/// Host names that come with operating system images and do not identify a guest.
private enum ImageDefaults {
    private static let names: Set<String> = [
        "localhost", "localhost.localdomain", "localhost6.localdomain6", "debian", "ubuntu",
        "cloudimg", "fedora", "centos", "rocky", "almalinux", "alpine", "archlinux", "opensuse",
        "kali", "raspberrypi", "freebsd", "openwrt",
    ]

    static func isDefault(_ hostName: String) -> Bool {
        let name = hostName.asciiLowercased
        return names.contains(name) || name.hasPrefix("localhost.")
            // Windows generates names of "WIN-" and eleven letters or digits.
            || name.hasPrefix("win-") && name.utf8.count == 15
    }
}
