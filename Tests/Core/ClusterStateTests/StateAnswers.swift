import ClusterState
import Inventory
import Records
import Zones

/// What name servers, the signer, the leader, providers and people ask of a state.
struct StateAnswers {
    private let digest: Digest128
    private let snapshot: [UInt8]
    private let served: [DomainName: Set<RecordSet>]
    private let journals: [DomainName: ZoneJournal]
    private let toBeSigned: [DomainName: Set<RecordSetKey>]
    private let held: [HeldZone]
    private let nextDueSeconds: UInt64?
    private let wanted: [String: [RecordSetKey: RecordSet]]
    private let addresses: [ScopedAddress: AddressEntry]
    private let conflicts: [AddressUseConflict]
    private let duplicates: [DuplicateAddress]
    private let deviceConflicts: [DeviceConflict]
    private let publication: [GuestID: ReplicatedState.PublicationStatus?]
    private let namelessness: [GuestID: MissingName?]
    private let entries: Set<ManualEntry>
    private let networks: [KnownNetwork]

    init(_ state: ReplicatedState) {
        digest = state.digest
        snapshot = state.snapshot()
        served = state.zones.replacements.reduce(into: [:]) { served, change in
            if case .replaced(let apex, let sets) = change { served[apex] = Set(sets) }
        }
        journals = state.zones.journals
        toBeSigned = state.zones.signed.mapValues(\.open)
        held = state.zones.held
        nextDueSeconds = state.nextDueSeconds
        wanted = state.providers.keys.reduce(into: [:]) { $0[$1] = state.wantedSets(for: $1) }
        let table = state.addressTable
        addresses = state.usedAddresses { _ in true }.reduce(into: [:]) {
            $0[$1] = table.entry(of: $1)
        }
        conflicts = table.conflicts
        duplicates = state.duplicateAddresses
        deviceConflicts = state.deviceConflicts(isListening: true, atSeconds: state.clockSeconds)
        publication = state.guests.mapValues { state.publicationStatus(of: $0.guest.id) }
        namelessness = state.guests.mapValues { state.missingName(of: $0.guest.id) }
        entries = Set(state.manualEntries)
        networks = state.networks.all()
    }
}
