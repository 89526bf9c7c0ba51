import Control
import ControlText
import Glibc
import TerminalText

/// A change of the domain of existing names.
struct DomainChange: Hashable {
    let former: String
    let domain: String
    /// Other networks keep the former domain.
    var isFormerInUse = false

    /// How long the former names still work.
    static let days: UInt32 = 30

    /// Whether the former names can still work, by a DNAME record in a zone of its own (RFC 6672).
    /// Neither domain may be below the other.
    var keepsNames: Bool {
        !isFormerInUse && !domain.hasSuffix(".\(former)") && !former.hasSuffix(".\(domain)")
    }

    /// The date on which the former names end.
    var end: String { Wording.day(UInt64(clamping: time(nil)) + UInt64(Self.days) * 86_400) }

    /// The explanation that is shown before the change.
    var text: String {
        let again = "Afterwards, your resolver needs its configuration again: pipamctl resolver\n"
        if isFormerInUse { return "\nOnly their guests keep names under \(former).\n" + again }
        guard keepsNames else {
            return "\nNames under \(former) will no longer be answered.\n" + again
        }
        return """

            Names under \(former) work until \(end): a DNAME record redirects them to \(domain).
            \(again)Until it has that, the new names fail there, and the old ones can fail too.

            """
    }
}

/// Waits until the new settings are in force. Settings that would remove published names need a
/// person's approval, which is asked for here.
struct SettingsApproval {
    let client: ControlClient
    let change: DomainChange?
    /// This host's DNS name in the provisional domain; `nil` if a domain is already configured.
    private let initialName: String?
    /// The newest version of the cluster's settings, active or awaiting approval, before setup
    /// wrote anything; `nil` if the files do not change or the agent did not answer.
    private let earlier: UInt64?

    private static let interval = Duration.milliseconds(500)
    /// How long to allow for the agent to notice changed files. It reads them every five seconds,
    /// possibly from copies that are up to two seconds old.
    private static let checkInterval = Duration.seconds(10)
    private static let timeout = Duration.seconds(30)

    /// Reads the present version. This has to happen before any file is written.
    init(_ client: ControlClient, _ settings: SetupSettings, on host: SetupHost) async {
        self.client = client
        change = settings.domainChange
        let isFirst = (try? SetupSettings(host))?.domains.isEmpty ?? false
        initialName = isFirst ? "\(host.name.lowercased()).\(host.initialDomain)." : nil
        let answer = try? await client.answer(to: SettingsAPI.difference())
        earlier = settings.changed.isEmpty ? nil : answer.map { $0.held?.version ?? $0.version }
    }

    /// Returns once the settings are in force, or if no leader answers in time; `false` if they
    /// still wait for approval.
    ///
    /// - `agrees`: shows a text, and asks whether to continue.
    func run(agrees: (String) throws -> Bool) async throws -> Bool {
        // After an earlier change, a DNAME record leads away from this domain: remove it.
        if let change, change.keepsNames {
            let request = RecordRemoveRequest(
                name: change.domain, type: "DNAME", data: ["\(change.former)."],
                zone: change.domain)
            _ = try? await client.answer(to: RecordAPI.remove(request))
            // Its zone would expire later; it is empty now, unless somebody added records.
            _ = try? await client.answer(to: ZoneAPI.remove(.init(zone: change.domain)))
        }
        guard let held = await waiting() else {
            try await keepFormerNames()
            return true
        }
        let isExpected = held.first.allSatisfy { name in
            name.name == initialName
                || change.map { name.name.hasSuffix(".\($0.former).") } == true
        }
        guard try isExpected || agrees(text(held)) else {
            StandardStreams.complain(
                "pipamctl: the settings are written, but wait for approval, since they would "
                    + "remove published names; see pipamctl plan show, then run pipamctl plan "
                    + "apply --provider settings")
            return false
        }
        _ = try await client.answer(
            to: ProviderAPI.apply(.init(provider: PlanQuery.settingsProvider)))
        // All addresses get other names, and the brake would hold back so many changes.
        _ = try await client.answer(to: ProviderAPI.apply(.init(force: true, provider: "pipam")))
        try await keepFormerNames()
        return true
    }

    /// Polls until the agent has read the new settings. Returns them if they await approval; `nil`
    /// if they are in force, or on timeout.
    private func waiting() async -> HeldSettings? {
        let start = ContinuousClock.now
        while .now - start < Self.timeout {
            if let answer = try? await client.answer(to: SettingsAPI.difference()) {
                let hasChecked = earlier == nil || .now - start > Self.checkInterval
                let isNew = max(answer.version, answer.held?.version ?? 0) > earlier ?? 0
                if isNew || (hasChecked && answer.differences.isEmpty) { return answer.held }
            }
            // Cancelled only when the program ends.
            try? await Task.sleep(for: Self.interval)
        }
        return nil
    }

    /// After a change of domain, adds a temporary zone whose DNAME record redirects the old names.
    private func keepFormerNames() async throws {
        guard let change, change.keepsNames else { return }
        do {
            _ = try await client.answer(
                to: ZoneAPI.add(.init(zone: change.former, days: DomainChange.days)))
        } catch ControlError.unavailable {
            // A member with an older version does not support zones that expire.
            _ = try await client.answer(to: ZoneAPI.add(.init(zone: change.former)))
            StandardStreams.complain(
                """
                pipamctl: a host of the cluster has an older version, so remove the names under \
                \(change.former) by hand after \(change.end): pipamctl zone remove --with-records \
                \(change.former)
                """)
        }
        _ = try await client.answer(
            to: RecordAPI.add(
                .init(
                    name: change.former, type: "DNAME", data: ["\(change.domain)."],
                    zone: change.former, comment: "the former domain, until \(change.end)")))
    }

    private func text(_ held: HeldSettings) -> String {
        var text = "\nThese settings remove published names:\n"
        for name in held.first {
            let next = name.becomes.map { ", then \($0)" } ?? ""
            text += "  \(name.name)\(next)".printable + "\n"
        }
        if held.names > held.first.count { text += "  and others, \(held.names) in all\n" }
        return text + held.addressText
    }
}
