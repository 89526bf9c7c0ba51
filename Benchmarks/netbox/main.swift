import Glibc
import HTTPClient
import Inventory
import JSON
import NetBox
import Planning

// Writes guests to the NetBox of PIPAM_NETBOX_TEST ("URL TOKEN"), and prints how long it took.
//
//     netbox-bench GUESTS PLAIN
//
// The provider writes GUESTS. PLAIN machines are written one by one before and after that, as
// a script would: machine, interface, address, primary address. Then nothing changes, then one
// guest does. Prints name=value lines, and removes what was written one by one.

guard CommandLine.arguments.count == 3, let count = Int(CommandLine.arguments[1]),
    let plain = Int(CommandLine.arguments[2]), let variable = getenv("PIPAM_NETBOX_TEST")
else { preconditionFailure("usage: PIPAM_NETBOX_TEST=\"URL TOKEN\" netbox-bench GUESTS PLAIN") }
let words = String(cString: variable).split(separator: " ").map(String.init)
let url = words[0]
let secret = words[1]

func settings() -> NetBoxSettings {
    guard let token = Secret(secret) else { preconditionFailure("no token") }
    let cluster = ClusterID(high: .random(in: 0 ... .max), low: .random(in: 0 ... .max))
    var settings = NetBoxSettings(
        baseURL: url, token: token, cluster: cluster,
        clusterName: "bench \(cluster.description.prefix(8))")
    settings.fields = Set(NetBoxField.Choice.allCases)
    settings.timeout = .seconds(600)
    return settings
}

func address(_ number: Int, in network: Int) -> String {
    "10.\(network).\(number / 250).\(number % 250 + 1)"
}

func guest(_ number: Int) -> IPAMGuest {
    let id = GuestID(vmid: VMID(UInt32(1_000 + number), at: .lone), incarnation: "bench")
    var guest = IPAMGuest(id: id, kind: .qemu, name: "vm\(number)", runState: .running)
    guest.virtualCPUs = 2
    guest.memoryBytes = 2 << 30
    guard let address = IPAddress(address(number, in: 77)) else {
        preconditionFailure("no address \(number)")
    }
    let shown = IPAMGuest.Address(
        scoped: ScopedAddress(address), prefixLength: 16,
        name: DomainName("vm\(number).example.com"))
    guest.interfaces = [
        IPAMGuest.Interface(
            key: "net0", mac: MACAddress(bits: 0xBC24_1100_0000 + UInt64(number)), vlan: nil,
            isEnabled: true, addresses: [shown])
    ]
    guest.primary = [shown.scoped]
    return guest
}

// MARK: One by one

let client = try HTTPClient()

func call(_ method: HTTPRequest.Method, _ path: String, _ body: JSONValue?) async throws -> Int {
    var request = HTTPRequest(
        method, "\(url)/api/\(path)",
        headers: [
            ("Authorization", secret.hasPrefix("nbt_") ? "Bearer \(secret)" : "Token \(secret)"),
            ("Content-Type", "application/json"),
        ], body: body?.octets)
    request.deadline = .seconds(600)
    let response = try await client.send(request)
    guard response.isSuccess else {
        preconditionFailure("\(path): \(String(decoding: response.body, as: UTF8.self))")
    }
    return response.body.isEmpty ? 0 : try JSONValue(parsing: response.body)["id"]?.integer ?? 0
}

/// Returns the seconds for each machine, and their numbers at NetBox.
func writeOneByOne(
    _ numbers: Range<Int>, cluster: Int
) async throws -> (seconds: Double, made: [Int]) {
    var made: [Int] = []
    let start = ContinuousClock.now
    for number in numbers {
        let vm = try await call(
            .post, "virtualization/virtual-machines/",
            .object([
                "name": .string("plain\(number)"), "cluster": .integer(cluster),
                "status": .string("active"), "vcpus": .integer(2), "memory": .integer(2_048),
            ]))
        let interface = try await call(
            .post, "virtualization/interfaces/",
            .object(["virtual_machine": .integer(vm), "name": .string("net0")]))
        let address = try await call(
            .post, "ipam/ip-addresses/",
            .object([
                "address": .string("\(address(number, in: 78))/16"),
                "assigned_object_type": .string("virtualization.vminterface"),
                "assigned_object_id": .integer(interface),
            ]))
        _ = try await call(
            .patch, "virtualization/virtual-machines/\(vm)/",
            .object(["primary_ip4": .integer(address)]))
        made.append(vm)
    }
    return (seconds(since: start) / Double(numbers.count), made)
}

func seconds(since start: ContinuousClock.Instant) -> Double {
    let time = (ContinuousClock.now - start).components
    return Double(time.seconds) + Double(time.attoseconds) / 1e18
}

func report(_ name: String, _ value: Double, digits: Double = 100) {
    print("\(name)=\((value * digits).rounded() / digits)")
}

// MARK: The provider

func run(_ request: IPAMPlanRequest) async throws -> Int {
    let plan = try await provider.plan(request)
    precondition(plan.conflicts.isEmpty, "in the way: \(plan.conflicts[0])")
    let outcome = await provider.write(plan.steps) { () throws(ProviderError) in }
    if let failure = outcome.failure { throw failure }
    precondition(outcome.refused.isEmpty, "refused: \(outcome.refused.first.debugDescription)")
    return plan.steps.count
}

let configuration = settings()
let setup = try NetBoxSetup(configuration)
for field in try await setup.missingFields() { try await setup.make(field) }
let provider = try NetBoxProvider(configuration)
let all = (0..<count).map(guest)
var guests = Dictionary(uniqueKeysWithValues: all.map { ($0.id, $0) })

let type = try await call(
    .post, "virtualization/cluster-types/",
    .object([
        "name": .string(configuration.clusterName + " plain"),
        "slug": .string("plain-\(configuration.cluster.description.prefix(8))"),
    ]))
let cluster = try await call(
    .post, "virtualization/clusters/",
    .object(["name": .string(configuration.clusterName + " plain"), "type": .integer(type)]))

let before = try await writeOneByOne(0..<plain, cluster: cluster)
let start = ContinuousClock.now
_ = try await run(IPAMPlanRequest(.bringIntoStep, guests: guests))
let filled = seconds(since: start)
let after = try await writeOneByOne(plain..<2 * plain, cluster: cluster)
report("netbox_fill_seconds", filled)
let each = (before.seconds + after.seconds) / 2
report("netbox_plain_seconds_per_vm", each, digits: 1_000)
report("netbox_speedup", each * Double(count) / filled)

var requests = provider.requests
let writes = try await run(IPAMPlanRequest(.bringIntoStep, guests: guests))
print("netbox_steady_requests=\(provider.requests - requests)")
print("netbox_steady_writes=\(writes)")

guests[all[0].id]?.virtualCPUs = 4
requests = provider.requests
_ = try await run(IPAMPlanRequest(.bringIntoStep, guests: guests, only: [all[0].id]))
print("netbox_one_change_requests=\(provider.requests - requests)")

for vm in before.made + after.made {
    _ = try await call(.delete, "virtualization/virtual-machines/\(vm)/", nil)
}
_ = try await call(.delete, "virtualization/clusters/\(cluster)/", nil)
_ = try await call(.delete, "virtualization/cluster-types/\(type)/", nil)
