import ClusterState
import HostNetwork
import Inventory

/// Chooses the addresses of all of a guest's NICs, as a pure function of the facts and the cluster
/// state. Only this step carries earlier addresses forward. The rules are in `NICChoice`.
struct AddressChoice {
    private(set) var report: GuestReport
    /// The address families that the guest is expected to report but does not, whether or not their
    /// earlier addresses are still kept.
    private(set) var missing: Set<AddressFacts.Family> = []
    /// The address checks to request from the observer.
    private(set) var orders = PortOrders()

    /// Makes the choice, and records the accepted heard addresses in `validator`, so that later
    /// choices take them into account.
    init(_ facts: AddressFacts, validator: inout HeardAddressValidator) {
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
            let choice = NICChoice(nic, of: report, validator: &validator)
            report.guest.interfaces[index] = choice.stored(validator)
            missing.formUnion(choice.familiesInGracePeriod(validator))
            for link in choice.links {
                orders.changeChecks += [link.changeCheck(&validator)].compactMap(\.self)
                orders.checks += link.checks(&validator)
            }
            orders.checks += choice.ipv6Checks(validator)
        }
        report.guest.interfaces.removeAll { $0.isOtherNIC && $0.addresses.isEmpty }
        recordTimes(facts)
    }

    private mutating func recordTimes(_ facts: AddressFacts) {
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
