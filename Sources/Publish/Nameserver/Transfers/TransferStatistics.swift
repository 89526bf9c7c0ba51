package import Inventory
package import Records

/// Statistics of zone transfers and NOTIFY messages since the name server started.
package struct TransferStatistics: Sendable {
    /// How often each event happened.
    package let events: [TransferEvent: UInt64]
    /// The number of transfers in progress.
    package let underWay: Int
    /// The NOTIFY status of each secondary, in the order of the settings.
    package let secondaries: [SecondaryStatus]
}

/// Which NOTIFY messages one secondary has acknowledged, refused or left unanswered, and which
/// zones it lags behind in.
package struct SecondaryStatus: Hashable, Sendable {
    /// A secondary has lacked our serial of a zone for too long, and has not got a later one.
    package struct Lag: Hashable, Sendable {
        /// The serial that it serves; `nil` if it does not have the zone.
        package var served: SerialNumber?
        /// The latest of its requests, if this host keeps refusing them.
        package var refusal: TransferRefusal?
        /// Whether this host broke off a transfer to it that took too long.
        package var hasTimedOut = false
    }

    /// The secondary's address and port for NOTIFY messages.
    package let endpoint: Endpoint
    /// The TSIG key that its transfers need.
    package var key: DomainName?
    /// The serial of the last NOTIFY that the secondary acknowledged, keyed by zone.
    package var heard: [DomainName: SerialNumber] = [:]
    /// The number of unanswered NOTIFY messages since the last acknowledged one, keyed by zone.
    package var unheard: [DomainName: Int] = [:]
    /// The secondary's refusal of the last NOTIFY, keyed by zone.
    package var refusals: [DomainName: NotifyRefusal] = [:]
    /// The secondary's serials that are ahead of ours, from another primary, keyed by zone. It
    /// transfers no changes of these zones.
    package var ahead: [DomainName: SerialNumber] = [:]
    /// The zones that it lags behind in. A zone whose serial it does not tell is not among them.
    package var lags: [DomainName: Lag] = [:]
    /// Whether the secondary gets no NOTIFY because we listen on no address of its IP family.
    package var isOutOfReach = false

    /// How many unanswered NOTIFY messages (half a minute) make a secondary count as silent.
    package static let maximumUnanswered = 6

    /// Whether the secondary left `maximumUnanswered` NOTIFY messages of some zone unanswered.
    package var isSilent: Bool { unheard.values.contains { $0 >= Self.maximumUnanswered } }

    /// The first zone, by name, whose NOTIFY the secondary keeps refusing, with the refusal.
    package var lastingRefusal: (zone: DomainName, refusal: NotifyRefusal)? {
        refusals.filter(\.value.isLasting).min { $0.key < $1.key }.map { ($0.key, $0.value) }
    }

    /// The number of zones whose last NOTIFY the secondary refused or did not answer.
    package var unheardZones: Int { Set(unheard.keys).union(refusals.keys).count }
}

/// A zone transfer that ended or was refused, for the log.
package struct TransferNote: Hashable, Sendable {
    package let event: TransferEvent
    /// The zone; `nil` if there is no such zone, or it does not matter.
    package let zone: DomainName?
    package let client: IPAddress?
}
