import ForeignInventory
import HTTPClient
import Inventory
import JSON

/// A placeholder for an object that the plan creates, so that later operations can refer to it.
enum NetBoxPlace: Hashable, Sendable {
    case clusterType
    /// The cluster of a site, as marks name it.
    case cluster(SiteID)
    case vm(GuestMark)
    case interface(GuestMark, String)
    case macAddress(GuestMark, String)
    case address(NetBoxAddressKey)
}

/// An address in one of NetBox's routing tables.
struct NetBoxAddressKey: Hashable, Sendable {
    /// The id of the VRF; `nil` for the global table.
    let vrf: Int?
    let address: IPAddress
}

/// An object that exists, or that this plan creates before it is needed.
enum NetBoxReference: Hashable, Sendable {
    case known(Int)
    case made(NetBoxPlace)
}

/// A write to one NetBox object, sent as part of a bulk request.
package struct NetBoxOperation: Sendable {
    /// The order of operations: an object's dependencies are created first, removals come last.
    enum Stage: Sendable, CaseIterable {
        case clusterType, cluster, tag
        /// Frees names and primary addresses that other VMs get.
        case release
        case vm, interface, macAddress, primaryMAC, address
        /// Changes of VMs, since they name their primary addresses.
        case vmChange
        /// Removals and releases.
        case removeAddress, removeInterface, removeVM, removeCluster
    }

    enum Action: Hashable, Sendable {
        case create(NetBoxPlace?)
        case change(NetBoxReference)
        case remove(Int)
    }

    let stage: Stage
    let model: NetBoxModel
    let action: Action
    /// When the object was last written to, as it was read.
    var lastUpdated: String?
    var body: [String: JSONValue] = [:]
    /// Members of the body that are ids of other objects.
    var references: [String: NetBoxReference] = [:]
    /// References whose resolved ids are also recorded in `pipam_written`, keyed by field.
    var remembered: [NetBoxField: NetBoxReference] = [:]
    /// The previous `pipam_written` values of primary IP fields, restored if the new address cannot
    /// be created.
    var former: [NetBoxField: String] = [:]

    /// What is written to the object if it cannot be removed.
    var otherwise: [String: JSONValue]?
    /// Whether this removal is skipped if somebody has added data to the object since the plan.
    var isInspected = false
    /// What a person can do if NetBox refuses a new address as a duplicate; `nil` if the plan saw
    /// no other. Whether NetBox allows duplicates shows only in its answer.
    var duplicateRemedy: String?

    init(_ stage: Stage, _ model: NetBoxModel, _ action: Action, lastUpdated: String? = nil) {
        self.stage = stage
        self.model = model
        self.action = action
        self.lastUpdated = lastUpdated
    }

    /// Adds fields that only new objects get; leaves other operations as they are.
    ///
    /// - Parameter fields: required custom fields. NetBox fills in their defaults only if a request
    ///   names no custom field at all.
    func completed(
        with fields: [String: JSONValue], _ defaults: NetBoxDefaults
    ) -> NetBoxOperation {
        guard case .create = action, case .object(let own)? = body["custom_fields"] else {
            return self
        }
        var operation = self
        operation.body.merge(defaults.body(for: model)) { own, _ in own }
        operation.body["custom_fields"] = .object(fields.merging(own) { _, own in own })
        return operation
    }

    /// The permission that it needs, such as "virtualization.add_virtualmachine".
    var permission: String { model.permission(to: verb) }

    /// The action in the permission's name: "add", "change" or "delete".
    var verb: String {
        switch action {
        case .create: "add"
        case .change: "change"
        case .remove: "delete"
        }
    }

    /// The method of its request. Only operations with the same one can share a request.
    var method: HTTPRequest.Method {
        switch action {
        case .create: .post
        case .change: .patch
        case .remove: .delete
        }
    }
}
