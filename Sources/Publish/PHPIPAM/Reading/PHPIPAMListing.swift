import Inventory
import Planning

/// The addresses that were read from phpIPAM, and where there may be more.
struct PHPIPAMListing: Sendable {
    /// A subnet or folder outside `sections` whose addresses phpIPAM could not list.
    struct Gap: Sendable {
        let id: Int
        /// `nil` for a folder.
        let subnet: PHPIPAMSubnet?
        let error: ProviderError

        var object: IPAMObjectName {
            subnet.map { IPAMObjectName(kind: "subnet", name: "\($0.network)") }
                ?? IPAMObjectName(kind: "folder", name: "\(id)")
        }
    }

    var rows: [PHPIPAMRow] = []
    var gaps: [Gap] = []

    /// Whether the address lies in a subnet that was not listed.
    func mayLack(_ address: IPAddress) -> Bool {
        gaps.contains { $0.subnet?.network.contains(address) ?? false }
    }
}
