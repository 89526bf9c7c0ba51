package import Inventory

/// The names that pipam's PTR records give, or gave, to the addresses of one guest, claim or entry.
/// An IPAM server may have filled one into a row by itself. All are in lower case, without the
/// last dot.
package struct PointerNames: Hashable, Sendable {
    /// The names in each address's PTR record.
    package var current: [IPAddress: Set<String>] = [:]
    /// Names that the addresses may have had before, as far as the state remembers them.
    package var former: Set<String> = []

    /// Starts without names.
    package init() {}

    /// Whether an address has the name now.
    package func gives(_ name: String, to address: IPAddress) -> Bool {
        current[address]?.contains(name) ?? false
    }

    /// Whether an address has the name now, or may have had it.
    package func mayGive(_ name: String, to address: IPAddress) -> Bool {
        gives(name, to: address) || former.contains(name)
    }
}
