import ClusterState
import Control
import Inventory
import Monitor
import Problems
import Records
import Zones

extension JoinCollision {
    /// Words a collision, with the command that ends it at the joining installation.
    init(_ collision: SiteCollision, at home: String) {
        let (thing, command) = Self.words(for: collision.own)
        self.init("\(thing), but at \(home) \(collision.obstacle)", remedy: "\(command)")
    }

    private static func words(for thing: SiteCollision.Thing) -> (String, ShellCommand) {
        switch thing {
        case .claim(let claim):
            (
                "\(claim.address) is claimed for \(claim.holder)",
                claim.releaseCommand(showingKey: true)
            )
        case .entry(let entry):
            (
                "\(entry.address) has an entry" + (entry.name.map { " for \($0.undotted)" } ?? ""),
                """
                pipamctl address remove \(entry.address.address) \
                \(words: entry.address.routingDomain.option)
                """
            )
        case .record(let key):
            (
                "\(key.owner.undotted) has a record of type \(key.type)",
                "pipamctl record remove \("\(key.owner)") \("\(key.type)")"
            )
        case .dynamicRecord(let key, let name):
            (
                "the key \(name) has written \(key.owner.undotted)",
                "pipamctl record remove \("\(key.owner)") \("\(key.type)") --key \(name)"
            )
        case .guestName(let number, let text, let isAlias):
            (
                "guest \(number) has the \(isAlias ? "alias" : "name") \(text)",
                "pipamctl guest unset \(number) \(words: isAlias ? ["--alias", text] : ["--name"])"
            )
        case .key(let name): ("there is a key \(name)", "pipamctl key remove \(name)")
        }
    }

    /// What an installation has that no site can: signed zones, and settings that only home has.
    static func settings(of own: ReplicatedState, beside home: String) -> [JoinCollision] {
        let signed = own.zones.signed.keys.sorted().map { apex in
            JoinCollision(
                "the zone \(apex.undotted) is signed, and its keys cannot come along",
                remedy: "pipamctl zone dnssec disable \(apex.undotted)")
        }
        return signed
            + own.fileSettings.keysOfHome.map { key in
                JoinCollision(
                    "the setting \(key) counts only in the file of \(home)",
                    remedy: "put \(key) into the settings there, and take it out of those here")
            }
    }
}
