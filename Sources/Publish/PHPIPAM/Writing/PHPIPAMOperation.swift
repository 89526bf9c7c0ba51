import Inventory
import JSON

/// One write to an address.
package struct PHPIPAMOperation: Sendable {
    enum Action: Sendable {
        /// In the subnet with this id.
        case create(IPAddress, subnet: Int)
        /// Only if nobody changed the row since it was read.
        case change(PHPIPAMRow)
        /// Only if the row still has the mark and address that were read, and nothing was added.
        case remove(PHPIPAMRow)
    }

    let action: Action
    /// What is written, by the API's names.
    var body: [String: JSONValue] = [:]
}
