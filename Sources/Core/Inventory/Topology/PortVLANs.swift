/// The VLANs of a bridge's port, or of the bridge itself as seen from the host.
package struct PortVLANs: Hashable, Sendable {
    /// A range of VLAN IDs that are all tagged, or all untagged.
    package struct Run: Hashable, Sendable {
        package let ids: ClosedRange<UInt16>
        /// Frames leave by the port without a tag.
        package let isUntagged: Bool

        package init(ids: ClosedRange<UInt16>, isUntagged: Bool) {
            self.ids = ids
            self.isUntagged = isUntagged
        }
    }

    /// The VLAN of frames that come in without a tag; `nil` if they are dropped.
    package let native: UInt16?
    /// The port's VLAN ranges, in ascending order as the kernel lists them.
    package let runs: [Run]
    /// Frames with a tag belong to the native VLAN too, and keep their own tag inside of it.
    package let isTunnel: Bool

    package init(native: UInt16?, runs: [Run], isTunnel: Bool = false) {
        self.native = native
        self.runs = runs
        self.isTunnel = isTunnel
    }

    /// How frames of a VLAN leave by the port; `nil` if they do not.
    package func run(of id: UInt16) -> Run? { runs.first { $0.ids.contains(id) } }

    /// The VLANs whose frames carry a tag.
    package var tagged: [ClosedRange<UInt16>] { runs.filter { !$0.isUntagged }.map(\.ids) }
}
