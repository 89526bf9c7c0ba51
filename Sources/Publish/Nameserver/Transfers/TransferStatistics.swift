package import Inventory
package import Records

/// What happened to transfers and notices since the name server began.
package struct TransferStatistics: Sendable {
    /// How often each event happened.
    package let events: [TransferEvent: UInt64]
    /// Transfers that go on now.
    package let underWay: Int
    /// How far each secondary was notified, in the order of the settings.
    package let secondaries: [SecondaryStatus]

    package init(
        events: [TransferEvent: UInt64], underWay: Int, secondaries: [SecondaryStatus]
    ) {
        self.events = events
        self.underWay = underWay
        self.secondaries = secondaries
    }
}

/// How far one secondary was notified of our zones' changes.
package struct SecondaryStatus: Hashable, Sendable {
    /// Where notices are sent to.
    package let endpoint: Endpoint
    /// The serial of the last notice that it took, by zone.
    package var heard: [DomainName: SerialNumber]
    /// How many notices it has not answered since, by zone.
    package var unheard: [DomainName: Int]
    /// Its refusal of the last notice, by zone.
    package var refusals: [DomainName: NotifyRefusal] = [:]
    /// Zones that it has at a later serial than we, from another server: it copies no change.
    package var ahead: [DomainName: SerialNumber] = [:]
    /// We listen at no address of its family, IPv4 or IPv6, so it gets no notices.
    package var isOutOfReach = false

    /// After so many notices without an answer, half a minute, somebody has to look.
    package static let maximumUnanswered = 6

    package init(
        endpoint: Endpoint, heard: [DomainName: SerialNumber] = [:],
        unheard: [DomainName: Int] = [:]
    ) {
        self.endpoint = endpoint
        self.heard = heard
        self.unheard = unheard
    }

    /// It did not answer several notices of a zone.
    package var isSilent: Bool { unheard.values.contains { $0 >= Self.maximumUnanswered } }

    /// The first zone of which it refuses notices again and again.
    package var lastingRefusal: (zone: DomainName, refusal: NotifyRefusal)? {
        refusals.filter(\.value.isLasting).min { $0.key < $1.key }.map { ($0.key, $0.value) }
    }

    /// How many zones have a last notice that it refused or did not answer.
    package var unheardZones: Int { Set(unheard.keys).union(refusals.keys).count }
}

/// A transfer that came to its end, or that somebody was refused.
package struct TransferNote: Hashable, Sendable {
    package let event: TransferEvent
    /// The zone; `nil` if there is no such zone, or it does not matter.
    package let zone: DomainName?
    package let client: IPAddress?
}
