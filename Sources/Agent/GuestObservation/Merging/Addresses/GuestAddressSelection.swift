import ClusterState
import HostNetwork
import Inventory

/// Chooses the addresses of all of a guest's NICs, as a pure function of the facts and the cluster
/// state. Only this step carries earlier addresses forward. The rules are in `NICAddressSelection`.
struct GuestAddressSelection {
    private(set) var report: GuestReport
    /// The address families that the guest is expected to report but does not, whether or not their
    /// earlier addresses are still kept.
    private(set) var missingFamilies: Set<AddressFacts.Family> = []
    /// The address checks to request from the observer.
    private(set) var portChecks = PortChecks()

    /// Makes the choice, and records the accepted heard addresses in `validator`, so that later
    /// choices take them into account.
    init(_ facts: AddressFacts, validator: inout HeardAddressValidator) {
        report = facts.report
        report.isChosen = true
        let nics = facts.nics
        missingFamilies = Set(nics.flatMap(\.pendingConfiguredFamilies))
        if !missingFamilies.isSubset(of: facts.overdueFamilies) {
            report.addresses = .unknown(reason: .starting)
        }
        report.guest.hasBeenObserved =
            report.addresses == .observed
            || facts.stored?.hasBeenObserved == true && nics.allSatisfy(\.newlyConfigured.isEmpty)
        report.guest.interfaces = nics.map(\.reported)
        for (index, nic) in nics.enumerated() {
            let selection = NICAddressSelection(nic, of: report, validator: &validator)
            report.guest.interfaces[index] = selection.interfaceToStore(validator)
            missingFamilies.formUnion(selection.familiesInGracePeriod(validator))
            for link in selection.links {
                portChecks.changeChecks += [link.changeCheck(&validator)].compactMap(\.self)
                portChecks.livenessChecks += link.checks(&validator)
            }
            portChecks.livenessChecks += selection.ipv6Checks(validator)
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
        report.guest.isBooting = facts.boot == .booting && canBeSeen && nics.flatMap(ipv4).isEmpty
        let runState =
            report.guest.runState == .unknown ? facts.stored?.runState : report.guest.runState
        let mayHaveLease =
            runState == .stopped
            && nics.contains { $0.hasIPv6Lease || !ipv4($0).allSatisfy($0.isConfigured) }
        report.guest.stoppedAtSeconds =
            mayHaveLease ? min(facts.stored?.stoppedAtSeconds ?? .max, facts.nowSeconds) : nil
    }
}
