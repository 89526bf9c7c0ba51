package import ClusterState
package import ConfigurationFiles
package import Control
package import Problems
import Synchronization
package import Threads

/// The status of each part of the agent, and the registry of their problems. Every part updates its
/// own.
package final class PartStatus: Sendable {
    /// The status of the Proxmox API as a source of guests.
    package struct Source: Sendable {
        /// When a collection last succeeded, in seconds since 1970.
        package var lastSuccessSeconds: UInt64?
        /// Why the last collection failed; `nil` if it succeeded.
        package var failure: Problem?
        /// What the last collection could not read.
        package var problems: [Problem] = []
        /// Privileges that the API token lacks.
        package var gaps: [Problem] = []
        /// Warnings from the check of the API token: what works, but may be unintended.
        package var cautions: [Problem] = []
        /// How many guests changed in the last collection that brought changes.
        package var lastChanged = 0
        /// How many guests the last `collect` did not reach in time.
        package var lastUnasked = 0
        /// How many guests the last `collect` left to other hosts.
        package var lastElsewhere = 0
        /// How many collections succeeded.
        package var collections: UInt64 = 0
        /// How many collections failed.
        package var failures: UInt64 = 0
        /// The configuration names no API, so only this host's observer reports guests.
        package var isOff = false

        fileprivate var allProblems: [Problem] {
            isOff ? [] : [failure].compactMap(\.self) + gaps + problems.joiningGuests + cautions
        }
    }

    /// The status of `pipam-observer`.
    package struct HostSource: Equatable, Sendable {
        /// When the observer last sent a message, in seconds since 1970.
        package var lastHeardSeconds: UInt64?

        /// Creates the status; without a time, the observer has sent nothing yet.
        package init(lastHeardSeconds: UInt64? = nil) {
            self.lastHeardSeconds = lastHeardSeconds
        }
    }

    /// The status of one of the agent's servers, such as the name server.
    package struct Listener: Sendable {
        /// The addresses that the server listens on; empty while it does not.
        package var endpoints: [String] = []
        /// The endpoint that an unknown program holds, if that keeps the server from listening.
        package var taken: StatusAnswer.TakenEndpoint?
        /// Whether the server leaves its port to another program, so nobody should wait for it.
        package var hasYielded = false

        /// Creates the status; without endpoints, the server is not listening.
        package init(endpoints: [String] = [], taken: StatusAnswer.TakenEndpoint? = nil) {
            self.endpoints = endpoints
            self.taken = taken
        }
    }

    /// The certificate of DNS over TLS.
    package struct ServerCertificate: Sendable {
        /// The certificate's validity period; `nil` while there is no certificate.
        package var dates: CertificateDates?
    }

    /// The result of the last check of all guests, which is slow in a large cluster.
    package struct GuestSurvey: Sendable {
        package let count: StatusAnswer.GuestCount
        /// The log index of the state that was checked.
        package let index: UInt64
        package let time: Range<ContinuousClock.Instant>
        /// Whether the check left out something that becomes a problem if it lasts.
        package let isUnsettled: Bool

        package init(
            count: StatusAnswer.GuestCount, index: UInt64, time: Range<ContinuousClock.Instant>,
            isUnsettled: Bool
        ) {
            self.count = count
            self.index = index
            self.time = time
            self.isUnsettled = isUnsettled
        }
    }

    /// The status of all parts at one moment.
    package struct Values: Sendable {
        /// When the agent started, in seconds since 1970.
        package let startedSeconds: UInt64
        /// The status of polling the Proxmox API.
        package fileprivate(set) var source = Source()
        /// The name server's listening status; `nil` when it is off.
        package var nameserver: Listener?
        /// The certificate of DNS over TLS; `nil` when that is off.
        package var certificate: ServerCertificate?
        /// The metrics server's listening status; `nil` when it is off.
        package var metrics: Listener?
        /// Foreman's Smart Proxy; `nil` when it is off.
        package var smartProxy: Listener?
        /// The settings that the web page was turned on with; `nil` while it is off.
        package var page: Configuration.Web?
        /// The status of each provider, keyed by its name.
        package var providers: [String: ProviderStatus] = [:]
        /// What `pipam-observer` reports on this host; `nil` where it is not expected.
        package var host: HostSource?
        package var guests: GuestSurvey?
        /// The address tags of this host's guests, keyed by VMID.
        package var addressTags: [UInt32: AddressTagsAnswer] = [:]
        /// The leader's last checks of the watched resolvers.
        package var resolvers: [ResolverStatus] = []
        /// The members whose state was not that of most others when they were last compared.
        package var divergentMembers: Set<NodeID> = []
        package fileprivate(set) var problems = ProblemRegistry()
    }

    /// Called with the problems that began or ended, and the part of the agent that owns them.
    package typealias ProblemListener =
        @Sendable (ProblemRegistry.Changes, ProblemRegistry.Owner) -> Void

    private let values: Mutex<Values>
    private let listener: ProblemListener
    /// Sent at every change, so that `ReadinessService` can notify systemd.
    package let changed = Signal()

    package init(startedSeconds: UInt64, listener: @escaping ProblemListener = { _, _ in }) {
        values = Mutex(Values(startedSeconds: startedSeconds))
        self.listener = listener
    }

    /// The status of all parts at this moment.
    package var current: Values { values.withLock { $0 } }

    /// Changes the status and sends `changed`.
    package func update(_ change: (inout sending Values) -> Void) {
        values.withLock { change(&$0) }
        changed.send()
    }

    /// Changes the status of the API, and sets the problems that follow from it.
    package func updateSource(_ change: (inout Source) -> Void) {
        update { change(&$0.source) }
        set(current.source.allProblems, of: .api)
    }

    /// Updates a provider's status with a report. Returns the conflicts that are new.
    @discardableResult
    package func recordProvider(
        _ report: PublishingReport, for request: PublishingRequest, atSeconds seconds: UInt64
    ) -> [ProviderStatus.NamedEntry] {
        defer { changed.send() }
        return values.withLock {
            $0.providers[report.provider]?.record(report, for: request, atSeconds: seconds) ?? []
        }
    }

    /// Sets what is muted, see `ProblemRegistry.mute`.
    package func mute(_ mutes: Mutes, on host: String) {
        values.withLock { $0.problems.mute(mutes, on: host) }
    }

    /// Replaces an owner's problems. Returns whether they differ from its former ones, so that a
    /// part that tries again and again logs a problem once.
    @discardableResult
    package func set(_ problems: [Problem], of owner: ProblemRegistry.Owner) -> Bool {
        values.withLock { values in
            guard problems != values.problems.problems(of: owner) else { return false }
            // Under the lock, so that events have the order of the changes.
            listener(
                values.problems.set(problems, of: owner, atSeconds: WallClock.nowSeconds()), owner)
            return true
        }
    }
}
