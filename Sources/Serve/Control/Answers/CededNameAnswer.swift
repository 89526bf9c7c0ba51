package import Inventory

/// A guest's name that the operator has given to something else, such as a reverse proxy.
/// - Name: CededName
package struct CededNameAnswer: Codable, Hashable, Sendable {
    /// The name, with the dot at the end.
    package let name: String
    /// The name or the addresses that it leads to.
    package let leadsTo: [String]
    /// A free name that the guest could get instead.
    package let proposal: String

    package init(name: String, leadsTo: [String], proposal: String) {
        self.name = name
        self.leadsTo = leadsTo
        self.proposal = proposal
    }

    /// Where the name leads.
    package var sentence: String { "\(name) leads to \(leadsTo.joined(separator: " and "))" }

    /// How the guest gets a name again.
    package func offer(to vmid: VMID) -> String {
        "to give the machine a second name, run pipamctl guest set \(vmid) --name \(proposal)"
    }
}
