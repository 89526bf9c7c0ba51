import CNetlink
import Inventory

extension PortVLANs {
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
        var native: UInt16?
        var runs: [Run] = []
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
            if start <= id { Self.append(Run(ids: start...id, isUntagged: isUntagged), to: &runs) }
        }
        self.init(native: native, runs: runs)
    }

    /// Joins consecutive runs, so that a port in all VLANs takes no more room than one in a few.
    private static func append(_ run: Run, to runs: inout [Run]) {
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
}
