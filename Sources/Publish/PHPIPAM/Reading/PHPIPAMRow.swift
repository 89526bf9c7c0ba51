import ForeignInventory
import Inventory
import JSON
import Planning

/// An address at phpIPAM, as far as pipam uses it.
package struct PHPIPAMRow: Hashable, Sendable {
    /// phpIPAM's id of the address.
    let id: Int
    /// The id of its subnet.
    let subnet: Int
    let address: IPAddress
    /// The owner's mark; `nil` if there is none.
    let mark: AddressMark?
    /// The mark stands in `owner`, though there is a custom field now.
    let isMarkInOwner: Bool
    /// The values of its fields.
    let fields: [PHPIPAMField: String]
    /// Whether the address is a gateway or belongs to a device, and so is not meant for a guest.
    let isForOther: Bool
    /// The names of fields that pipam never writes and that a person has filled, sorted.
    let othersFields: [String]
    let description: String

    /// Fields that pipam or phpIPAM itself fill.
    private static let filled = Set(
        [
            "id", "subnetId", "ip", "ip_addr", "state", "editDate", "lastSeen", "PTR", "links",
            "custom_fields",
        ]
            + PHPIPAMField.allCases.map(\.rawValue))

    /// Columns of free text. In the others, a 0 means that nothing is chosen.
    private static let texts: Set<String> = [PHPIPAMDescription.field, "note", "port"]
    /// The tags that phpIPAM gives a new address, and sets after a ping (`update_address_tag`).
    private static let automaticTags = [PHPIPAMComparison.offline, PHPIPAMComparison.used]

    /// Parses an address of the API; `nil` if `value` is not one.
    init?(_ value: JSONValue, _ networks: PHPIPAMNetworks) {
        guard let id = value["id"]?.integer, let subnet = value["subnetId"]?.integer,
            let address = value["ip"]?.text.flatMap({ IPAddress($0) })
        else { return nil }
        self.id = id
        self.subnet = subnet
        self.address = address
        let owner = value["owner"]?.text ?? ""
        let markField = networks.markField
        // An app may have custom fields in an object of their own.
        let custom = markField.flatMap { value[$0]?.text ?? value["custom_fields"]?[$0]?.text }
        let inOwner = AddressMark(owner)
        mark = custom.flatMap { $0.isEmpty ? nil : $0 }.map { AddressMark($0) } ?? inOwner
        isMarkInOwner = markField != nil && inOwner != nil
        fields = [
            // People type capitals, which mean the same name.
            .hostname: (value["hostname"]?.text ?? "").lowercased(),
            .mac: value["mac"]?.text.map { MACAddress($0)?.description ?? $0 } ?? "",
            .owner: inOwner == nil ? owner : "",
            .tag: value["tag"]?.text ?? "",
        ]
        isForOther = value["is_gateway"]?.flag ?? false || (value["deviceId"]?.integer ?? 0) > 0
        let all = (value.members ?? [:]).merging(value["custom_fields"]?.members ?? [:]) { $1 }
        description = value[PHPIPAMDescription.field]?.text ?? ""
        let wasClaimed = description.hasPrefix(PHPIPAMDescription.start)
        othersFields = all.filter { name, value in
            let text = value.text ?? ""
            let unset = networks.defaults[name] ?? .value(Self.texts.contains(name) ? "" : "0")
            return !Self.filled.contains(name) && name != markField && !text.isEmpty
                && !unset.explains(text)
                && !(wasClaimed && name == PHPIPAMDescription.field)
        }.keys.sorted()
    }

    /// Its description begins like the one that pipam gives the address of a claim.
    var wasClaimed: Bool { description.hasPrefix(PHPIPAMDescription.start) }

    /// The digests of what pipam wrote last. A host name that phpIPAM's "Resolve DNS names" has
    /// taken from pipam's PTR record counts as written by pipam.
    ///
    /// - Parameter names: those of the guest that has the row.
    func written(_ claims: ClaimedAddresses, _ names: PointerNames?) -> [String: String] {
        guard let mark else { return [:] }
        let name = fields[.hostname] ?? ""
        let known = [claims[mark.guest.claim]?.names, names].compactMap(\.self)
        guard mark.isCreated,
            known.contains(where: { $0.mayGive(name, to: address) })
        else { return mark.written }
        return mark.written.merging([PHPIPAMField.hostname.rawValue: PHPIPAMField.digest(name)]) {
            $1
        }
    }

    /// How the row differs from what pipam wrote; `nil` if it does not.
    ///
    /// - Parameter names: those of the guest that has the row.
    func addition(_ claims: ClaimedAddresses, _ names: PointerNames? = nil) -> String? {
        let written = written(claims, names)
        let changed = PHPIPAMField.allCases.filter { !isAsWritten($0, written) }
        var set = changed.filter { fields[$0] != "" }.map(\.rawValue) + othersFields
        var emptied = changed.filter { fields[$0] == "" }.map(\.rawValue)
        if description.isEmpty {
            let hadOne = mark?.guest.isClaim == true || written[PHPIPAMDescription.field] != nil
            if hadOne { emptied.append(PHPIPAMDescription.field) }
        } else if wasClaimed,
            !PHPIPAMDescription.isUnchanged(
                description, mark: mark?.guest, written: written, among: claims)
        {
            set.append(PHPIPAMDescription.field)
        }
        if isRenumbered(claims) { set.append("address") }
        let edits = [("set", set), ("emptied", emptied)].filter { !$0.1.isEmpty }
            .map { "\($0.0) \($0.1.joined(separator: ", "))" }
        return edits.isEmpty ? nil : "somebody \(edits.joined(separator: " and "))"
    }

    /// Whether a field has what pipam wrote there last, or what phpIPAM put there by itself.
    private func isAsWritten(_ field: PHPIPAMField, _ written: [String: String]) -> Bool {
        let text = fields[field] ?? ""
        if field == .tag, Self.automaticTags.contains(text) { return true }
        return written[field.rawValue].map { $0 == PHPIPAMField.digest(text) } ?? text.isEmpty
    }

    /// Its mark was made for another address.
    func isRenumbered(_ claims: ClaimedAddresses) -> Bool {
        guard let mark else { return false }
        return !mark.isFor(address) || (claims[mark.guest.claim]?.address ?? address) != address
    }

    /// The mark is this cluster's, and was made for this address.
    func isOurs(_ settings: PHPIPAMSettings, _ claims: ClaimedAddresses) -> Bool {
        guestMark(settings) != nil && !isRenumbered(claims)
    }

    /// Whether it has no mark, nor a person's text in `owner` if marks stand there.
    func hasRoomForMark(_ networks: PHPIPAMNetworks) -> Bool {
        mark == nil && (networks.markField != nil || fields[.owner] == "")
    }

    /// What has to be written to give the row a mark.
    func marking(_ mark: AddressMark, _ networks: PHPIPAMNetworks) -> [String: JSONValue] {
        unmarking(networks).merging([
            networks.markField ?? PHPIPAMField.owner.rawValue: .string(mark.text)
        ]) { $1 }
    }

    /// What has to be written to take the mark away.
    func unmarking(_ networks: PHPIPAMNetworks) -> [String: JSONValue] {
        var body = [networks.markField ?? PHPIPAMField.owner.rawValue: JSONValue.string("")]
        if isMarkInOwner { body[PHPIPAMField.owner.rawValue] = .string("") }
        return body
    }

    /// The row's mark, with a former cluster id replaced by the current one; `nil` if it is not
    /// ours.
    func guestMark(_ settings: PHPIPAMSettings) -> GuestMark? {
        let mark = mark?.guest.moved(from: settings.former, to: settings.cluster)
        return mark?.belongs(to: settings.cluster) ?? false ? mark : nil
    }
}
