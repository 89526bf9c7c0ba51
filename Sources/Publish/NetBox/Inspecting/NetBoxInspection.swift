import ForeignInventory
import Inventory

/// A VM, interface, address or MAC object at NetBox.
struct NetBoxObject: Hashable, Sendable {
    let model: NetBoxModel
    let id: Int

    init(_ model: NetBoxModel, _ id: Int) {
        self.model = model
        self.id = id
    }
}

/// The findings that decide whether objects at NetBox are safe to delete.
struct NetBoxInspection: Sendable {
    /// What people added to an object, or that this cannot be checked.
    var additions: [NetBoxObject: String] = [:]
    /// Objects without an origin that the change log shows were created with our mark.
    var created: Set<NetBoxObject> = []
    /// The objects that were found and read.
    var found: Set<NetBoxObject> = []
    /// The VRFs in which pipam created addresses whose marks do not say so, keyed by the address's
    /// id. The global table is "".
    var firstTables: [Int: String] = [:]
    /// Kinds of objects that the token's user may not view.
    var hidden: Set<NetBoxModel> = []

    /// Why an object does not count as created by pipam; `nil` if it does.
    func adoption(of row: NetBoxRow, _ model: NetBoxModel) -> String? {
        switch row.origin {
        case .created: nil
        case .adopted: "it was adopted"
        case nil: created.contains(NetBoxObject(model, row.id)) ? nil : "it may have been adopted"
        }
    }

    /// Whether an address is known to be one that pipam created and nobody edited.
    func isUntouched(address row: NetBoxRow) -> Bool {
        let object = NetBoxObject(.address, row.id)
        return found.contains(object) && additions[object] == nil
            && adoption(of: row, .address) == nil
    }

    /// Why deleting a VM would also delete an interface or address that people made or edited;
    /// `nil` if it would not.
    ///
    /// - Parameter addresses: those on the VM's interfaces.
    func addition(
        below interfaces: [NetBoxRow], _ addresses: [NetBoxRow], of cluster: ClusterID
    ) -> String? {
        let rows =
            interfaces.map { (NetBoxModel.interface, $0) } + addresses.map { (.address, $0) }
        return rows.lazy.compactMap { model, row -> String? in
            let name = "\(model.word) \(row.fields[.name] ?? row.fields[.address] ?? "")"
            guard row.mark?.belongs(to: cluster) == true else { return "somebody added \(name)" }
            let reason = adoption(of: row, model) ?? additions[NetBoxObject(model, row.id)]
            return reason.map { "\(name): \($0)" }
        }.first
    }
}
