import HTTPClient
import Inventory
import Problems

/// Handles calls that failed.
extension Collector {
    mutating func handle(
        _ error: ProxmoxError, of call: Call, now: ContinuousClock.Instant, random: Double
    ) {
        switch error {
        case .tokenRefused, .unreachable, .untrusted, .unusableSettings, .seesNothing, .cancelled:
            stop(error)
        case .nodeUnreachable(let node, _): silence(node, error, now: now, random: random)
        case .refusedByNode(let node, let token):
            guard health.refuse(node) else {
                return handleRefusal(error, of: call, now: now, random: random)
            }
            silence(node, error, now: now, random: random)
            if isRefusedByAll {
                health.forgetRefusals()
                stop(.tokenRefused(token: token))
            }
        case .missing(_, _):
            // The guest has no configuration there. If it is not listed, it is gone; if it is
            // listed, it has just moved or been destroyed. A deleted vnet runs with its known
            // subnets until the change is applied, and then leaves the list of vnets.
            if case .presence(let place) = call { prove(place) }
        case .timedOut:
            // pveproxy waits longer for a dead node than we do.
            if let node = call.node, !call.waitsForGuest {
                let silent = ProxmoxError.nodeUnreachable(node: node, message: "\(error)")
                silence(node, silent, now: now, random: random)
            } else {
                handleRefusal(error, of: call, now: now, random: random)
            }
        case .forbidden:
            // A privilege that was granted on the guest itself ends with the guest.
            if case .presence(let place) = call { return askInSurvey(.vacancy(place)) }
            handleRefusal(error, of: call, now: now, random: random)
        case .refused, .malformed, .busy:
            handleRefusal(error, of: call, now: now, random: random)
        }
    }

    /// Whether the guests are on several nodes, and all of these refuse the token.
    private var isRefusedByAll: Bool {
        let nodes = Set(guests.values.map(\.entry.place.node))
        return nodes.count > 1 && health.isRefused(byAll: nodes)
    }

    /// Marks a node as unavailable, starts its backoff, and drops its waiting calls.
    private mutating func silence(
        _ node: String, _ error: ProxmoxError, now: ContinuousClock.Instant, random: Double
    ) {
        if health.fail(node, error, now: now, random: random) { touchGuests(on: node) }
        drop { $0.node == node }
    }

    private mutating func drop(where isDropped: (Call) -> Bool) {
        let dropped = queue.drop(where: isDropped)
        survey?.calls.subtract(dropped)
    }

    private mutating func handleRefusal(
        _ error: ProxmoxError, of call: Call, now: ContinuousClock.Instant, random: Double
    ) {
        switch call {
        case .agentInterfaces(let place), .containerInterfaces(let place):
            recordPoll(
                .unknown(reason: AddressSilence(Self.reason(error))), place, now: now,
                random: random)
        case .agentHostName:
            // The interfaces were read; a host name from before stays.
            break
        case .vacancy(let place):
            if case .refused(_, 400, _) = error {
                keep(place, "the cluster has a guest with its VMID")
            } else {
                cycle.problems.insert(Problem(.guest(VMID(place.vmid, at: site)), error))
            }
        case .configuration(let place), .presence(let place):
            cycle.problems.insert(Problem(.guest(VMID(place.vmid, at: site)), error))
        case .network(let node):
            cycle.problems.insert(Problem(subject(ofNode: node), error))
        case .subnets:
            // What was known of them stays. `PrivilegeCheck` reports a missing privilege.
            if case .refused(_, 500, _) = error { cycle.problems.insert(Problem(.api, error)) }
        case .assignedAddresses:
            // Proxmox before 8.1 has no such list.
            break
        case .version, .permissions, .resources, .clusterStatus, .options, .vnets, .zones:
            cycle.problems.insert(Problem(.api, error))
        }
    }

    /// Proxmox's reason for not answering about a guest, without path and status.
    private static func reason(_ error: ProxmoxError) -> String {
        switch error {
        case .refused(_, _, let message), .forbidden(_, let message): message
        case .unusableSettings, .unreachable, .untrusted, .tokenRefused, .nodeUnreachable,
            .refusedByNode, .seesNothing, .missing, .timedOut, .malformed, .busy, .cancelled:
            "\(error)"
        }
    }

    /// Ends the collection, since all other calls would fail in the same way.
    private mutating func stop(_ error: ProxmoxError) {
        guard cycle.failure == nil else { return }
        cycle.failure = error
        drop { _ in true }
        cycle.problems.insert(Problem(.api, error))
    }
}
