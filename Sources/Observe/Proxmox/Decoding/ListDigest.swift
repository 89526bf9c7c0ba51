import ProxmoxGuests

/// A digest of everything that `ResourceEntry` reads in an answer of `/cluster/resources?type=vm`,
/// computed from its octets. It tells whether two answers differ without parsing either.
///
/// The answer is requested every few seconds, and its numbers for processor, memory and traffic
/// differ each time, though pipam does not use them. Parsing a thousand guests to find that nothing
/// has changed would be most of an idle agent's work.
struct ListDigest {
    /// One guest in the list.
    struct Item {
        /// The guest's ID, unique in the Proxmox cluster.
        let vmid: UInt32
        /// The index of its node in `nodes`.
        let node: Int
        /// The entry's digest: equal for equal guests, whatever the order of their members. It
        /// differs between processes, so that nobody can choose names that make two guests look
        /// equal.
        let value: UInt64
        /// How long it has been running; 0 if that is not listed. Not part of the digest, since it
        /// grows.
        let uptimeSeconds: Int
        /// The range of its JSON object in the answer.
        let octets: Range<Int>
    }

    /// The guests of one node.
    struct Node {
        let name: String
        /// The sum of its guests' digests, which does not depend on their order.
        var value: UInt64
    }

    /// The guests, in the order of the list.
    let items: [Item]
    /// The nodes that have guests.
    let nodes: [Node]

    /// Scans an answer; `nil` if it has an unusual form, and has to be parsed in full.
    init?(_ body: [UInt8]) {
        var scan = ListScan(body)
        guard scan.readDocument() else { return nil }
        items = scan.items
        nodes = scan.nodes
    }

    /// A digest of the guests in this scope: equal for lists with equal guests.
    func value(in scope: CollectionScope) -> UInt64 {
        nodes.reduce(0) { scope.contains($1.name) ? $0 &+ $1.value : $0 }
    }
}

/// A hash of short texts with random keys for each process. `Hasher` takes three times as long for
/// them, which was a third of an idle agent's work.
private struct MemberHash {
    static let ofProcess = MemberHash(
        first: .random(in: 0 ... .max), second: .random(in: 0 ... .max) | 1)

    let first: UInt64
    let second: UInt64

    func value(of octets: UnsafeRawBufferPointer, named name: UInt64) -> UInt64 {
        var state = mixed(name ^ UInt64(octets.count) << 56)
        var place = 0
        while octets.count - place >= 8 {
            state = mixed(state ^ octets.loadUnaligned(fromByteOffset: place, as: UInt64.self))
            place += 8
        }
        var rest: UInt64 = 0
        while place < octets.count {
            rest = rest << 8 | UInt64(octets[place])
            place += 1
        }
        return mixed(state ^ rest)
    }

    /// Mixes a number by XORing the halves of a 128-bit product, so each bit affects the whole
    /// result.
    func mixed(_ number: UInt64) -> UInt64 {
        let product = (number ^ first).multipliedFullWidth(by: second)
        return product.high ^ product.low
    }
}

/// Scans `{"data": [{name: value, ...}, ...]}`, and skips the values that are not needed.
private struct ListScan {
    /// Names of up to eight octets as numbers, which are compared faster. Each scan has its own
    /// copy, since static properties are slower to read.
    private struct Names {
        let wanted = [
            "type", "node", "status", "name", "tags", "lock", "template", "pool", "maxcpu",
            "maxmem", "maxdisk",
        ].map { ListScan.code(Array($0.utf8)[...]) }
        let vmid = ListScan.code(Array("vmid".utf8)[...])
        let node = ListScan.code(Array("node".utf8)[...])
        let uptime = ListScan.code(Array("uptime".utf8)[...])
        let data = ListScan.code(Array("data".utf8)[...])
    }

    private let names = Names()
    private let hash = MemberHash.ofProcess
    private let octets: [UInt8]
    private var position = 0
    private(set) var items: [ListDigest.Item] = []
    private(set) var nodes: [ListDigest.Node] = []
    /// Indexes in `nodes`, by the digest of the name.
    private var nodeIndex: [UInt64: Int] = [:]

    init(_ octets: [UInt8]) {
        self.octets = octets
    }

    /// Packs a JSON key of up to eight bytes into a number; 0 for a longer one. Keys with escapes
    /// do not get here, since they end the scan.
    private static func code(_ name: ArraySlice<UInt8>) -> UInt64 {
        guard name.count <= 8 else { return 0 }
        return name.reduce(0) { $0 << 8 | UInt64($1) }
    }

    mutating func readDocument() -> Bool {
        var hasData = false
        let isRead = readMembers { scan, name in
            guard name == scan.names.data else { return scan.readValue() != nil }
            // If `data` occurs twice, the last value would count, so the answer has to be parsed.
            guard !hasData else { return false }
            hasData = true
            return scan.readItems()
        }
        skipSpace()
        return isRead && hasData && position == octets.count
    }

    private mutating func readItems() -> Bool {
        guard consume("[") else { return false }
        if consume("]") { return true }
        repeat {
            guard items.count < Bounds.guests, readItem() else { return false }
        } while consume(",")
        return consume("]")
    }

    /// What has been read of one guest so far.
    private struct Reading {
        var members: UInt64 = 0
        var seen: UInt64 = 0
        var vmid: UInt32?
        var node: Int?
        var uptimeSeconds = 0
    }

    private mutating func readItem() -> Bool {
        skipSpace()
        let start = position
        var reading = Reading()
        let isRead = readMembers { scan, name in
            guard let value = scan.readValue() else { return false }
            return scan.parse(value, named: name, &reading)
        }
        guard isRead, let vmid = reading.vmid, let node = reading.node else { return false }
        let digest = hash.mixed(reading.members)
        nodes[node].value &+= digest
        items.append(
            ListDigest.Item(
                vmid: vmid, node: node, value: digest, uptimeSeconds: reading.uptimeSeconds,
                octets: start..<position))
        return true
    }

    /// Adds one JSON member to the guest being read. Returns `false` if the member is unusual, so
    /// that the answer needs the full parser.
    private mutating func parse(
        _ value: Range<Int>, named name: UInt64, _ reading: inout Reading
    ) -> Bool {
        if name == names.uptime {
            guard let number = number(value) else { return false }
            reading.uptimeSeconds = number
            return true
        }
        let digest: UInt64
        if name == names.vmid {
            guard reading.vmid == nil, let number = number(value) else { return false }
            reading.vmid = UInt32(exactly: number)
            digest = self.digest(of: value, named: name)
        } else if let place = names.wanted.firstIndex(of: name) {
            guard reading.seen & 1 << UInt64(place) == 0 else { return false }
            reading.seen |= 1 << UInt64(place)
            digest = self.digest(of: value, named: name)
            if name == names.node {
                reading.node = index(ofNode: value, digest)
                guard reading.node != nil else { return false }
            }
        } else {
            return true
        }
        reading.members &+= digest
        return true
    }

    /// The node's index in `nodes`, where it is added if new; `nil` for an invalid node name.
    private mutating func index(ofNode value: Range<Int>, _ digest: UInt64) -> Int? {
        if let index = nodeIndex[digest] { return index }
        guard octets[value.lowerBound] == UInt8(ascii: "\"") else { return nil }
        let name = String(decoding: octets[value].dropFirst().dropLast(), as: UTF8.self)
        guard NodeName.isLegal(name) else { return nil }
        nodes.append(ListDigest.Node(name: name, value: 0))
        nodeIndex[digest] = nodes.count - 1
        return nodes.count - 1
    }

    private func digest(of value: Range<Int>, named name: UInt64) -> UInt64 {
        octets[value].withUnsafeBytes { hash.value(of: $0, named: name) }
    }

    // MARK: JSON

    private mutating func readMembers(_ read: (inout Self, UInt64) -> Bool) -> Bool {
        guard consume("{") else { return false }
        if consume("}") { return true }
        repeat {
            skipSpace()
            guard let name = readName(), consume(":"), read(&self, name) else { return false }
        } while consume(",")
        return consume("}")
    }

    /// The next name in the form of `code`; `nil` if there is none, or if it has escapes.
    private mutating func readName() -> UInt64? {
        guard position < octets.count, octets[position] == UInt8(ascii: "\"") else { return nil }
        let start = position + 1
        var code: UInt64 = 0
        position = start
        while position < octets.count {
            let octet = octets[position]
            position += 1
            if octet == UInt8(ascii: "\"") { return position - start <= 9 ? code : 0 }
            if octet == UInt8(ascii: "\\") { return nil }
            code = code << 8 | UInt64(octet)
        }
        return nil
    }

    /// The range of the next value; `nil` if there is none.
    private mutating func readValue() -> Range<Int>? {
        skipSpace()
        guard position < octets.count else { return nil }
        switch octets[position] {
        case UInt8(ascii: "\""): return readString()
        case UInt8(ascii: "["), UInt8(ascii: "{"): return readNested()
        default: return readWord()
        }
    }

    private mutating func readString() -> Range<Int>? {
        let start = position
        guard start < octets.count, octets[start] == UInt8(ascii: "\"") else { return nil }
        position += 1
        while position < octets.count {
            let octet = octets[position]
            position += octet == UInt8(ascii: "\\") ? 2 : 1
            if octet == UInt8(ascii: "\"") { return start..<position }
        }
        return nil
    }

    private mutating func readNested() -> Range<Int>? {
        let start = position
        var depth = 0
        while position < octets.count {
            switch octets[position] {
            case UInt8(ascii: "\""):
                guard readString() != nil else { return nil }
                continue
            case UInt8(ascii: "["), UInt8(ascii: "{"): depth += 1
            case UInt8(ascii: "]"), UInt8(ascii: "}"): depth -= 1
            default: break
            }
            position += 1
            if depth == 0 { return start..<position }
        }
        return nil
    }

    /// A number or a literal: everything up to what may follow one.
    private mutating func readWord() -> Range<Int>? {
        let start = position
        while position < octets.count, !Self.endsWord(octets[position]) { position += 1 }
        return position > start ? start..<position : nil
    }

    private static func endsWord(_ octet: UInt8) -> Bool {
        switch octet {
        case UInt8(ascii: ","), UInt8(ascii: "}"), UInt8(ascii: "]"): true
        default: isSpace(octet)
        }
    }

    /// A number without sign, fraction and exponent, also one in quotes.
    private func number(_ value: Range<Int>) -> Int? {
        let isQuoted = octets[value.lowerBound] == UInt8(ascii: "\"")
        let digits = isQuoted ? octets[value].dropFirst().dropLast() : octets[value]
        guard (1...15).contains(digits.count) else { return nil }
        var number = 0
        for digit in digits {
            guard (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(digit) else { return nil }
            number = number * 10 + Int(digit - UInt8(ascii: "0"))
        }
        return number
    }

    /// Skips white space, and the character if that comes next.
    private mutating func consume(_ character: Unicode.Scalar) -> Bool {
        skipSpace()
        guard position < octets.count, octets[position] == UInt8(ascii: character) else {
            return false
        }
        position += 1
        return true
    }

    private mutating func skipSpace() {
        while position < octets.count, Self.isSpace(octets[position]) { position += 1 }
    }

    private static func isSpace(_ octet: UInt8) -> Bool {
        octet == 0x20 || octet == 0x09 || octet == 0x0A || octet == 0x0D
    }
}
