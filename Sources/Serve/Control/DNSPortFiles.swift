/// The files in the data directory that record whether port 53 belongs to the agent or to another
/// program. The agent writes them, and `pipamctl setup` reads them.
package enum DNSPortFiles {
    /// The file of the addresses at which the agent has served port 53, or found it in use.
    package static let tried = "port-53-tried"
    /// Lists where another program had the port at the first attempt. The operator removes it to
    /// let the agent have the port.
    package static let inUse = "port-53-in-use"
}
