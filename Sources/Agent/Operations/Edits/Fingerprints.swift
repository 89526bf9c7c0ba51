import ClusterState
import Control
import Inventory

// A request names what its user saw by a checksum, which is the same on every host.

extension UInt32 {
    /// A CRC-32 of rows of text, used to detect changes since the user saw them; 0 for no rows.
    init(fingerprintOf lines: [[String]]) {
        self = Checksum.crc32(lines.flatMap { "\($0.joined(separator: "\t"))\n".utf8 }[...])
    }
}

extension ManualEntry {
    var fingerprint: UInt32 { .init(fingerprintOf: [["\(address) \(sinceSeconds)"], phrases]) }
}

extension GuestEntry {
    /// A checksum of the guest's identity and of what the operator has set for it, used to detect
    /// changes since the user saw the guest.
    var fingerprint: UInt32 {
        let macs = guest.interfaces.filter { !$0.isOtherNIC }.compactMap { $0.mac?.description }
        let hidden = hiding.map { ["hidden", $0.comment] } ?? []
        let identity = [guest.id.incarnation, guest.name ?? ""]
        return .init(fingerprintOf: [identity, macs, guest.overrides.phrases, hidden])
    }
}

extension AddedNetwork {
    var fingerprint: UInt32 {
        let lists = [network.gateways, network.nameServers].map { "\($0)" }
        let ranges = [network.ranges, network.dhcpRanges].map { "\($0)" }
        let rest = "\(network.prefix) \(names) \(network.vlan?.number ?? 0)"
        let optional: [NetworkField] = [
            .reserved, .probe, .description, .group, .sdnZone, .searchDomain,
        ]
        let more = optional.compactMap { field in
            network.text(of: field).map { [field.rawValue, $0] }
        }
        return .init(fingerprintOf: [lists, ranges, network.bridges, [rest]] + more)
    }
}

extension PlanAnswer {
    /// The answer with a checksum of the changes that an approval would apply. New records are left
    /// out, since they remove nothing and keep coming in a busy cluster.
    func fingerprinted() throws(ControlError) -> Self {
        let lines = plans.flatMap { plan -> [[String]] in
            let waiting = plan.isApproved ? [] : plan.groups.flatMap(\.steps)
            let steps = plan.held.flatMap(\.steps) + waiting.filter { $0.action != .create }
            let zone: [[String]] = plan.isApproved ? [] : [[plan.provider, plan.zone]]
            return zone + steps.flatMap { [[$0.name, $0.type], $0.from, $0.to] }
        }
        let held = String(decoding: try JSONText.encode([settings]), as: UTF8.self)
        var answer = self
        answer.fingerprint = UInt32(fingerprintOf: lines + [[held]])
        return answer
    }
}

extension ControlError {
    static func changedSinceSeen(_ subject: String) -> Self {
        .conflict(
            "\(subject) has changed since it was shown, so nothing was done",
            remedy: "look at it again")
    }
}
