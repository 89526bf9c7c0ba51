import ClusterState
import HostNetwork
import Inventory

/// What ends an address, in the order in which it is applied. docs/reference/name-rules.md has a
/// row for each. The silence of a whole guest is not among them.
enum AddressEnd: String, CaseIterable {
    case prefixEnded = "prefix ended"
    case moved
    case notReported = "not reported"
    case reconfigured
    case leaseOver = "lease over"
    case newLease = "new lease"
    case notAnswering = "not answering"
    case missing
    case outweighed
}

extension NICChoice {
    /// The cause that the state keeps of an address; `nil` if it forgets the address.
    func storedCause(of found: GuestAddress, endedBy rule: AddressEnd, _ judge: HearingJudge)
        -> EndedAddress.Cause?
    {
        switch rule {
        case .prefixEnded: .prefixEnded
        case .moved: .moved
        case .leaseOver where isLeasedToOther(found, judge): .leasedToOther
        case .leaseOver: leftBehind.contains(found) ? .leaseOver : .leaseRunOut
        case .notAnswering: found.kind == .ipv4 ? nil : .notAnswering
        case .notReported, .reconfigured, .newLease, .missing, .outweighed: nil
        }
    }

    func addresses(endedBy rule: AddressEnd, _ judge: inout HearingJudge) -> [GuestAddress] {
        switch rule {
        case .prefixEnded: interface.addresses(of: .ipv6).filter { isInEndedPrefix($0, judge) }
        case .moved: leftOnFormerLink(judge)
        case .notReported: notReported(judge)
        case .reconfigured: reconfigured
        case .leaseOver:
            leftBehind.filter {
                isLeasedToOther($0, judge) || isReusedAfterLease($0.address.address, judge)
            } + ipv6(checkedAs: .leaseRunOut)
        case .newLease: links(judge).flatMap { $0.displacedByLease() } + displacedIPv6Leases
        case .notAnswering: links(judge).flatMap { $0.notAnswering() } + silentIPv6(judge)
        case .missing: links(judge).flatMap { $0.missing(&judge) } + missingIPv6(judge)
        case .outweighed: links(judge).flatMap { $0.outweighed(&judge) } + superseded(&judge)
        }
    }

    private func notReported(_ judge: HearingJudge) -> [GuestAddress] {
        guard facts.isSeen, !earlier.isEmpty else { return [] }
        let kept = Set(
            withoutSuccessor.filter {
                !facts.guest.overdue.contains(facts.family(of: $0))
                    || prefixStatus(of: $0, judge) == .deprecated
            })
        return earlier.filter { !kept.contains($0) }
    }

    /// The former addresses of which the guest is seen with no other of their kind. They stay for a
    /// minute: a guest that starts waits for DHCP, and people remove an address before they add the
    /// next.
    private var withoutSuccessor: [GuestAddress] {
        guard facts.isSeen, !earlier.isEmpty, !guest.isInTransition else { return [] }
        let kinds = Set(
            facts.reported.addresses.filter(\.origin.isObserved).map(\.kind) + [.linkLocal])
        return earlier.filter { $0.origin != .neighbour && !kinds.contains($0.kind) }
    }

    /// The families whose minute runs. It does not while their router has deprecated the prefix.
    func outOfSight(_ judge: HearingJudge) -> [AddressFacts.Family] {
        withoutSuccessor.filter { prefixStatus(of: $0, judge) != .deprecated }.map(facts.family)
    }

    /// What was seen, if the configuration has taken it back or has a new address of its family;
    /// and what was only heard or hinted at, if a configured address counts.
    private var reconfigured: [GuestAddress] {
        guard !earlier.isEmpty else { return [] }
        let follows = facts.followsConfiguration
        let new = facts.newlyConfigured.map(\.family)
        let former = (facts.former?.addresses ?? []).filter(\.origin.isConfigured).map(
            \.address.address)
        let counting = interface.addresses.filter(counts).map(\.address.address.family)
        return earlier.filter { found in
            let address = found.address.address
            guard found.origin.isObserved else {
                return tag(of: address) == nil && counting.contains(address.family)
            }
            return follows && !facts.reported.has(address)
                && (former.contains(address)
                    || !address.isLinkLocal && new.contains(address.family))
        }
    }

    /// The addresses that a stopped guest may have leased.
    private var leftBehind: [GuestAddress] {
        guard facts.guest.known?.runState == .stopped, let former = facts.former else { return [] }
        return earlier.filter { found in
            (found.kind == .ipv4 || isIPv6Lease(found))
                && !former.isConfigured(found.address.address)
        }
    }

    private func isLeasedToOther(_ found: GuestAddress, _ judge: HearingJudge) -> Bool {
        leftBehind.contains(found)
            && judge.isLeasedToOther(found.address.address, on: interface, than: guest)
    }

    private func isReusedAfterLease(_ address: IPAddress, _ judge: HearingJudge) -> Bool {
        guard let known = facts.guest.known, let stop = known.stoppedAtSeconds,
            let end = facts.former?.lease(of: address)?.end(afterStopAt: stop)
        else { return false }
        return end <= facts.guest.nowSeconds
            && judge.isReused(address, on: interface, ofStopped: known)
    }

    /// The hint, if the neighbour table has another. A heard IPv6 address outside the preferred
    /// prefixes, if the NIC has a later one, or one inside them.
    private func superseded(_ judge: inout HearingJudge) -> [GuestAddress] {
        let preferred = preferredIPv6(judge)
        let later = laterIPv6(&judge) + [hint].compactMap(\.self)
        let since = { (found: GuestAddress) in
            heard.first { $0.address == found.address.address }?.sinceSeconds ?? 0
        }
        return interface.addresses.filter { found in
            // While the WAN is down, a former prefix may look better than the present one.
            let better =
                later
                + preferred.filter {
                    since($0) >= since(found) || prefixStatus(of: found, judge) != .deprecated
                }
            return found.origin <= .neighbour && !preferred.contains(found) && !isIPv6Lease(found)
                && better.contains { $0.kind == found.kind && $0 != found }
        }
    }
}
