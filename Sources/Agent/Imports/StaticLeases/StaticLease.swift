/// A fixed address in the settings of a DHCP server or firewall, with its texts as written.
struct StaticLease {
    let line: Int
    /// The host's names, the main one first.
    var names: [String] = []
    /// Whether its name is only the label of its block.
    var isNamedByLabel = false
    /// The names in fields that the server uses only if it has no better one.
    var otherNames: [String] = []
    var addresses: [String] = []
    var macs: [String] = []
    var note = ""
    /// Why it is not imported, as a phrase to follow "since".
    var objection: String?
}

/// The static leases and pools of one file.
struct LeaseList {
    var leases: [StaticLease] = []
    var pools: [DHCPPool] = []
    /// The lines that include other files, which the agent never opens.
    var inclusions: [Int] = []
}
