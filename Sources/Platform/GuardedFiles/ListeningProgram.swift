import Glibc

/// Finds out which program listens on a port. The kernel shows root all programs, and other users
/// only their own.
package enum ListeningProgram {
    /// The largest table that is read; a working host has far fewer entries.
    private static let maximumOctets = 4 << 20

    /// The program that listens on a TCP port, such as `nginx (process 1234)`; `nil` if there is
    /// none or the kernel does not reveal it.
    package static func name(atTCPPort port: UInt16, processes: String = "/proc") -> String? {
        name(
            of: ["tcp", "tcp6"].flatMap { table in
                listeners(at: port, in: "\(processes)/net/\(table)") { _ in true }
            }, processes)
    }

    /// The program that listens on a port at this address, or at all addresses. Others may have the
    /// same port on other addresses, such as systemd-resolved with 127.0.0.53 port 53.
    ///
    /// - Parameter address: its 4 or 16 octets.
    package static func name(
        at address: [UInt8], port: UInt16, isUDP: Bool, processes: String = "/proc"
    ) -> String? {
        let family = isUDP ? "udp" : "tcp"
        let digits = digits(of: address)
        let isForAll = isZero(digits)
        let own = digits.count == 8 ? family : family + "6"
        let sockets = listeners(at: port, in: "\(processes)/net/\(own)") { found in
            isForAll || found == digits || isZero(found)
        }
        if let name = name(of: sockets, processes) { return name }
        // A program that listens on all IPv6 addresses may have the IPv4 ones too.
        let others = listeners(at: port, in: "\(processes)/net/\(family)6", where: isZero)
        return name(of: others, processes)
    }

    /// An address as in the kernel's tables: hexadecimal 32-bit words in this host's byte order.
    private static func digits(of address: [UInt8]) -> String {
        stride(from: 0, to: address.count, by: 4).map { start in
            let word = address[start..<start + 4].withUnsafeBytes {
                $0.loadUnaligned(as: UInt32.self)
            }
            let digits = String(word, radix: 16, uppercase: true)
            return String(repeating: "0", count: 8 - digits.count) + digits
        }.joined()
    }

    private static func isZero(_ digits: String) -> Bool { digits.allSatisfy { $0 == "0" } }

    /// The first process that has one of these sockets.
    private static func name(of sockets: [String], _ processes: String) -> String? {
        guard !sockets.isEmpty else { return nil }
        for process in FolderListing.names(in: processes) ?? []
        where process.utf8.allSatisfy({ (48...57) ~= $0 }) {
            let files = "\(processes)/\(process)/fd"
            let names = FolderListing.names(in: files) ?? []
            guard names.contains(where: { sockets.contains(target(of: "\(files)/\($0)")) })
            else { continue }
            let name = text("\(processes)/\(process)/comm").split(separator: "\n").first ?? "?"
            return "\(name) (process \(process))"
        }
        return nil
    }

    /// The sockets that listen on the port, as links read: `socket:[4711]`. Columns of proc(5): the
    /// second has address and port in hexadecimal, the fourth the state, the tenth the socket's
    /// number. State 0A is a listening TCP socket, 07 an unconnected UDP socket.
    private static func listeners(
        at port: UInt16, in table: String, where isMeant: (String) -> Bool
    ) -> [String] {
        text(table).split(separator: "\n").dropFirst().compactMap { line in
            let fields = line.split(separator: " ")
            guard fields.count > 9, ["0A", "07"].contains(fields[3]) else { return nil }
            let local = fields[1].split(separator: ":")
            guard local.count == 2, UInt16(local[1], radix: 16) == port, isMeant(String(local[0]))
            else { return nil }
            return "socket:[\(fields[9])]"
        }
    }

    private static func text(_ path: String) -> String {
        // A table that cannot be read counts as empty.
        FileContent.text(at: path, maximumOctets: maximumOctets)
    }

    private static func target(of link: String) -> String {
        var buffer = [CChar](repeating: 0, count: 64)
        let count = readlink(link, &buffer, buffer.count)
        return String(
            decoding: buffer.prefix(max(0, count)).map(UInt8.init(truncatingIfNeeded:)),
            as: UTF8.self)
    }
}
