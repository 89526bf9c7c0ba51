package import Control
import Inventory

/// Networks, the search, and what the page and other programs ask for.
extension FakeService {
    private var lan: NetworkSummary {
        var network = NetworkSummary(prefix: "10.0.0.0/24")
        network.name = "lan"
        network.description = "The office"
        network.isDeclared = true
        network.bridges = ["vmbr0"]
        network.vlan = 20
        network.domain = "example.com"
        network.guestDomain = "example.com"
        network.gateway = "10.0.0.1"
        network.nameServers = ["10.0.0.1"]
        network.ranges = [AddressBounds(first: "10.0.0.50", last: "10.0.0.99")]
        network.size = 254
        network.used = 2
        network.available = 50
        network.conflicts = 1
        return network
    }

    private var rows: [AddressRow] {
        var web = AddressHolder(.guest, name: "web1", evidence: "the guest agent")
        web.vmid = 101
        web.status = "running"
        web.interface = "net0"
        web.since = time - 3_600
        web.mac = "bc:24:11:00:01:01"
        web.dnsName = "web1.example.com."
        var clone = web
        clone.vmid = 102
        clone.status = "stopped"
        clone.dnsName = nil
        var gateway = AddressRow(address: "10.0.0.1")
        var disputed = AddressRow(address: "10.0.0.2")
        var gap = AddressRow(address: "10.0.0.3")
        gateway.holder = AddressHolder(.gateway, name: "", evidence: "declared")
        disputed.holder = web
        disputed.others = [clone]
        disputed.isConflict = true
        gap.last = "10.0.0.254"
        gap.count = 252
        return [gateway, disputed, gap]
    }

    package func networks() async throws(ControlError) -> NetworkListAnswer {
        NetworkListAnswer(index: 42, networks: [lan])
    }

    package func scanNetwork(
        _ request: NetworkScanRequest
    ) async throws(ControlError) -> NetworkScanAnswer {
        var answer = NetworkScanAnswer(
            index: 42, prefix: lan.prefix, host: "pve1", sender: "10.0.0.5")
        let isFirst = request.from == nil
        answer.asked = isFirst ? 128 : 254
        answer.total = 254
        answer.next = isFirst ? "10.0.0.129" : nil
        answer.devices = isFirst ? [.init(address: "10.0.0.9", mac: "02:00:00:00:00:09")] : []
        return answer
    }

    package func addNetwork(
        _ request: NetworkRequest
    ) async throws(ControlError) -> NetworkChangeAnswer {
        changed(request.network, .added)
    }

    package func setNetwork(
        _ request: NetworkRequest
    ) async throws(ControlError) -> NetworkChangeAnswer {
        changed(request.network, .changed)
    }

    package func removeNetwork(
        _ request: NetworkRequest
    ) async throws(ControlError) -> NetworkChangeAnswer {
        changed(request.network, .removed)
    }

    private func changed(_ name: String, _ outcome: NetworkChangeAnswer.Outcome)
        -> NetworkChangeAnswer
    {
        var answer = NetworkChangeAnswer(
            index: 42, outcome: outcome, name: name, prefix: lan.prefix)
        if outcome != .removed {
            answer.network = lan
            answer.namedGuests = 2
        }
        return answer
    }

    package func network(_ query: NetworkQuery) async throws(ControlError) -> NetworkAnswer {
        guard [lan.name, lan.prefix].contains(query.network) else {
            throw .notFound("no network is named \(query.network)", remedy: "pipamctl network list")
        }
        return NetworkAnswer(
            index: 42, time: time, network: lan, conflicts: rows.filter(\.isConflict), rows: rows)
    }

    package func search(_ query: SearchQuery) async throws(ControlError) -> SearchAnswer {
        var answer = SearchAnswer(index: 42, time: time)
        answer.guests = try await guests(GuestQuery()).guests
        answer.guestCount = answer.guests.count
        answer.addresses = [rows[1]]
        answer.networks = [lan]
        answer.records = [
            SearchAnswer.Record(name: "printer.example.com.", type: "A", data: ["10.0.0.9"])
        ]
        return answer
    }

    package func hosts() async throws(ControlError) -> HostListAnswer {
        HostListAnswer(index: 42, hosts: [HostListAnswer.Host(name: "pve1")])
    }

    package func inventory(_ choice: GuestChoice) async -> AnsibleInventory {
        AnsibleInventory(await namedGuests(choice))
    }

    package func targets(_ choice: GuestChoice) async -> [PrometheusTarget] {
        await namedGuests(choice).filter { $0.status == "running" }.map {
            PrometheusTarget($0, port: choice.port)
        }
    }

    /// The guests that have a name, sorted by VMID.
    private func namedGuests(_ choice: GuestChoice) async -> [NamedGuest] {
        var guest = NamedGuest(vmid: 101, name: "web1.example.com", address: "10.0.0.2")
        guest.tags = ["web"]
        guest.pool = "shop/eu"
        guest.node = "pve1"
        return [guest]
    }

    package func makeLink() async throws(ControlError) -> LinkAnswer {
        LinkAnswer(url: "https://pve1:8053/#link=0123", expiresAt: time + 600)
    }

    package func sendTestMail() async throws(ControlError) -> TestMailAnswer {
        TestMailAnswer(recipient: "root@localhost", isEnabled: false)
    }

    package func redeemLink(_ code: String) async throws(ControlError) -> LinkOwner {
        guard code == "0123" else { throw .notFound("the link was used", remedy: "pipamctl web") }
        return LinkOwner(user: "root")
    }
}
