import ClusterMessages
import Inventory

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

extension StoredMark {
    init(_ message: MessageKeptMark) throws(ClusterStateError) {
        self.init(try FieldReading.key(message.key, "marks.key"), text: message.text)
    }

    var message: MessageKeptMark {
        var message = MessageKeptMark()
        message.key = key.message
        message.text = text
        return message
    }
}

extension ReplicatedState {
    /// The marks that are kept for providers, also for those that left the settings.
    var markRecords: [SnapshotRecord] {
        [(providers, false), (formerProviders, true)].flatMap { ledgers, isFormer in
            ledgers.sorted { $0.key < $1.key }.flatMap { name, ledger in
                ledger.marks.sorted { $0.key < $1.key }.batches().map { batch -> SnapshotRecord in
                    var message = MessageProviderMarks()
                    message.provider = name
                    message.isFormer = isFormer
                    message.marks = batch.map { StoredMark($0, text: $1).message }
                    return .providerMarks(message)
                }
            }
        }
    }

    /// Loads a batch of a provider's ownership marks from a snapshot.
    mutating func restore(_ message: MessageProviderMarks) throws(ClusterStateError) {
        let known = message.isFormer ? formerProviders : providers
        guard known[message.provider] != nil else {
            throw .invalidValue(field: "provider_marks.provider")
        }
        for mark in try message.marks.map(StoredMark.init) {
            if message.isFormer {
                formerProviders[message.provider]?.marks[mark.key] = mark.text
            } else {
                providers[message.provider]?.marks[mark.key] = mark.text
            }
        }
    }
}
