import Inventory
import JSON
import Planning

/// What is read only if a plan depends on it: what NetBox requires of new objects, and who has the
/// addresses that guests should have.
struct NetBoxDetails: Sendable {
    /// A range that is marked as populated: NetBox creates no address in it.
    struct FullRange: Sendable {
        let vrf: Int?
        let addresses: ClosedRange<IPAddress>
    }

    private let defaults: NetBoxDefaults
    /// Custom fields that new objects get, by kind: required ones with NetBox's defaults, and those
    /// of the settings.
    private(set) var newFields: [NetBoxModel: [String: JSONValue]] = [:]
    /// The defaults of custom fields, by name. NetBox also fills them into existing objects.
    private(set) var fieldDefaults: [String: JSONValue] = [:]
    /// Required custom fields for which there is no value, by kind.
    private(set) var fieldsWithoutDefault: [NetBoxModel: [String]] = [:]
    private(set) var fullRanges: [FullRange] = []
    /// The objects that have others' addresses, as messages name them, by the address's id.
    var holders: [Int: String] = [:]

    init(_ defaults: NetBoxDefaults) {
        self.defaults = defaults
    }

    mutating func add(customField value: JSONValue) {
        guard let name = value["name"]?.text else { return }
        fieldDefaults[name] = value["default"]
        let ours = defaults.value(ofCustomField: name, type: value["type"]?["value"]?.text ?? "")
        guard ours != nil || value["required"]?.flag ?? false else { return }
        for model in (value["object_types"]?.elements ?? []).compactMap(\.text) {
            guard let model = NetBoxModel(rawValue: model) else { continue }
            if let known = ours ?? value["default"] {
                newFields[model, default: [:]][name] = known
            } else {
                fieldsWithoutDefault[model, default: []].append(name)
            }
        }
    }

    mutating func add(range value: JSONValue) {
        guard value["mark_populated"]?.flag ?? false,
            let first = value["start_address"]?.text.flatMap({ InterfaceAddress($0)?.address }),
            let last = value["end_address"]?.text.flatMap({ InterfaceAddress($0)?.address }),
            first <= last
        else { return }
        fullRanges.append(FullRange(vrf: value["vrf"]?["id"]?.integer, addresses: first...last))
    }

    /// The range marked as populated that contains the address, if any.
    func fullRange(around key: NetBoxAddressKey) -> ClosedRange<IPAddress>? {
        fullRanges.first { $0.vrf == key.vrf && $0.addresses.contains(key.address) }?.addresses
    }
}

extension NetBoxReader {
    /// The most conflicting addresses for which the assigned object is looked up.
    private static let maximumHolders = 200

    /// Reads the `NetBoxDetails` that a plan depends on.
    ///
    /// - Parameter makesObjects: the plan creates objects.
    /// - Parameter addresses: the ids of addresses that others have.
    func details(
        makesObjects: Bool, with defaults: NetBoxDefaults, of addresses: Set<Int>
    ) async throws(ProviderError) -> NetBoxDetails {
        var details = NetBoxDetails(defaults)
        if makesObjects {
            details = try await newFields(defaults)
            let ranges = try await client.list(
                .addressRange, fields: "id,start_address,end_address,vrf,mark_populated",
                where: [("mark_populated", "true")])
            for value in ranges { details.add(range: value) }
        }
        let asked = addresses.sorted().prefix(Self.maximumHolders)
        guard !asked.isEmpty else { return details }
        let rows = try await client.list(
            .address, fields: "id,assigned_object_type,assigned_object",
            where: asked.map { ("id", "\($0)") })
        for row in rows {
            if let id = row["id"]?.integer { details.holders[id] = row.assignedObject }
        }
        return details
    }

    /// What NetBox and the settings put into the custom fields of new objects.
    func newFields(_ defaults: NetBoxDefaults) async throws(ProviderError) -> NetBoxDetails {
        try await client.list(.customField, fields: "id,name,type,object_types,required,default")
            .reduce(into: NetBoxDetails(defaults)) { $0.add(customField: $1) }
    }
}

extension JSONValue {
    /// What an address of the API is assigned to, such as "switch1 eth0"; `nil` for nothing.
    var assignedObject: String? {
        guard let object = self["assigned_object"],
            let name = object["name"]?.text ?? object["display"]?.text
        else { return nil }
        let holder = object["device"] ?? object["virtual_machine"]
        return [holder?["name"]?.text ?? holder?["display"]?.text, name].compactMap(\.self)
            .joined(separator: " ")
    }
}
