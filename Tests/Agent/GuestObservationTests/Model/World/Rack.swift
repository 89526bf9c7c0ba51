import Inventory

/// The books of a small network in which every address is given by hand or by a claim, so that it
/// is known exactly who may get which. They note what was done and answered, and never ask pipam.
struct Rack {
    /// What the world does with addresses.
    enum Use: String, CaseIterable, CustomStringConvertible {
        case host, guest, reservation, claim, entry, gateway, sdnEntry, record, nameServer
        case missingGuest, nextAddress, lease, device, behindVM, destroyedGuest, range, endedClaim
        /// A host has it on a NIC without a bridge.
        case backupNIC

        /// The address is a certain machine's, whatever a VM sends.
        static let firm: Set<Use> = [.host, .guest, .reservation, .claim, .sdnEntry]
        /// The operator cannot give it to another machine without ending that use.
        static let promised = firm.union([.entry, .record, .missingGuest])
        /// No claim gets it.
        static let taken = promised.union([
            .gateway, .nameServer, .nextAddress, .lease, .range, .backupNIC,
        ])
        /// It may be in use, so it is chosen last or not at all.
        static let doubtful: Set<Use> = [.device, .behindVM, .destroyedGuest, .endedClaim]
        static let placeable: [Use] = [
            .record, .reservation, .entry, .sdnEntry, .lease, .device, .behindVM, .nextAddress,
            .backupNIC,
        ]

        var description: String { rawValue }
    }

    struct Grant {
        let number: Int
        /// When it ends; `nil` while its guest is there.
        var until: Int?
    }

    static let domain = "example.com."
    /// The network and the broadcast address of an inner network.
    static let edges: Set = [16, 19]
    static let host = 2
    /// The VM with a further address behind its NIC.
    static let docker: UInt32 = 200
    /// The VM that gets an address at its next start.
    static let renumbered: UInt32 = 201
    /// What a claim for any address may get: nothing of the inner network.
    static let choices: [Int] = Array(1...15) + Array(20...30)

    /// The addresses of all uses but claims.
    var placed: [Use: Set<Int>] = [
        .gateway: [1], .host: [host], .nameServer: [3], .range: edges.union(25...30),
    ]
    /// The keys that have given up their last address.
    var released: Set<String> = []
    /// By the name of the guest, which is also the key.
    var grants: [String: Grant] = [:]
    /// Who was last given each address.
    var lastHolders: [Int: String] = [:]
    /// The guests, with those that are missing after a restore.
    private var residents: [Machine] = []

    /// Follows the world and the time.
    mutating func review(_ world: World, missing: [Machine], _ notebook: Notebook) {
        let numbers = { (addresses: [IPAddress]) in
            Set(addresses.filter(\.isInRack).map { Int($0.octets[3]) })
        }
        residents = world.guests.values + missing
        placed[.guest] = numbers(world.guests.values.compactMap(\.configured))
        placed[.missingGuest] = numbers(missing.compactMap(\.configured))
        placed[.destroyedGuest] = numbers(world.justDestroyed.values.compactMap(\.configured))
        placed[.device] = numbers(world.devices.values.compactMap(\.address))
        placed[.entry] = numbers(notebook.entries)
        placed[.record] = numbers(
            notebook.values(of: "record.\(Self.domain) A").compactMap { IPAddress($0) })
        for (name, grant) in grants {
            let until = isThere(name, at: grant.number) ? nil : grant.until ?? world.time + 600
            grants[name] =
                (until ?? .max) > world.time ? Grant(number: grant.number, until: until) : nil
        }
    }

    func isThere(_ name: String, at number: Int) -> Bool {
        residents.contains { $0.name == name && $0.configured == .rack(number) }
    }

    func uses(of number: Int) -> Set<Use> {
        var uses = Set(placed.filter { $0.value.contains(number) }.keys)
        if let name = lastHolders[number] {
            uses.insert(grants[name] == nil ? .endedClaim : .claim)
        }
        return uses
    }

    /// Nobody has the address, or only the guest that the key had it for.
    func isFree(_ number: Int, for name: String) -> Bool {
        guard number != Self.host, !grants.values.contains(where: { $0.number == number }) else {
            return false
        }
        return lastHolders[number] == name && isThere(name, at: number)
            || uses(of: number).isDisjoint(with: Use.taken)
    }

    func hasDevice(at number: Int) -> Bool {
        !uses(of: number).isDisjoint(with: [.device, .behindVM])
    }

    /// How likely it is that somebody counts on an address that is free.
    func risk(of number: Int) -> Int {
        guard !uses(of: number).contains(.destroyedGuest) else { return 3 }
        return lastHolders[number].map { released.contains($0) ? 1 : 2 } ?? 0
    }

    mutating func grant(_ number: Int, to name: String, at time: Int) {
        released.remove(name)
        grants[name] = Grant(number: number, until: time + 1_800)
        lastHolders = lastHolders.filter { $0.value != name }
        lastHolders[number] = name
    }
}

extension World {
    /// The guests that keep their names for ten minutes after their end.
    var justDestroyed: [UInt32: Machine] { destroyed.filter { time < $0.value.times.power + 600 } }
}
