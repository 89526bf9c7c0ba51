import Inventory
import Planning

/// The values that NetBox's fields should have for guests.
struct WantedFields: Sendable {
    /// NetBox refuses longer names.
    private static let maximumNameLength = 64
    private static let octetsInMegabyte: UInt64 = 1 << 20

    let version: NetBoxVersion
    let choices: Set<NetBoxField.Choice>
    /// The name of each VM: unique in the cluster without regard to case.
    private let names: [GuestID: String]
    /// The guest of each name, in lower case and with its site before it.
    private let holders: [String: GuestID]

    /// Gives each guest a name. Of guests with one name, the one whose VM has it keeps it; else the
    /// one that has it in DNS gets it, or the lowest VMID.
    ///
    /// - Parameter present: the name that a guest's VM has now; `nil` if it has no VM.
    init(
        _ guests: [GuestID: IPAMGuest], version: NetBoxVersion,
        choices: Set<NetBoxField.Choice>, present: (GuestID) -> String?
    ) {
        self.version = version
        self.choices = choices
        var taken: Set<String> = []
        var names: [GuestID: String] = [:]
        let ranked = guests.values.map { (Self.rank(of: $0, named: present($0.id)), $0) }
        for (_, guest) in ranked.sorted(by: { ($0.0, $0.1.id) < ($1.0, $1.1.id) }) {
            var name = Self.plainName(of: guest)
            let site = guest.id.site
            if name.isEmpty || !taken.insert(site.qualifying(name.lowercased())).inserted {
                let suffix = " (\(guest.id.vmid.number))"
                name = name.prefix(Self.maximumNameLength - suffix.count) + suffix
                taken.insert(site.qualifying(name.lowercased()))
            }
            names[guest.id] = name
        }
        self.names = names
        holders = names.reduce(into: [:]) {
            $0[$1.key.site.qualifying($1.value.lowercased())] = $1.key
        }
    }

    /// The guest's name as NetBox would store it, which trims white space from both ends.
    private static func plainName(of guest: IPAMGuest) -> String {
        String(guest.name.withoutBlanksAround.prefix(maximumNameLength))
    }

    /// A guest's right to its plain name; the lowest rank wins.
    private static func rank(of guest: IPAMGuest, named present: String?) -> Int {
        guard !guest.isDestroyed else { return 3 }
        let name = plainName(of: guest).lowercased()
        if present?.lowercased() == name { return 0 }
        return guest.dnsNames.contains { $0.hasPrefix("\(name).") } ? 1 : 2
    }

    /// Another guest's VM gets this name.
    func isName(_ name: String, ofOtherThan guest: GuestID) -> Bool {
        holders[guest.site.qualifying(name.lowercased())].map { $0 != guest } ?? false
    }

    /// The fields that the operator lets pipam write.
    func chosen(_ fields: FieldValues) -> FieldValues {
        fields.filter { $0.key.choice.map(choices.contains) ?? true }
    }

    /// The fields of a VM. Unknown values are left out, so that the fields stay as they are.
    func vm(_ guest: IPAMGuest, hasDisks: Bool) -> FieldValues {
        var fields: FieldValues = [.name: name(of: guest)]
        fields[.comments] =
            guest.comment?.filter { $0 != "\0" }.withoutBlanksAround
            .withPlainLineEnds
        fields[.status] = status(guest.runState)
        if guest.virtualCPUs > 0 { fields[.vcpus] = "\(guest.virtualCPUs)" }
        if guest.memoryBytes > 0 {
            fields[.memory] = "\(guest.memoryBytes / Self.octetsInMegabyte)"
        }
        // If a VM has disk objects, NetBox sets its size to their sum.
        if guest.diskBytes > 0, !hasDisks {
            fields[.disk] = "\(guest.diskBytes / Self.octetsInMegabyte)"
        }
        for (field, family) in [(NetBoxField.primary4, AddressFamily.ipv4), (.primary6, .ipv6)] {
            let address = guest.primary.first { $0.address.family == family }
            if let address { fields[field] = address.address.description }
        }
        return chosen(fields)
    }

    func name(of guest: IPAMGuest) -> String { names[guest.id] ?? guest.name }

    private func status(_ state: Guest.RunState) -> String? {
        switch state {
        case .running: "active"
        case .stopped: "offline"
        case .paused: version.knowsPaused ? "paused" : "active"
        case .unknown: nil
        }
    }

    func interface(
        _ interface: IPAMGuest.Interface, vlan: Int?
    ) -> FieldValues {
        var fields: FieldValues = [
            .name: interface.key, .isEnabled: interface.isEnabled ? "true" : "false",
        ]
        fields[.mac] = interface.mac?.description
        fields[.vlan] = vlan.map { "\($0)" } ?? ""
        return chosen(fields)
    }

    func address(
        _ address: IPAMGuest.Address, prefixLength: Int?, interface: Int?
    ) -> FieldValues {
        let length = prefixLength ?? address.prefixLength
        var fields: FieldValues = [.address: "\(address.scoped.address)/\(length)"]
        let name = address.name?.description.lowercased() ?? ""
        fields[.dnsName] = name.hasSuffix(".") ? String(name.dropLast()) : name
        if let interface { fields[.interface] = "\(interface)" }
        return chosen(fields)
    }
}
