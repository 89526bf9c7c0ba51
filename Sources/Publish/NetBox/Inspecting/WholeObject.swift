import ForeignInventory
import HTTPClient
import Planning

/// An object with all its fields, read to see whether a person has filled or changed one.
struct WholeObject: Sendable {
    /// Fields that NetBox fills, or that say where the object is. A field that pipam does not know
    /// counts as a person's if it has a value.
    private static let computed: Set<String> = [
        "id", "url", "display", "display_url", "created", "last_updated", "config_context",
        "family", "primary_ip", "interface_count", "count_ipaddresses", "virtual_machine",
        "assigned_object", "assigned_object_type", "assigned_object_id", "primary_mac_address",
        "mac_addresses", "is_primary", "custom_fields", "tags", "site",
    ]

    let row: NetBoxRow
    /// What a person added; `nil` if nothing.
    let addition: String?

    /// Parses an object of the API, and finds the fields that pipam and NetBox did not fill.
    init?(
        _ value: JSONValue, _ model: NetBoxModel, _ defaults: NetBoxDefaults,
        _ details: NetBoxDetails, _ claims: ClaimedAddresses
    ) {
        let parsed =
            switch model {
            case .machine: NetBoxRow.vm(value)
            case .interface: NetBoxRow.interface(value)
            case .address: NetBoxRow.address(value)
            default: NetBoxRow(value)
            }
        guard let row = parsed else { return nil }
        self.row = row
        let own = (value.members ?? [:]).filter { name, value in
            !Self.isPipams(name, value, of: row, model, claims)
                && !defaults.gives(value, to: name, of: model)
        }
        let custom = (value["custom_fields"]?.members ?? [:]).filter { name, value in
            let filled = [details.newFields[model]?[name], details.fieldDefaults[name]]
                .compactMap(\.self)
            // A 0 in place of a default is somebody's choice.
            return ![GuestMark.field, GuestMark.writtenField].contains(name)
                && (!value.isBlank || value.text == "0" && !filled.isEmpty)
                && !filled.contains(where: value.shows)
        }
        let ours = row.written[TagMerge.name]?.split(separator: " ").map(String.init) ?? []
        let tags = (value["tags"]?.elements ?? []).compactMap { $0["slug"]?.text }
        var names = Array(own.keys) + custom.keys
        if !Set(tags).isSubset(of: ours) { names.append(TagMerge.name) }
        if row.attachments > 0, model == .interface { names.append("mac_addresses") }
        addition = names.isEmpty ? nil : "somebody set \(names.sorted().joined(separator: ", "))"
    }

    /// The field is empty, or has what NetBox or pipam put there.
    private static func isPipams(
        _ name: String, _ value: JSONValue, of row: NetBoxRow, _ model: NetBoxModel,
        _ claims: ClaimedAddresses
    ) -> Bool {
        if computed.contains(name) || value.isBlank { return true }
        switch (model, name) {
        case (.machine, "start_on_boot"): return value.plain == "off"
        case (.interface, "mode"): return value.plain == "access"
        case (.address, "status"): return value.plain == "active"
        case (.address, NetBoxDescription.field):
            return NetBoxDescription.isUnchanged(
                value.plain, mark: row.mark, written: row.written, among: claims)
        case (.address, "address"): return !row.isRenumbered(claims)
        case (.address, "vrf"), (.macAddress, "mac_address"): return true
        default: break
        }
        guard let field = NetBoxField(rawValue: name), let present = row.fields[field] else {
            return false
        }
        // These say only what Proxmox said, whoever wrote them, or that nothing was chosen.
        if field.isFact && field != .device || field.isPrimary { return true }
        return row.written[name].map { $0 == NetBoxField.digest(present) } ?? (field == .name)
    }
}

extension JSONValue {
    /// Whether the value is null, "", 0, or an empty array or object.
    fileprivate var isBlank: Bool {
        self == .null || elements?.isEmpty ?? members?.isEmpty ?? ["", "0"].contains(text)
    }

    /// Whether this is how NetBox shows a custom field that was given a value.
    fileprivate func shows(_ given: JSONValue) -> Bool {
        let isDocument = (given.elements ?? [given]).contains { $0.members != nil }
        return isDocument || given.plain.isEmpty ? self == given : plain == given.plain
    }

    /// The value as a text, without the label of a choice or the details of another object.
    var plain: String {
        elements?.map(\.plain).joined(separator: ",") ?? self["value"]?.plain ?? self["id"]?.plain
            ?? text ?? flag.map(String.init) ?? ""
    }
}
