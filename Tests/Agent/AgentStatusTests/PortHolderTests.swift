import Control
import Glibc
import Inventory
import Nameserver
import PeerConnections
import Problems
import Testing

@testable import AgentStatus

/// Finding the program that holds a port which pipam is to use.
@Suite struct PortHolderTests {
    /// Listens at a free port.
    private func listen() throws -> (port: UInt16, descriptor: Int32) {
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        var length = socklen_t(MemoryLayout<sockaddr_in>.size)
        let result = withUnsafeMutablePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                bind(descriptor, $0, length) + Glibc.listen(descriptor, 1)
                    + getsockname(descriptor, $0, &length)
            }
        }
        try #require(result == 0)
        return (UInt16(bigEndian: address.sin_port), descriptor)
    }

    @Test func theProgramThatListensIsNamed() throws {
        let (port, descriptor) = try listen()
        let holder = PortHolder.name(ofTCPPort: port)
        #expect(holder?.hasSuffix("(process \(getpid()))") == true, "\(holder ?? "nobody")")
        close(descriptor)
        #expect(PortHolder.name(ofTCPPort: port) == nil)
    }

    /// systemd-resolved listens at 127.0.0.53:53, which blocks no other address.
    @Test func whoListensAtAnotherAddressIsNotBlamed() throws {
        let (port, descriptor) = try listen()
        defer { close(descriptor) }
        let holder = { (address: String, transport: Transport) in
            PortHolder.name(
                of: Endpoint(address: try #require(IPAddress(address)), port: port),
                over: transport)
        }
        let process = "(process \(getpid()))"
        #expect(try holder("127.0.0.1", .tcp)?.hasSuffix(process) == true)
        #expect(try holder("0.0.0.0", .tcp)?.hasSuffix(process) == true)
        #expect(try holder("127.0.0.2", .tcp) == nil && holder("::1", .tcp) == nil)
        #expect(try holder("127.0.0.1", .udp) == nil)
    }

    @Test func aTakenPortOfTheNameServerIsReportedWithTheRemedy() throws {
        let endpoint = Endpoint(address: try #require(IPAddress("192.0.2.1")), port: 53)
        let problem = { (error: NameserverError) in
            NameserverListening(error) { _, _ in "dnsmasq (process 7)" }.problem.description
        }
        #expect(
            problem(.endpointInUse(endpoint, transport: .udp))
                == "192.0.2.1:53 UDP is taken by dnsmasq (process 7); stop that program, or set "
                + "another address in nameserver.listen")
        #expect(problem(.addressNotHere(endpoint, transport: .udp)).contains("no interface"))
        let unknown = NameserverListening(.endpointInUse(endpoint, transport: .tcp)) {
            _, _ in nil
        }
        #expect(unknown.problem.remedy.contains("ss -lnp 'sport = :"))
        #expect(unknown.problem.remedy.hasSuffix("nameserver.listen"))
        #expect(unknown.taken == .init(endpoint: "192.0.2.1:53", transport: "tcp"))
    }

    @Test func anAddressThatIsNotHereIsNoTakenPort() {
        let problem = PeerListening.problem(.addressNotHere("192.0.2.1:8553")).description
        #expect(
            problem.contains("no interface of this host has the address; correct cluster.listen"))
        #expect(!problem.contains("stop what listens"))
    }

    @Test func aTakenPortIsReportedWithTheRemedy() {
        let error = PeerError.cannotListen(
            address: "192.0.2.1:8553", reason: "Address already in use")
        let named = PeerListening.problem(error) { "nginx (process \($0))" }.description
        #expect(
            named == "members cannot reach this host at 192.0.2.1:8553: Address already in use, by "
                + "nginx (process 8553); stop that program, or set another port in cluster.listen")
        #expect(PeerListening.problem(error) { _ in nil }.remedy.contains("ss -ltnp"))
    }
}
