import ForeignInventory
import Inventory
import JSON
import Planning

/// An object at NetBox, as far as pipam uses it.
struct NetBoxRow: Sendable {
    /// NetBox's id of the object.
    let id: Int
    /// The owner's mark; `nil` if there is none.
    private(set) var mark: GuestMark?
    /// The server still has another mark than `mark`, or none.
    private(set) var needsMark = false
    /// The mark that it had when pipam released it.
    var releasedMark: GuestMark?
    /// What pipam wrote there last, by field.
    let written: [String: String]
    /// When it was last written to, as the API has it.
    let lastUpdated: String?
    /// The values of its fields.
    var fields: FieldValues = [:]
    /// Tags by slug.
    var tags: Set<String> = []
    /// The id of an interface's VM, or of an address's interface.
    var parent: Int?
    /// How many disks, or further MAC objects, NetBox would delete with the object.
    var attachments = 0
    /// The ids of a VM's primary addresses.
    var primaryIDs: [NetBoxField: Int] = [:]
    /// The object that holds an interface's MAC address.
    var macObject: Int?
    /// All MAC objects of an interface, by their address.
    var macObjects: [String: Int] = [:]
    /// An interface's mode: "access", "tagged", "tagged-all", "q-in-q" or empty.
    var mode = ""
    /// The number of an interface's untagged VLAN; `nil` without one.
    var vlanNumber: Int?
    /// An address's routing table; `nil` for the global one.
    var vrf: Int?
    /// An address's role, such as "vip": with some of them it may exist twice.
    var role = ""

    /// Parses an object of the API; `nil` if it has no id.
    init?(_ value: JSONValue) {
        guard let id = value["id"]?.integer else { return nil }
        self.id = id
        let custom = value["custom_fields"]
        mark = custom?[GuestMark.field]?.text.flatMap { $0.isEmpty ? nil : GuestMark(text: $0) }
        var written = (custom?[GuestMark.writtenField]?.members ?? [:]).compactMapValues(\.text)
        let released = written.removeValue(forKey: Self.releasedName)
        releasedMark = mark == nil ? released.map(GuestMark.init(text:)) : nil
        self.written = written
        lastUpdated = value["last_updated"]?.text
    }

    /// How an object came to have our mark.
    enum Origin: String, Sendable {
        case created, adopted
    }

    /// How the object got our mark; `nil` for a mark of version 0.2.0, which does not say.
    var origin: Origin? {
        mark?.isClaim == true ? .created : written[Self.originName].flatMap(Origin.init)
    }

    /// Gives the row this ownership mark locally, and sets `needsMark` so that the plan writes it.
    mutating func assume(_ mark: GuestMark) {
        guard mark != self.mark else { return }
        self.mark = mark
        needsMark = true
    }

    /// The name under which `pipam_written` has the origin.
    static let originName = "origin"
    /// The name under which `pipam_written` has the mark of a released object.
    static let releasedName = "released"

    /// For an interface, the Proxmox NIC that it stands for, such as `net0`.
    var key: String? { written[Self.keyName] }
    /// The name under which `pipam_written` has the interface's key.
    static let keyName = "key"
}

extension [NetBoxRow] {
    /// The first row of each id, sorted by id.
    var distinct: Self {
        Dictionary(map { ($0.id, $0) }) { first, _ in first }.values.sorted { $0.id < $1.id }
    }
}

extension NetBoxRow {
    static let vmFields =
        "id,name,status,cluster,device,vcpus,memory,disk,tags,comments,primary_ip4,primary_ip6,"
        + "virtual_disk_count,custom_fields,last_updated"

    static func vm(_ value: JSONValue) -> NetBoxRow? {
        guard var row = NetBoxRow(value) else { return nil }
        row.fields = [
            .name: value["name"]?.text ?? "",
            .status: value["status"]?["value"]?.text ?? "",
            .cluster: value["cluster"]?["id"]?.text ?? "",
            .device: value["device"]?["id"]?.text ?? "",
            .vcpus: plainNumber(value["vcpus"]),
            .memory: value["memory"]?.text ?? "",
            .disk: value["disk"]?.text ?? "",
            .comments: value["comments"]?.text ?? "",
            .primary4: hostPart(value["primary_ip4"]?["address"]),
            .primary6: hostPart(value["primary_ip6"]?["address"]),
        ]
        row.tags = Set((value["tags"]?.elements ?? []).compactMap { $0["slug"]?.text })
        for field in [NetBoxField.primary4, .primary6] {
            row.primaryIDs[field] = value[field.rawValue]?["id"]?.integer
        }
        row.attachments = value["virtual_disk_count"]?.integer ?? 0
        return row
    }

    static let interfaceFields =
        "id,virtual_machine,name,enabled,mode,mac_address,primary_mac_address,mac_addresses,"
        + "untagged_vlan,custom_fields,last_updated"

    static func interface(_ value: JSONValue) -> NetBoxRow? {
        guard var row = NetBoxRow(value) else { return nil }
        row.parent = value["virtual_machine"]?["id"]?.integer
        row.fields = [
            .name: value["name"]?.text ?? "",
            .isEnabled: value["enabled"]?.flag ?? true ? "true" : "false",
            .mac: mac(value["mac_address"]),
            .vlan: value["untagged_vlan"]?["id"]?.text ?? "",
        ]
        row.mode = value["mode"]?["value"]?.text ?? ""
        row.vlanNumber = value["untagged_vlan"]?["vid"]?.integer
        row.macObject = value["primary_mac_address"]?["id"]?.integer
        for object in value["mac_addresses"]?.elements ?? [] {
            guard let id = object["id"]?.integer else { continue }
            row.macObjects[mac(object["mac_address"])] = id
            if id != row.macObject { row.attachments += 1 }
        }
        return row
    }

    static let addressFields =
        "id,address,vrf,role,dns_name,assigned_object_type,assigned_object_id,custom_fields,"
        + "last_updated"

    static func address(_ value: JSONValue) -> NetBoxRow? {
        guard var row = NetBoxRow(value) else { return nil }
        row.vrf = value["vrf"]?["id"]?.integer
        row.role = value["role"]?["value"]?.text ?? ""
        let isOnVM =
            value["assigned_object_type"]?.text == NetBoxModel.interface.rawValue
        let object = value["assigned_object_id"]?.integer
        row.parent = isOnVM ? object : nil
        // Any other holder is noted, so that the address does not seem free.
        let holder = object.map { isOnVM ? "\($0)" : "another object" } ?? ""
        let address = value["address"]?.text ?? ""
        // Rows that an import wrote past the API may have capitals.
        let name = (value["dns_name"]?.text ?? "").lowercased()
        row.fields = [
            .address: InterfaceAddress(address)?.description ?? address,
            .dnsName: name.hasSuffix(".") ? String(name.dropLast()) : name,
            .interface: holder,
            .vrf: row.vrf.map { "\($0)" } ?? "",
        ]
        return row
    }

    /// Whether somebody has changed a field since pipam wrote it, or filled one that it did not.
    func isEdited(_ field: NetBoxField) -> Bool {
        !field.isUntouched(fields[field] ?? "", since: written[field.rawValue])
    }

    /// The address without its mask.
    var host: IPAddress? { InterfaceAddress(fields[.address] ?? "")?.address }

    /// Somebody gave it another address than the one that pipam wrote, or moved a claim's into the
    /// global table or out of it.
    func isRenumbered(_ claims: ClaimedAddresses) -> Bool {
        if let claim = claims[mark?.claim], let address = claim.address {
            return address != host || (vrf == nil) != (claim.pool.routingDomain == .global)
        }
        let former = written[NetBoxField.address.rawValue].flatMap { InterfaceAddress($0) }
        return former.map { $0.address != host } ?? false
    }

    /// Normalises a number for comparison: "2" for 2, 2.0 and "2.00".
    private static func plainNumber(_ value: JSONValue?) -> String {
        guard let text = value?.text else { return "" }
        guard let number = Double(text) else { return text }
        return Int(exactly: number).map(String.init) ?? String(number)
    }

    private static func hostPart(_ value: JSONValue?) -> String {
        let text = value?.text ?? ""
        return InterfaceAddress(text)?.address.description ?? String(text.prefix { $0 != "/" })
    }

    private static func mac(_ value: JSONValue?) -> String {
        guard let text = value?.text else { return "" }
        return MACAddress(text)?.description ?? text
    }
}
