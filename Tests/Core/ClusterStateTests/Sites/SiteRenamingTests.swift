import Inventory
import TestSupport
import Testing
import Zones

@testable import ClusterState

/// A site's new name reaches all that the state has, and changes nothing else.
@Suite struct SiteRenamingTests {
    @Test(arguments: seeds(1...4))
    func noValueKeepsTheOldName(seed: UInt64) throws {
        let office = TwoSites.Site.office.id
        let log = try RandomLog(seed: seed, levels: Level.v080...Level.v080)
        for step in log.steps where step.state.index.isMultiple(of: 20) {
            let renamed = step.state.renamingSite(.lone, to: office)
            #expect(Set(Self.places(of: .lone, in: renamed)) == [], "index \(step.state.index)")
            #expect(renamed.zones.zones == step.state.zones.zones)
            #expect(renamed.renamingSite(office, to: .lone).snapshot() == step.state.snapshot())
        }
    }

    /// The paths of the properties that have a site, found by reflection.
    private static func places(of site: SiteID, in value: Any, at path: String = "") -> [String] {
        if let found = value as? SiteID { return found == site ? [path] : [] }
        // These are large, or have their site beside them.
        if value is [UInt8] || value is DomainName || value is SDNEntry { return [] }
        return Mirror(reflecting: value).children.flatMap { label, child in
            places(of: site, in: child, at: label.map { "\(path).\($0)" } ?? path)
        }
    }
}
