import ClusterState
import Control
import Inventory

/// A capability that needs a minimum cluster feature level, with the error to show below that
/// level.
///
/// A new operation needs nothing here: `Editor` and `ControlStore` refuse its command by
/// `Command.Body.level`. The named features have words of their own, or are refused before there
/// is a command.
struct Feature {
    private let level: UInt32
    private let refusal: @Sendable (_ present: UInt32) -> ControlError

    func isAvailable(at present: UInt32) -> Bool { present >= level }

    /// Throws if a cluster of this level lacks the feature.
    func require(at present: UInt32) throws(ControlError) {
        guard isAvailable(at: present) else { throw refusal(present) }
    }

    /// Throws if a cluster of this level cannot take the command.
    static func require(for command: Command.Body, at present: UInt32) throws(ControlError) {
        guard command.level > present else { return }
        for feature in named(in: command) { try feature.require(at: present) }
        try task("do this", level: command.level).require(at: present)
    }

    /// The features that a command uses and that have error messages of their own.
    private static func named(in command: Command.Body) -> [Feature] {
        switch command {
        case .claim(let claim):
            named(in: claim.key) + (claim.guest == nil ? [] : [edit("a claim for a certain guest")])
                + (claim.followsGuest ? [addressTable("a claim that follows its guest")] : [])
        case .settleClaim(let settlement): named(in: settlement.key)
        case .importZone: [zoneExpiry]
        case .keyed(.replaceSecret): [version5("replacing a secret needs")]
        case .changeNetwork: [networkAmendments]
        default: []
        }
    }

    /// The features that this kind of claim key needs.
    private static func named(in key: ClaimKey) -> [Feature] {
        switch key {
        case .mac, .token: []
        case .owned: [addressTable("a claim that belongs to a user")]
        case .id: [edit("a claim with an id")]
        }
    }
}

extension Feature {
    static let hiding = task("hide guests", level: Level.v020)
    static let forgettingProviders = task("forget providers", level: Level.v020)
    static let zoneUndo = Feature(level: Level.v020) {
        .unavailable(
            "zone undo needs cluster level 2; the cluster is at level \($0)", remedy: everyMember)
    }
    private static let zoneExpiry = Feature(level: Level.v020) {
        .unavailable(
            "a zone that expires needs cluster level 2; the cluster is at level \($0)",
            remedy: "upgrade every member, or add the zone without an expiry and remove it by hand")
    }
    static let restoring = task("restore backups", level: Level.v030)
    static let keys = task("have keys", level: Level.v040)
    static let scanning = Feature(
        level: Level.v040, "a scan needs level 4, and a member runs an earlier version",
        remedy: allHosts)
    private static let networkAmendments = Feature(
        level: Level.v060, "this change of a network needs version 0.6.0 on every host",
        remedy: "\(olderHosts), or use pipamctl network add or the settings file")
    static let watchingResolvers = Feature(
        level: Level.v060, "watching resolvers needs version 0.6.0 on every host",
        remedy: olderHosts)
    static let linksWithoutHost = Feature(
        level: Level.v060, "such a link needs version 0.6.0 on every host",
        remedy: "\(olderHosts), or give a whole URL")
    static let links = version5("links need")
    static let entryAliases = version5("aliases of entries need")
    static let muting = version5("muting needs")
    static let keyRecords = version5("changing a key's records needs")

    /// One of the edits of level 4, such as "guest set".
    static func edit(_ name: String) -> Feature {
        Feature(
            level: Level.v040,
            "\(name) has to wait for the upgrade: it needs version 0.4.0 on every host",
            remedy: olderHosts)
    }

    static func addedNetworks(settingsPath: String) -> Feature {
        Feature(
            level: Level.v040,
            "networks can be added by command once every host runs version 0.4.0",
            remedy: "\(olderHosts), or declare the network in \(settingsPath)")
    }

    /// A feature of claims that needs level 3. `name` describes it in the error message.
    private static func addressTable(_ name: String) -> Feature {
        Feature(
            level: Level.v030,
            "\(name) needs a newer version of pipam on every host (level 3), and a member runs an "
                + "earlier version", remedy: allHosts)
    }

    /// A feature of version 0.5.0. `words` begins the error message, as in "links need".
    private static func version5(_ words: String) -> Feature {
        Feature(level: Level.v050, "\(words) version 0.5.0 on every host", remedy: olderHosts)
    }

    /// A feature whose error message begins "this cluster cannot `task` yet".
    private static func task(_ task: String, level: UInt32) -> Feature {
        Feature(
            level: level, "this cluster cannot \(task) yet, since a member runs an older version",
            remedy: everyMember)
    }

    private static let everyMember = "upgrade every member: pipamctl cluster members shows them"
    private static let allHosts = "upgrade all hosts; pipamctl cluster members shows their versions"
    private static let olderHosts =
        "upgrade the hosts that pipamctl cluster members shows with an older one"

    private init(level: UInt32, _ problem: String, remedy: String) {
        self.init(level: level) { _ in .unavailable(problem, remedy: remedy) }
    }
}
