import ClusterState
import HostNetwork
import Inventory

/// Chooses the addresses of a guest's NICs. It is a pure function of the facts and the state, and
/// the only place that keeps what was known. `NICChoice` has the rule.
struct AddressChoice {
    private(set) var report: GuestReport
    /// The families whose addresses are out of sight, kept or not.
    private(set) var missing: Set<AddressFacts.Family> = []
    /// What the observer has to find out.
    private(set) var orders = PortOrders()

    /// - `judge`: learns which addresses the guest gets.
    init(_ facts: AddressFacts, judge: inout HearingJudge) {
        var facts = facts
        if !judge.rules.checksIPv6 { facts.ports = facts.ports?.mapValues(\.withoutIPv6Leases) }
        report = facts.report
        report.isChosen = true
        let nics = facts.nics
        missing = Set(nics.flatMap(\.awaited))
        if !missing.isSubset(of: facts.overdue) { report.addresses = .unknown(reason: .starting) }
        report.guest.hasBeenObserved =
            report.addresses == .observed
            || facts.known?.hasBeenObserved == true && nics.allSatisfy(\.newlyConfigured.isEmpty)
        report.guest.interfaces = nics.map(\.reported)
        for (index, nic) in nics.enumerated() {
            let choice = NICChoice(nic, of: report, judge: &judge)
            report.guest.interfaces[index] = choice.stored(judge)
            missing.formUnion(choice.outOfSight(judge))
            for link in choice.links(judge) {
                orders.contests += [link.contest(&judge)].compactMap(\.self)
                orders.checks += link.checks(&judge)
            }
            orders.checks += choice.ipv6Checks(judge)
        }
        report.guest.interfaces.removeAll { $0.isOtherNIC && $0.addresses.isEmpty }
        noteTimes(facts)
    }

    private mutating func noteTimes(_ facts: AddressFacts) {
        let nics = report.guest.interfaces
        let ipv4 = { (nic: GuestInterface) in
            nic.addresses(of: .ipv4).map(\.address.address).filter(\.isUsable)
        }
        let canBeSeen = facts.ports != nil || report.addresses != .unknown(reason: .agentDisabled)
        report.guest.isBooting = facts.boot == .underWay && canBeSeen && nics.flatMap(ipv4).isEmpty
        let runState =
            report.guest.runState == .unknown ? facts.known?.runState : report.guest.runState
        let mayHaveLease =
            runState == .stopped
            && nics.contains { $0.hasIPv6Lease || !ipv4($0).allSatisfy($0.isConfigured) }
        report.guest.stoppedAtSeconds =
            mayHaveLease ? min(facts.known?.stoppedAtSeconds ?? .max, facts.nowSeconds) : nil
    }
}
