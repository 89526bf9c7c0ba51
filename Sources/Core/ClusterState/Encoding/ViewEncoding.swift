import ClusterMessages
import Inventory
import Records

extension ProviderView {
    init(_ message: MessageProviderView) throws(ClusterStateError) {
        self.init(zones: try FieldReading.names(message.zones, "provider_view.zones"))
        mappings = Set(try FieldReading.names(message.mappings, "provider_view.mappings"))
        filter = GuestFilter(message.guests)
        selection.translations = try message.translations.map(SelectionRules.Translation.init)
        hasPrivateAddresses = message.hasPrivateAddresses_p
        hasNameServers = message.hasNameServers_p
    }

    var message: MessageProviderView {
        var message = MessageProviderView()
        message.zones = zones.map(\.description)
        message.mappings = mappings.sorted().map(\.description)
        if !filter.isEmpty { message.guests = filter.message }
        message.translations = selection.translations.map(\.message)
        message.hasPrivateAddresses_p = hasPrivateAddresses
        message.hasNameServers_p = hasNameServers
        return message
    }
}

extension KeptMark {
    /// How many marks are in one record of a snapshot.
    private static let batch = 1_000

    init(_ message: MessageKeptMark) throws(ClusterStateError) {
        self.init(try FieldReading.key(message.key, "marks.key"), text: message.text)
    }

    var message: MessageKeptMark {
        var message = MessageKeptMark()
        message.key = key.message
        message.text = text
        return message
    }

    /// The marks of one provider, in several records if there are many.
    fileprivate static func records(
        of marks: [RecordSetKey: String], for provider: String, isFormer: Bool
    ) -> [MessageSnapshotRecord] {
        let marks = marks.sorted { $0.key < $1.key }.map { KeptMark($0, text: $1) }
        return stride(from: 0, to: marks.count, by: batch).map { start in
            var record = MessageSnapshotRecord()
            record.providerMarks.provider = provider
            record.providerMarks.isFormer = isFormer
            record.providerMarks.marks = marks.dropFirst(start).prefix(batch).map(\.message)
            return record
        }
    }
}

extension ReplicatedState {
    /// The marks that are kept for providers, also for those that left the settings.
    var markRecords: [MessageSnapshotRecord] {
        [(providers, false), (formerProviders, true)].flatMap { ledgers, isFormer in
            ledgers.sorted { $0.key < $1.key }.flatMap { name, ledger in
                KeptMark.records(of: ledger.marks, for: name, isFormer: isFormer)
            }
        }
    }

    /// Takes over one record of `markRecords`.
    mutating func restore(_ message: MessageProviderMarks) throws(ClusterStateError) {
        let known = message.isFormer ? formerProviders : providers
        guard known[message.provider] != nil else {
            throw .meaningless(field: "provider_marks.provider")
        }
        for mark in try message.marks.map(KeptMark.init) {
            if message.isFormer {
                formerProviders[message.provider]?.marks[mark.key] = mark.text
            } else {
                providers[message.provider]?.marks[mark.key] = mark.text
            }
        }
    }
}
