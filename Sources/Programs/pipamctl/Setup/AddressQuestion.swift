import Control
import Glibc
import Inventory

/// A query for a name's addresses to one name server, over UDP (RFC 1035 section 4.1): enough to
/// see whether it answers.
struct AddressQuestion {
    let name: String
    let isIPv4: Bool

    private static let attempts = 2
    private static let timeout = Duration.seconds(2)

    /// The result of a query.
    enum Answer: Equatable {
        case addresses([IPAddress])
        /// The server refused, or does not know the name; with the response code's name.
        case refusal(String)
        /// There was no answer; with the system's reason, if there is one.
        case silence(String)
    }

    /// Sends the query, and repeats it once if there is no answer.
    func ask(_ server: IPAddress, port: UInt16) -> Answer {
        var answer = Answer.silence("no answer")
        for _ in 0..<Self.attempts {
            answer = askOnce(server, port: port)
            guard case .silence = answer else { break }
        }
        return answer
    }

    private func askOnce(_ server: IPAddress, port: UInt16) -> Answer {
        let id = UInt16.random(in: 0...UInt16.max)
        guard let question = message(id: id) else { return .refusal("no domain name") }
        let file = socket(
            server.isIPv4 ? AF_INET : AF_INET6, Int32(SOCK_DGRAM.rawValue), 0)
        guard file >= 0 else { return .silence(reason) }
        defer { close(file) }
        guard connect(file, to: server, port: port), send(file, question, question.count, 0) > 0
        else { return .silence(reason) }
        let end = ContinuousClock.now + Self.timeout
        while true {
            let left = (end - .now) / .milliseconds(1)
            var entry = pollfd(fd: file, events: Int16(POLLIN), revents: 0)
            guard left > 0, poll(&entry, 1, Int32(left.rounded(.up))) > 0 else {
                return .silence("no answer")
            }
            var octets = [UInt8](repeating: 0, count: 4096)
            let count = recv(file, &octets, octets.count, 0)
            guard count >= 0 else { return .silence(reason) }
            if let answer = Self.answer(in: Array(octets[..<count]), id: id) { return answer }
        }
    }

    private var reason: String { String(cString: strerror(errno)) }

    private func connect(_ file: Int32, to server: IPAddress, port: UInt16) -> Bool {
        if server.isIPv4 {
            var place = sockaddr_in()
            place.sin_family = sa_family_t(AF_INET)
            place.sin_port = port.bigEndian
            withUnsafeMutableBytes(of: &place.sin_addr) { $0.copyBytes(from: server.octets) }
            return withUnsafeBytes(of: place) { connect(file, $0) }
        }
        var place = sockaddr_in6()
        place.sin6_family = sa_family_t(AF_INET6)
        place.sin6_port = port.bigEndian
        withUnsafeMutableBytes(of: &place.sin6_addr) { $0.copyBytes(from: server.octets) }
        return withUnsafeBytes(of: place) { connect(file, $0) }
    }

    private func connect(_ file: Int32, _ place: UnsafeRawBufferPointer) -> Bool {
        let address = place.assumingMemoryBound(to: sockaddr.self).baseAddress
        return Glibc.connect(file, address, socklen_t(place.count)) == 0
    }

    /// The query as a message; `nil` if the name is not valid.
    func message(id: UInt16) -> [UInt8]? {
        var octets = [UInt8(id >> 8), UInt8(id & 0xFF), 0, 0, 0, 1, 0, 0, 0, 0, 0, 0]
        for label in name.split(separator: ".") {
            guard (1...63).contains(label.utf8.count) else { return nil }
            octets.append(UInt8(label.utf8.count))
            octets += label.utf8
        }
        guard octets.count <= 12 + 254 else { return nil }
        return octets + [0, 0, isIPv4 ? 1 : 28, 0, 1]
    }

    /// `nil` if this is no answer to the query with this id; such messages are ignored.
    static func answer(in octets: [UInt8], id: UInt16) -> Answer? {
        guard octets.count >= 12, octets[0] == id >> 8, octets[1] == id & 0xFF,
            octets[2] & 0x80 != 0
        else { return nil }
        let code = Int(octets[3] & 0x0F)
        guard code == 0 else {
            let names = [1: "FORMERR", 2: "SERVFAIL", 3: "NXDOMAIN", 4: "NOTIMP", 5: "REFUSED"]
            return .refusal(names[code] ?? "code \(code)")
        }
        var offset = 12
        for _ in 0..<number(octets, 4) {
            guard let end = skipName(octets, offset) else { return .addresses([]) }
            offset = end + 4
        }
        var addresses: [IPAddress] = []
        for _ in 0..<number(octets, 6) {
            guard let head = skipName(octets, offset), head + 10 <= octets.count else { break }
            let end = head + 10 + number(octets, head + 8)
            guard end <= octets.count else { break }
            let data = Array(octets[(head + 10)..<end])
            if (number(octets, head), data.count) == (1, 4)
                || (number(octets, head), data.count) == (28, 16),
                let address = IPAddress(octets: data)
            {
                addresses.append(address)
            }
            offset = end
        }
        return .addresses(addresses)
    }

    private static func number(_ octets: [UInt8], _ offset: Int) -> Int {
        Int(octets[offset]) << 8 | Int(octets[offset + 1])
    }

    /// The offset after the name at `offset`; `nil` if the name exceeds the message.
    private static func skipName(_ octets: [UInt8], _ offset: Int) -> Int? {
        var offset = offset
        while offset < octets.count {
            let length = Int(octets[offset])
            if length == 0 { return offset + 1 }
            if length >= 0xC0 { return offset + 2 <= octets.count ? offset + 2 : nil }
            offset += length + 1
        }
        return nil
    }
}
