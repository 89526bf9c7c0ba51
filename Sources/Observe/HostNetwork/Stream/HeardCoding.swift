import Inventory

extension FrameWriter {
    mutating func put(_ port: HeardPort) {
        put(UInt8(port.isComplete ? 1 : 0))
        put(port.addresses) { writer, heard in
            writer.put(heard.address.octets) { $0.put($1) }
            writer.put(heard.evidence.rawValue)
            writer.put(UInt8(heard.prefixLength ?? 0))
            writer.put(heard.sinceSeconds)
            writer.put(UInt8(heard.address == port.newest ? 1 : 0))
        }
    }
}

extension FrameReader {
    mutating func heardPort() throws(FrameError) -> HeardPort {
        var port = HeardPort(isComplete: try u8() == 1)
        let found = try list { reader throws(FrameError) in
            let octets = try reader.list { reader throws(FrameError) in try reader.u8() }
            guard let address = IPAddress(octets: octets),
                let evidence = HeardAddress.Evidence(rawValue: try reader.u8()),
                case let length = Int(try reader.u8()), length <= address.bitWidth
            else { throw FrameError.malformed }
            let heard = HeardAddress(
                address, evidence: evidence, prefixLength: length == 0 ? nil : length,
                sinceSeconds: try reader.u64())
            return (heard: heard, isNewest: try reader.u8() == 1)
        }
        guard found.count <= HeardAddress.limit else { throw .malformed }
        port.addresses = found.map(\.heard)
        port.newest = found.first(where: \.isNewest)?.heard.address
        return port
    }
}
