import Control

/// A record that every resolver should return.
struct WantedRecord: Hashable, Sendable {
    /// The owner of the record, without the dot at the end.
    let name: String
    let type: DNSQuestion.RecordType
    /// The expected data, any of which is right: addresses, or names without the dot at the end.
    var data: Set<String>
    /// The zone that it is in, without the dot at the end.
    let zone: String

    /// The query for the record.
    var question: DNSQuestion { DNSQuestion(name: name, type: type) }
    /// The record in words: "web1.example.com A".
    var text: String { "\(name) \("\(type)".uppercased())" }

    /// Whether an answer has the record, and no wrong address beside it.
    func isGiven(by reply: DNSReply) -> Bool {
        let given = reply.data(of: type)
        return !data.isDisjoint(with: given) && (type == .ptr || data.isSuperset(of: given))
    }

    /// One record from a name to an address, and one from an address to a name, if the guest has
    /// them.
    static func records(of guest: GuestAnswer, in zones: [ForwardedZone]) -> [WantedRecord] {
        let records = (guest.names + guest.addresses).flatMap(\.records)
        return [["A", "AAAA"], ["PTR"]].compactMap { types in
            types.lazy.compactMap { type in record(type, among: records, in: zones) }.first
        }
    }

    private static func record(
        _ type: String, among records: [GuestAnswer.Record], in zones: [ForwardedZone]
    ) -> WantedRecord? {
        guard let first = records.first(where: { $0.type == type }), let number = numbers[type]
        else { return nil }
        let name = first.name.undotted
        let around = zones.map(\.name.undotted).filter { name == $0 || name.hasSuffix(".\($0)") }
        guard let zone = around.max(by: { $0.count < $1.count }) else { return nil }
        let data = records.filter { $0.type == type && $0.name == first.name }.map(\.data)
        return WantedRecord(name: name, type: number, data: Set(data.map(\.undotted)), zone: zone)
    }

    private static let numbers: [String: DNSQuestion.RecordType] = [
        "A": .a, "AAAA": .aaaa, "PTR": .ptr,
    ]
}

extension WantedRecord {
    init(_ sample: SampleName, zone: String) {
        let isIPv6 = sample.addresses.contains { $0.contains(":") }
        self.init(
            name: sample.name.undotted, type: isIPv6 ? .aaaa : .a, data: Set(sample.addresses),
            zone: zone)
    }
}

extension String {
    /// A name as replies and configurations have it: in lower case, without the dot at the end.
    var undotted: String { (hasSuffix(".") ? String(dropLast()) : self).lowercased() }
}
