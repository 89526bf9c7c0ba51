import ClusterState
import Inventory
import Logging
import StateStorage

/// Logs once which names and addresses of a guest are not published, and why, for operators who do
/// not run `pipam output`.
struct WithheldNameLogger {
    /// How many guests are checked at one time, since commands have to wait meanwhile.
    private static let guestsPerBatch = 256

    private let logger: Logger
    private var logged: [GuestID: Set<Publication.Finding>] = [:]

    init(logger: Logger) {
        self.logger = logger
    }

    /// Compares the findings of these guests, and of all that had some before, with the last ones.
    /// Findings that need no action, such as link-local addresses or guests that are not meant to
    /// be published, are only in `pipam output`.
    mutating func log(on stateStore: StateStore, checking ids: Set<GuestID>) async {
        let all = ids.union(logged.keys).sorted()
        for start in stride(from: 0, to: all.count, by: Self.guestsPerBatch) {
            let portion = all[start..<min(start + Self.guestsPerBatch, all.count)]
            // Keep no copy of the state: the next command would have to duplicate it.
            let statuses = await stateStore.read { state in
                portion.map { ($0, state.publicationStatus(of: $0)?.findings ?? []) }
            }
            for (id, findings) in statuses {
                log(findings.filter(\.reason.needsOperator), of: id)
            }
        }
    }

    private mutating func log(_ findings: [Publication.Finding], of id: GuestID) {
        for finding in findings where !(logged[id]?.contains(finding) ?? false) {
            logger.warning(
                "not published: \(finding.reason)",
                metadata: ["guest": "\(id)", "subject": "\(finding.subject)"])
        }
        logged[id] = findings.isEmpty ? nil : Set(findings)
    }
}

extension Withholding {
    /// Whether a guest stays without a name or address that it should have unless somebody acts.
    fileprivate var needsOperator: Bool {
        switch self {
        case .seenOnSeveralGuests, .addressHeld, .reverseNameKept, .illegalName, .tooLong,
            .outsideZones, .notTrusted, .discoveryName,
            .reserved, .staticName, .delegated, .staticZone, .nameHeld, .nameFull,
            .aliasWithoutTarget, .braked, .badSettings, .privateInPublicZone, .noName,
            .tooManyAddresses:
            true
        case .notRoutable, .selfAssigned, .tunnel, .skipped, .notAttached, .notPrimary, .notInUse,
            .notReported, .virtualRouter, .hostRoute, .movesAbout, .maturing, .onePerPrefix,
            .noMapping, .template, .ignored, .leftOut, .inTransition, .stopped, .destroyed,
            .noAddress, .hidden, .moved, .otherNICUnmapped, .otherNICBesideOwn, .rewritten,
            .unnamedNetwork, .givenUp, .heardInVain, .overridden, .linkDown:
            false
        }
    }
}
