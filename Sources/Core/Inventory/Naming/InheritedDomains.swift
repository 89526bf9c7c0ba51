/// The domains that a guest's IPv6 addresses get from its IPv4 addresses. A NIC may carry several
/// interfaces inside the guest, such as the VLANs of a firewall.
struct InheritedDomains {
    /// How many IPv4 networks of a NIC pass on their domain.
    private static let limit = 64

    private let guest: Guest
    /// The first IPv4 address with a name in each network, by NIC.
    private var named: [String: [(found: GuestAddress, domain: DomainName)]] = [:]

    init(of guest: Guest) {
        self.guest = guest
    }

    /// Records that an IPv4 address has a name in a domain.
    mutating func recordName(_ verdict: AddressVerdict, in domain: DomainName) {
        let known = named[verdict.interface] ?? []
        guard known.count < Self.limit,
            !known.contains(where: { $0.found.address.network == verdict.found.address.network })
        else { return }
        named[verdict.interface, default: []].append((verdict.found, domain))
    }

    /// The domain of the first named IPv4 address of the same interface; `nil` if there is none. An
    /// interface without IPv4 that is no VLAN, such as the NIC below a bridge, shares the untagged
    /// one.
    func domain(for verdict: AddressVerdict) -> DomainName? {
        let named = named[verdict.interface] ?? []
        guard verdict.found.origin != .assigned,
            let nic = guest.interfaces.first(where: { $0.key == verdict.interface })
        else { return named.first?.domain }
        let device = verdict.found.device
        let seen = nic.sightings(of: .ipv4).filter { !$0.device.isEmpty }
        let own = seen.filter { $0.device.prefix { $0 != ":" } == device }
        return named.first { found, _ in
            let address = found.address.address
            if own.contains(where: { $0.address.network.contains(address) }) { return true }
            // An address that was set or heard is on the interface that has its network, if any.
            let home =
                found.device.isEmpty
                ? seen.first { $0.address.network.contains(address) }?.device : found.device
            if home == nil, !own.isEmpty, own.count == seen.count { return true }
            let isTagged =
                NICName.isVLAN(home ?? "")
                || nic.heard.contains { $0.address == address && $0.tag != nil }
            return !isTagged && !NICName.isVLAN(device) && (own.isEmpty || home == nil)
        }?.domain
    }

    /// Whether this IPv6 address inherits no domain although its NIC has named IPv4 addresses,
    /// because those are on other interfaces inside the guest.
    func excludes(_ verdict: AddressVerdict) -> Bool {
        !verdict.isIPv4 && named[verdict.interface] != nil && domain(for: verdict) == nil
    }
}
