import ClusterState
import Control
import Inventory
import Monitor

extension GuestAnswer.Heard {
    /// An address seen in a VM's traffic, as the API shows it.
    /// - Parameter objection: why the interface could not have the address, if it does not have it.
    init(_ heard: HeardAddress, on interface: GuestInterface, objection: HeardAddressRejection?) {
        let evidence =
            switch heard.evidence {
            case .lease, .grant: "a DHCP lease"
            case .request: heard.address.isIPv4 ? "ARP requests" : "neighbour discovery"
            case .traffic: "the source of its packets"
            case .announcement: "gratuitous ARP"
            case .reply: "ARP replies"
            }
        let family = interface.addresses.filter {
            $0.address.address.family == heard.address.family && !$0.address.address.isLinkLocal
                && !$0.isGivenUp
        }
        let other = family.first.map { "\($0.address.address) is known from \($0.origin.sentence)" }
        let counts = family.contains { $0.address.address == heard.address }
        self.init(
            address: "\(heard.address)", evidence: evidence, since: heard.sinceSeconds,
            reason: counts ? nil : objection?.description ?? other ?? "another address is preferred"
        )
        vlan = heard.tag.map { Int($0.number) }
    }
}

extension GuestAnswer.Question {
    /// The outcome of asking a guest by ARP which address it uses, as the API shows it.
    init(_ question: ARPCheckResult) {
        let old = question.old.map(\.description)
        let answer =
            switch question.answer {
            case .new: "only \(question.new) answered"
            case .old: "only \(old ?? "the old address") answered"
            case .both: "both answered"
            case .unclear: "no address answered every time"
            case .any: "it also answers for others' addresses, so its answer proves nothing"
            }
        self.init(
            addresses: [old, "\(question.new)"].compactMap(\.self), answer: answer,
            time: question.seconds)
    }
}
