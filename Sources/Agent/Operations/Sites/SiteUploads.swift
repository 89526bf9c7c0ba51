import Control
import Inventory
import Synchronization

/// At home: the states of invited sites, while their parts come.
final class SiteUploads: Sendable {
    /// The most that are under way. One more ends the others, which then have to start again.
    private static let limit = 4

    private let states = Mutex<[SiteID: [UInt8]]>([:])

    /// Stores a part. The first one starts anew.
    func append(_ part: some Collection<UInt8>, at position: Int, of site: SiteID)
        throws(ControlError)
    {
        let isStored = states.withLock { states in
            if position == 0 {
                if states.count >= Self.limit { states = [:] }
                states[site] = []
            }
            guard states[site]?.count == position,
                position + part.count <= SiteRequest.stateLimitOctets
            else { return false }
            states[site]?.append(contentsOf: part)
            return true
        }
        guard isStored else { throw Self.lost }
    }

    /// The whole state, which is forgotten here.
    func take(_ octets: Int, of site: SiteID) throws(ControlError) -> [UInt8] {
        guard let state = states.withLock({ $0.removeValue(forKey: site) }), state.count == octets
        else { throw Self.lost }
        return state
    }

    private static let lost = ControlError.unavailable(
        "home has lost a part of this installation's data", remedy: "run the same command again")
}
