import ForeignInventory
import HTTPClient
import Inventory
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
        isForOther = value["is_gateway"]?.flag ?? false || value["deviceId"]?.integer ?? 0 > 0
        let all = (value.members ?? [:]).merging(value["custom_fields"]?.members ?? [:]) { $1 }
        description = value[PHPIPAMDescription.field]?.text ?? ""
        let wasClaimed = description.hasPrefix(PHPIPAMDescription.start)
        othersFields = all.filter { name, value in
            let text = value.text ?? ""
            return !Self.filled.contains(name) && name != markField && !text.isEmpty
                && !(networks.defaults[name] ?? .value("0")).explains(text)
                && !(wasClaimed && name == PHPIPAMDescription.field)
        }.keys.sorted()
    }

    /// Its description begins like the one that pipam gives the address of a claim.
    var wasClaimed: Bool { description.hasPrefix(PHPIPAMDescription.start) }

    /// What people added to the row; `nil` if nothing.
    func addition(_ claims: ClaimedAddresses) -> String? {
        // phpIPAM gives every address a tag, and changes it after a ping.
        let changed = [PHPIPAMField.hostname, .mac, .owner].filter { field in
            guard let text = fields[field], !text.isEmpty else { return false }
            return mark?.written[field.rawValue] != PHPIPAMField.digest(text)
        }
        var names = changed.map(\.rawValue) + othersFields
        if wasClaimed,
            !PHPIPAMDescription.isUnchanged(
                description, mark: mark?.guest, written: mark?.written ?? [:], among: claims)
        {
            names.append(PHPIPAMDescription.field)
        }
        if isRenumbered(claims) { names.append("address") }
        return names.isEmpty ? nil : "somebody set \(names.joined(separator: ", "))"
    }

    /// Its mark was made for another address.
    func isRenumbered(_ claims: ClaimedAddresses) -> Bool {
        guard let mark else { return false }
        return !mark.isFor(address) || claims[mark.guest.claim]?.address ?? address != address
    }

    /// The mark is this cluster's, and was made for this address.
    func isOurs(_ settings: PHPIPAMSettings, _ claims: ClaimedAddresses) -> Bool {
        guestMark(settings) != nil && !isRenumbered(claims)
    }

    /// What has to be written to take the mark away.
    func unmarking(_ networks: PHPIPAMNetworks) -> [String: JSONValue] {
        var body = [networks.markField ?? PHPIPAMField.owner.rawValue: JSONValue.string("")]
        if isMarkInOwner { body[PHPIPAMField.owner.rawValue] = .string("") }
        return body
    }

    /// The row's mark, with an interim cluster id replaced by the current one; `nil` if it is not
    /// ours.
    func guestMark(_ settings: PHPIPAMSettings) -> GuestMark? {
        let mark = mark?.guest.moved(from: settings.interim, to: settings.cluster)
        return mark?.belongs(to: settings.cluster) ?? false ? mark : nil
    }
}
