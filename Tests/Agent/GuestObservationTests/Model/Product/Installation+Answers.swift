import AgentStatus
import ClusterState
import Control
import Inventory
import Problems
import Records
import Zones

@testable import Monitor
@testable import Operations

/// What DNS and `pipamctl status` say at one moment.
struct Answers {
    /// The data by name and type, such as "nas.home.example. A".
    let dns: [String: Set<String>]
    /// The names and types among them that a key has written.
    let routers: Set<String>
    let problems: [Problem]

    subscript(name: String, type: String) -> Set<String> { dns["\(name) \(type)"] ?? [] }

    /// The addresses that a name leads to, also through aliases.
    func addresses(of name: String) -> Set<String> {
        let last = (0..<8).reduce(name) { name, _ in self[name, "CNAME"].first ?? name }
        return self[last, "A"].union(self[last, "AAAA"])
    }

    /// Whether a problem names a guest, a name or an address.
    func tell(of thing: some CustomStringConvertible) -> Bool {
        problems.contains { $0.words.contains("\(thing)") }
    }

    /// All records of a type, sorted.
    func records(_ type: String) -> [Notebook.Line] {
        dns.filter { $0.key.hasSuffix(" \(type)") }.sorted { $0.key < $1.key }
            .flatMap { subject, data in data.sorted().map { .init(subject, $0) } }
    }
}

extension Problem {
    var words: [String] {
        ([message] + allItems).flatMap { $0.split { " ,;()".contains($0) }.map(String.init) }
    }

    /// The guests that it names.
    var vmids: [UInt32] { Set(words.compactMap { UInt32($0) }).filter { $0 >= 100 }.sorted() }
}

extension Installation {
    func answers() async -> Answers {
        let sets = state.zones.contents.filter { $0.key.type != .soa }
        return Answers(
            dns: Dictionary(sets.map { ("\($0.key)", Set($0.presentations)) }) { $0.union($1) },
            routers: Set(sets.filter { $0.ttlSeconds == Self.keyTTL }.map { "\($0.key)" }),
            problems: await problems())
    }

    func problems() async -> [Problem] {
        await open().control.survey.overview().parts.problems.all
    }

    /// The rows of the lists of guests, addresses, networks and keys.
    func lists() async throws -> Set<AnyHashable> {
        let control = await open().control
        let addresses = try await control.addresses.list(AddressQuery())
        let lists: [[AnyHashable]] = [
            addresses.claims, addresses.addresses ?? [],
            try await control.guests.list(GuestQuery()).guests,
            try await control.networks.list().networks, try await control.keys.list().keys,
        ]
        return Set(lists.joined())
    }

    /// What pipam keeps of the operator's work.
    var belongings: Notebook {
        var values: [String: [String]] = ["key": Array(state.updateKeys.keys)]
        for set in state.zones.statics.sets { values["\(set.key)"] = set.presentations }
        for entry in state.manualEntries {
            values["entry \(entry.address)"] = ["kept"] + entry.phrases
        }
        for (id, entry) in state.guests {
            values["guest \(id.vmid)"] =
                entry.guest.overrides.phrases + (entry.hiding == nil ? [] : ["hidden"])
        }
        for known in state.networks.configured() where known.command != nil {
            values["network \(known.handle)"] =
                ["prefix \(known.network.prefix)"] + (known.domain.map { ["domain \($0)."] } ?? [])
        }
        for claim in state.claims where claim.expiresAtSeconds == nil && !claim.address.isInRack {
            values["claim \(claim.key.text)"] = ["\(claim.address)"]
        }
        return Notebook(
            lines: Set(values.flatMap { subject, all in all.map { .init(subject, $0) } }))
    }
}
