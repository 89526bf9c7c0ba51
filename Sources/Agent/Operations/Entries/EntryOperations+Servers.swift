import AddressAllocation
import ClusterState
import Control
import ControlServing
import Inventory
import Monitor
import StateStorage

extension EntryOperations {
    /// How long the answer to an edit waits for IPAM servers.
    private static let serverDeadline = Duration.seconds(5)

    /// A warning if an IPAM server would keep the address that it gave to the entry, which the
    /// request removes or moves.
    func warning(beforeLeaving request: EntryRequest) async -> String? {
        let address = await store.read { state in
            (try? state.existingEntry(request).address).flatMap { state.isAllocated($0) ? $0 : nil }
        }
        let target = request.newAddress.flatMap { try? IPAddress.checked($0).address }
        guard let address, address.address != target else { return nil }
        return try? await withDeadline(Self.serverDeadline) { () throws(ControlError) in
            await claims.addressClaims.warning(beforeFreeing: address)
        }
    }

    /// The answer, with a warning if an IPAM server has the entry's address in use, or cannot tell.
    func askingServers(about answer: EditAnswer, _ request: EntryRequest) async -> EditAnswer {
        guard let number = answer.address.flatMap({ IPAddress($0) }) else { return answer }
        let domain = request.routingDomain.flatMap { RoutingDomain(spelled: $0) }
        let address = await store.read { $0.scoped(number, in: domain) }
        var answer = answer
        do throws(ControlError) {
            let server = try await withDeadline(Self.serverDeadline) { () throws(ControlError) in
                do throws(ClaimFailure) {
                    return try await claims.addressClaims.server(holding: address)
                } catch {
                    throw ControlError(error)
                }
            }
            guard let server else { return answer }
            answer.warnings.append(
                "\(address) is in use at \(server): check there that it is the same device")
        } catch {
            answer.warnings.append(
                "\(address) may be in use at an IPAM server, which could not be asked: "
                    + error.problem
            )
        }
        return answer
    }
}
