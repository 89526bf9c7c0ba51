import Inventory
import Testing

@testable import AgentStatus

/// The routing tables of /proc.
@Suite struct KernelRoutesTests {
    @Test func theKernelsRoutersAreRead() {
        let ipv4 = """
            Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT
            vmbr0\t00000000\t0105000A\t0003\t0\t0\t0\t00000000\t0\t0\t0
            vmbr0\t0005000A\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0

            """
        // The kernel writes an address as a number of the host, here a little-endian one.
        #expect(KernelRoutes.routers(ipv4: ipv4).map(\.description) == ["10.0.5.1"])
        let none = String(repeating: "0", count: 32)
        let router = "20010db8000000000000000000000001"
        let ipv6 = """
            \(none) 00 \(none) 00 \(router) 00000400 00000002 00000000 00000003    vmbr0
            \(none) 40 \(none) 00 \(none) 00000100 00000001 00000000 00000001    vmbr0
            """
        #expect(KernelRoutes.routers(ipv6: ipv6).map(\.description) == ["2001:db8::1"])
        for text in ["", "\n", "a b c d e f g h i j", "x\n1 2 3"] {
            #expect(KernelRoutes.routers(ipv4: text).isEmpty)
            #expect(KernelRoutes.routers(ipv6: text).isEmpty)
        }
    }
}
