package import Control

/// Networks, the search, and what the page and other programs ask for.
extension FakeService {
    private var lan: NetworkSummary {
        var network = NetworkSummary(prefix: "10.0.0.0/24")
        (network.name, network.description, network.isDeclared) = ("lan", "The office", true)
        (network.bridges, network.vlan, network.domain) = (["vmbr0"], 20, "example.com")
        (network.gateway, network.nameServers) = ("10.0.0.1", ["10.0.0.1"])
        network.ranges = [AddressBounds(first: "10.0.0.50", last: "10.0.0.99")]
        (network.size, network.used, network.available, network.conflicts) = (254, 2, 50, 1)
        return network
    }

    private var rows: [AddressRow] {
        var web = AddressHolder(.guest, name: "web1", evidence: "the guest agent")
        (web.vmid, web.status, web.interface, web.since) = (101, "running", "net0", time - 3_600)
        (web.mac, web.dnsName) = ("bc:24:11:00:01:01", "web1.example.com.")
        var clone = web
        (clone.vmid, clone.status, clone.dnsName) = (102, "stopped", nil)
        var (gateway, disputed, gap) = (
            AddressRow(address: "10.0.0.1"), AddressRow(address: "10.0.0.2"),
            AddressRow(address: "10.0.0.3")
        )
        gateway.holder = AddressHolder(.gateway, name: "", evidence: "declared")
        (disputed.holder, disputed.others, disputed.isConflict) = (web, [clone], true)
        (gap.last, gap.count) = ("10.0.0.254", 252)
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
        (answer.asked, answer.total) = (isFirst ? 128 : 254, 254)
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
        if outcome != .removed { (answer.network, answer.namedGuests) = (lan, 2) }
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
        (answer.guestCount, answer.addresses, answer.networks) = (
            answer.guests.count, [rows[1]], [lan]
        )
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
        (guest.tags, guest.pool, guest.node) = (["web"], "shop/eu", "pve1")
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
