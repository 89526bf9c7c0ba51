import DNSWire
import Inventory
import NIOCore

extension ClientAddress {
    init(_ address: IPAddress) {
        switch address {
        case .v4(let address): self.init(ipv4: address.bits.bigEndian)
        case .v6(let address): self.init(ipv6: address.high.bigEndian, address.low.bigEndian)
        }
    }

    /// Identifies a client by its socket address; `nil` unless that is IPv4 or IPv6.
    init?(_ address: SocketAddress?) {
        switch address {
        case .v4(let address):
            // The address follows family and port.
            self = withUnsafeBytes(of: address.address) {
                ClientAddress(ipv4: $0.loadUnaligned(fromByteOffset: 4, as: UInt32.self))
            }
        case .v6(let address):
            // The address follows family, port and flow label.
            self = withUnsafeBytes(of: address.address) {
                ClientAddress(
                    ipv6: $0.loadUnaligned(fromByteOffset: 8, as: UInt64.self),
                    $0.loadUnaligned(fromByteOffset: 16, as: UInt64.self))
            }
        case .unixDomainSocket, nil:
            return nil
        }
    }
}

extension IPAddress {
    init?(_ client: ClientAddress) {
        let halves = (client.first.littleEndian, client.second.littleEndian)
        self.init(
            octets: withUnsafeBytes(of: halves) { Array($0.prefix(client.isIPv4 ? 4 : 16)) })
    }
}
