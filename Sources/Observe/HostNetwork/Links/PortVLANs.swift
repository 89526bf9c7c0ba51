import CNetlink

/// The VLANs of a bridge's port, or of the bridge itself as seen from the host.
struct PortVLANs: Hashable {
    /// A range of VLAN IDs that are all tagged, or all untagged.
    struct Run: Hashable {
        let ids: ClosedRange<UInt16>
        /// Frames leave by the port without a tag.
        let isUntagged: Bool
    }

    /// The VLAN of frames that come in without a tag; `nil` if they are dropped.
    private(set) var native: UInt16?
    /// The port's VLAN ranges, in ascending order as the kernel lists them.
    private(set) var runs: [Run] = []
    /// Frames with a tag belong to the native VLAN too, and keep their own tag inside of it.
    private(set) var isTunnel = false

    init(native: UInt16?, runs: [Run], isTunnel: Bool = false) {
        self.native = native
        self.runs = runs
        self.isTunnel = isTunnel
    }

    /// Reads the body of an RTM_NEWLINK of AF_BRIDGE, with the index of the port; `nil` without
    /// VLANs.
    static func read(_ body: ArraySlice<UInt8>) -> (index: Int32, vlans: PortVLANs)? {
        guard let index = body.i32(at: 4), index > 0 else { return nil }
        let attributes = NetlinkAttributes(body, after: 16)
        guard let special = attributes.first(where: { $0.type == Int(IFLA_AF_SPEC) }) else {
            return nil
        }
        return (index, PortVLANs(special.value))
    }

    /// Reads the entries, where a range is two of them: its first VLAN and its last.
    private init(_ special: ArraySlice<UInt8>) {
        var first: UInt16?
        for (type, value) in NetlinkAttributes(special) where type == Int(IFLA_BRIDGE_VLAN_INFO) {
            guard let flags = value.u16().map(Int32.init), let id = value.u16(at: 2) else {
                continue
            }
            if flags & BRIDGE_VLAN_INFO_RANGE_BEGIN != 0 {
                first = id
                continue
            }
            if flags & BRIDGE_VLAN_INFO_PVID != 0 { native = id }
            let isUntagged = flags & BRIDGE_VLAN_INFO_UNTAGGED != 0
            let start = flags & BRIDGE_VLAN_INFO_RANGE_END != 0 ? first ?? id : id
            first = nil
            if start <= id { append(Run(ids: start...id, isUntagged: isUntagged)) }
        }
    }

    /// Joins consecutive runs, so that a port in all VLANs takes no more room than one in a few.
    private mutating func append(_ run: Run) {
        if let last = runs.last, last.isUntagged == run.isUntagged,
            last.ids.upperBound < run.ids.lowerBound,
            last.ids.upperBound + 1 == run.ids.lowerBound
        {
            runs[runs.count - 1] = Run(
                ids: last.ids.lowerBound...run.ids.upperBound, isUntagged: run.isUntagged)
        } else {
            runs.append(run)
        }
    }

    /// How frames of a VLAN leave by the port; `nil` if they do not.
    func run(of id: UInt16) -> Run? { runs.first { $0.ids.contains(id) } }

    /// The VLANs whose frames carry a tag.
    var tagged: [ClosedRange<UInt16>] { runs.filter { !$0.isUntagged }.map(\.ids) }
}
