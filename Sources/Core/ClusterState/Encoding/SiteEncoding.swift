import ClusterMessages
import Inventory
import SwiftProtobuf

extension SiteID {
    /// Reads a field that is empty for the lone site. `place` names it for the error.
    init(field: String, _ place: String) throws(ClusterStateError) {
        self = field.isEmpty ? .lone : try FieldReading.require(SiteID(field), place)
    }
}

extension SiteAddition {
    init(_ message: MessageAddSite) throws(ClusterStateError) {
        self.init(
            try FieldReading.require(SiteID(message.site), "add_site.site"),
            beside: try FieldReading.require(SiteID(message.home), "add_site.home"))
    }

    var message: MessageAddSite {
        .with {
            $0.site = site.name
            $0.home = home.name
        }
    }
}

extension ReplicatedState {
    /// The sites other than home, for a snapshot.
    var siteRecords: [SnapshotRecord] {
        sites.others.sorted().map { site in
            var message = MessageSite()
            message.name = site.name
            message.sdn = sdn.publishing(at: site).message
            if let whole = sdn.fullChange(at: site) { message.sdnNetworks = whole.message }
            return .site(message)
        }
    }

    mutating func restore(_ message: MessageSite) throws(ClusterStateError) {
        let site = try FieldReading.require(SiteID(message.name), "site.name")
        guard sites.home != .lone, !sites.contains(site) else {
            throw .invalidValue(field: "site.name")
        }
        sites.others.insert(site)
        sdn.apply(try SDNChange(message.sdnNetworks), at: site)
        sdn.setPublishing(try SDNPublishing(message.sdn), at: site)
    }
}
