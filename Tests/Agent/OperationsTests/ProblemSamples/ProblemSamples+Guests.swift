import AgentStatus
import Inventory
import Problems
import Testing

@testable import AgentTestSupport
@testable import ClusterState
@testable import Monitor
@testable import Operations
@testable import Proxmox

extension ProblemSamples {
    private static let sample = SampleCluster()

    static func guests() throws -> [Sample] {
        let web = try sample.report(101, "web1", ["10.0.5.1/24"])
        var stopped = try sample.report(226, "old", ["10.0.5.1/24"])
        stopped.guest.runState = .stopped
        let state = try state([
            web, silent(200, .agentDisabled), silent(201, .agentNotRunning),
            silent(202, .agentNotRunning),
            silent(220, .locked), silent(221, .notAskedYet),
            sample.report(222, "web_1", ["10.0.5.222/24"]),
            sample.report(223, "web1", ["10.0.5.223/24"]),
            sample.report(224, "web3", ["10.0.5.3/24"]),
            sample.report(225, "clone", ["10.0.5.3/24"]), stopped,
            sample.report(230, "db.prod.example.com", ["10.0.5.230/24"]),
            sample.report(253, "far", ["192.168.6.2/24"]),
        ])
        let problems = try [
            NamelessGuests(state).notices, state.conflictProblems, named(web.guest),
            heard(web.guest, in: state),
        ]
        return try problems.joined().map {
            Sample(problem: $0, explainer: ProblemExplainer(state: state))
        } + listened()
    }

    /// More VMs without a guest agent than are explained one by one.
    private static func listened() throws -> [Sample] {
        var bridge = HostLink(name: "vmbr0", kind: .bridge(hasVLANs: false))
        bridge.addresses = [try #require(InterfaceAddress("10.0.5.250/24"))]
        var state = try state((200...205).map { try silent($0, .agentDisabled) })
        _ = try state.apply(
            Command(
                .reportLinks(HostLinks(node: "pve1", links: [bridge], hasPendingChanges: false)),
                atSeconds: now))
        return [ListeningChoice.chosen, .undecided].flatMap { choice in
            NamelessGuests(state, listening: choice).notices.map {
                Sample(problem: $0, explainer: ProblemExplainer(state: state, listening: choice))
            }
        }
    }

    private static func named(_ guest: Guest) throws -> [Problem] {
        let own = try address("10.0.5.1")
        let crowded = [Problem.tooManyAddresses(101), .tooManyAddresses(224)].joiningGuests
        return crowded + [
            .guestNotListed(101, doubt: "but node pve1 has its configuration"),
            .tokenMissing(for: [guest.id], labels: guest.label),
            .guestsNotBack([guest.id], labels: guest.label, untilSeconds: now),
            .guestPrefixEnded(guest, address: try address("2001:db8:a:1::53"), key: nil),
            .guestAddressReused(guest, address: own, by: try mac(), leaseEnd: now),
            .guestAddressContradicted(
                guest, set: try address("10.0.5.229"), found: own, on: "net0",
                source: "its guest agent"),
            .guestCopied(guest, of: 104, which: .stopped),
            .guestAliasTaken(
                guest, alias: "films", name: try name("films.example.com"), holder: "first (CT 196)"
            ),
            .networkDrift(
                of: "net0 of \(guest.label)",
                "the configuration says vmbr0, but the NIC is on no bridge", others: 0,
                guests: [guest.id]),
            .addressTagRemoved(from: 101, label: guest.label, tags: ["ip-10.0.5.1"]),
            .addressTagsFailing(
                of: guest.label, reason: "its helper does not answer", isHelperDown: true),
        ]
    }

    private static func heard(_ guest: Guest, in state: ReplicatedState) throws -> [Problem] {
        let hearing = HearingProblems(state: state, asks: nil)
        let nic = guest.interfaces[0]
        let own = try address("10.0.5.1")
        let other = HeardAddress(try address("10.0.5.251"), evidence: .reply, sinceSeconds: now)
        let objections: [HeardAddressRejection] = [.onlyReply, .gateway, .otherMAC(try mac())]
        return objections.map {
            hearing.notice(
                about: guest, RefusedAddress(interface: nic, heard: other, objection: $0))
        } + [
            hearing.notice(
                about: guest,
                UnconfirmedAddressChange(old: own, new: other.address, sinceSeconds: now), on: nic
            ),
            hearing.notice(about: guest, unanswered: nic, at: own),
            hearing.notice(about: guest, silent: own, on: nic),
        ]
    }

    private static func silent(_ vmid: UInt32, _ reason: AddressSilence) throws -> GuestReport {
        var report = try sample.report(vmid, "vm\(vmid)", [])
        report.addresses = .unknown(reason: reason)
        return report
    }

    /// The guests appear one after the other, so that the first keeps its name and address.
    private static func state(_ reports: [GuestReport]) throws -> ReplicatedState {
        var state = ReplicatedState()
        let start: [Command.Body] = [.found(sample.id), .configure(try sample.settings())]
        for body in start + reports.map({ .reportGuests([$0]) }) {
            _ = try state.apply(Command(body, atSeconds: now))
        }
        return state
    }
}
