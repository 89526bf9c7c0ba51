import ForeignInventory
import JSON
import Planning

/// An object with all its fields, read to see whether a person has filled or changed one.
///
/// The fields that pipam writes are compared with its record of them, as they are before a change.
/// Any other field is a person's if it has a value that neither NetBox nor the settings gave.
struct WholeObject: Sendable {
    /// Fields that NetBox derives from others, or that are compared on their own.
    private static let derived: Set<String> = [
        "id", "url", "display", "display_url", "created", "last_updated", "config_context",
        "family", "primary_ip", "interface_count", "count_ipaddresses", "virtual_machine",
        "assigned_object", "assigned_object_type", "assigned_object_id", "primary_mac_address",
        "mac_address", "mac_addresses", "is_primary", "custom_fields", "tags",
    ]

    /// The status with which a person asks for a VM's deletion, as protection rules require.
    private static let givenUp = "decommissioning"

    /// The field that NetBox fills from a VM's cluster or device.
    static let site = "site"

    let row: NetBoxRow
    /// The names of the fields that are not known to have pipam's or NetBox's values.
    private(set) var edits: Set<String> = []
    /// The values of those of `edits` that the mark says nothing about, and that the object may
    /// have had from the start.
    private(set) var doubts: [String: String] = [:]

    /// What a person added; `nil` if nothing.
    var addition: String? {
        edits.isEmpty ? nil : "somebody set \(edits.sorted().joined(separator: ", "))"
    }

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
        compareWrittenFields(claims)
        for (name, value) in value.members ?? [:]
        where !Self.derived.contains(name) && NetBoxField(rawValue: name).map(has) != true
            && !isInitial(name, value, model, claims) && !defaults.gives(value, to: name, of: model)
        {
            edits.insert(name)
            if name == Self.site { doubts[name] = value.plain }
        }
        compareCustomFields(value["custom_fields"]?.members ?? [:], model, details)
        let ours = row.written[TagMerge.name]?.split(separator: " ").map(String.init) ?? []
        let tags = (value["tags"]?.elements ?? []).compactMap { $0["slug"]?.text }
        if Set(tags) != Set(ours) { edits.insert(TagMerge.name) }
        if row.mark?.isClaim != true {
            edits.formUnion(NetBoxClaimPlace.emptiedFields(of: row, value))
        }
        if row.attachments > 0, model == .interface { edits.insert("mac_addresses") }
    }

    /// Ends the doubt about a field if it has a value that is known not to be a person's.
    mutating func accept(_ value: String, as name: String) {
        guard doubts[name] == value else { return }
        doubts[name] = nil
        edits.remove(name)
    }

    /// Notes an edit that only the change log shows.
    mutating func recordEdit(editOf name: String) { edits.insert(name) }

    private func has(_ field: NetBoxField) -> Bool { row.fields[field] != nil }

    private mutating func compareWrittenFields(_ claims: ClaimedAddresses) {
        // The cluster's state, not the mark, records where a claim's address is.
        let isClaim = row.mark?.isClaim == true
        if isClaim, row.isRenumbered(claims) { edits.insert(NetBoxField.address.rawValue) }
        // Before NetBox 4.7, the mark names the MAC address before its object can be made.
        let lacksMAC = row.macObjects.isEmpty && row.fields[.mac] == ""
        for (field, now) in row.fields where row.isEdited(field) {
            if field == .mac, lacksMAC { continue }
            if isClaim, field == .address || field == .vrf { continue }
            if field == .status, now == Self.givenUp { continue }
            edits.insert(field.rawValue)
            // No object is made without these, but earlier releases did not always record them.
            if row.written[field.rawValue] == nil, [.name, .address, .vrf].contains(field) {
                doubts[field.rawValue] = now
            }
        }
        if let key = row.key { accept(key, as: NetBoxField.name.rawValue) }
    }

    private mutating func compareCustomFields(
        _ fields: [String: JSONValue], _ model: NetBoxModel, _ details: NetBoxDetails
    ) {
        for (name, value) in fields
        where ![GuestMark.field, GuestMark.writtenField].contains(name) && !value.isEmpty {
            let filled = [details.newFields[model]?[name], details.fieldDefaults[name]]
            if !filled.compactMap(\.self).contains(where: value.shows) { edits.insert(name) }
        }
    }

    /// Whether a field that pipam does not keep up to date is as it was when the object was made.
    private func isInitial(
        _ name: String, _ value: JSONValue, _ model: NetBoxModel, _ claims: ClaimedAddresses
    ) -> Bool {
        // Counters of related objects begin at 0, and the switches of plugins off.
        if value.isEmpty || value == .integer(0) || value == .bool(false) { return true }
        return switch (model, name) {
        case (.machine, "start_on_boot"): value.plain == "off"
        case (.interface, "mode"):
            value.plain == "access" && row.written[NetBoxField.vlan.rawValue] != nil
        case (.address, "status"): value.plain == "active"
        case (.address, NetBoxDescription.field):
            NetBoxDescription.isUnchanged(
                value.plain, mark: row.mark, written: row.written, among: claims)
        default: false
        }
    }
}

extension JSONValue {
    /// Whether the value is null, "", or an empty array or object.
    fileprivate var isEmpty: Bool {
        self == .null || elements?.isEmpty ?? members?.isEmpty ?? (text == "")
    }

    /// Whether this is how NetBox shows a custom field that was given a value.
    fileprivate func shows(_ given: JSONValue) -> Bool {
        let isDocument = (given.elements ?? [given]).contains { $0.members != nil }
        return isDocument || given.plain.isEmpty
            ? self == given : plain.withPlainLineEnds == given.plain.withPlainLineEnds
    }

    /// The value as a text, without the label of a choice or the details of another object.
    var plain: String {
        elements?.map(\.plain).joined(separator: ",") ?? self["value"]?.plain ?? self["id"]?.plain
            ?? text ?? flag.map(String.init) ?? ""
    }
}
