/// The domains that a guest's IPv6 addresses get from its IPv4 addresses. A NIC may carry several
/// interfaces inside the guest, such as the VLANs of a firewall. Before level 5 they count as one.
struct InheritedDomains {
    private let guest: Guest
    private let rules: DerivationRules
    /// The IPv4 addresses that have a name, by NIC.
    private var named: [String: [(found: GuestAddress, domain: DomainName)]] = [:]

    init(of guest: Guest, by rules: DerivationRules) {
        (self.guest, self.rules) = (guest, rules)
    }

    /// Records that an IPv4 address has a name in a domain.
    mutating func note(_ verdict: AddressVerdict, in domain: DomainName) {
        named[verdict.interface, default: []].append((verdict.found, domain))
    }

    /// The domain of the first named IPv4 address of the same interface; `nil` if there is none. An
    /// interface without IPv4 that is no VLAN, such as the NIC below a bridge, shares the untagged one.
    func domain(for verdict: AddressVerdict) -> DomainName? {
        let named = named[verdict.interface] ?? []
        guard rules.endsAddresses, verdict.found.origin != .assigned,
            let nic = guest.interfaces.first(where: { $0.key == verdict.interface })
        else { return named.first?.domain }
        let device = verdict.found.device
        let own = nic.sightings(32).filter {
            !device.isEmpty && $0.device.prefix { $0 != ":" } == device
        }
        let networks = Set(own.map(\.address.network))
        return named.first { found, _ in
            let address = found.address.address
            if networks.contains(where: { $0.contains(address) }) { return true }
            let isTagged =
                NICName.isVLAN(found.device)
                || nic.heard.contains { $0.address == address && $0.tag != nil }
            return !isTagged && !NICName.isVLAN(device) && (own.isEmpty || found.device.isEmpty)
        }?.domain
    }

    /// The address is of IPv6, and only other interfaces on its NIC have a name.
    func excludes(_ verdict: AddressVerdict) -> Bool {
        !verdict.isIPv4 && named[verdict.interface] != nil && domain(for: verdict) == nil
    }
}
