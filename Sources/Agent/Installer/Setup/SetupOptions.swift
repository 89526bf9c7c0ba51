package import Inventory
package import ProviderDescriptors

/// The values of `pipamctl setup`'s command line. What is `nil` or empty is asked for, or stays.
package struct SetupOptions {
    package var domain: String?
    package var networks: [CIDR] = []
    package var listen: [Endpoint] = []
    package var resolver: String?
    package var readsAgents: Bool?
    package var listensToGuests: Bool?
    package var servesPage: Bool?
    package var showsProxmoxCertificate: Bool?
    package var followsAccessList: Bool?
    package var sendsMail: Bool?
    package var writesAddressTags: Bool?
    /// The URL of Proxmox's API on another host.
    package var url: String?
    /// The file with that API's token; "-" is standard input.
    package var tokenFile: String?
    package var fingerprint: String?
    /// The providers whose lists of zones are to get the domain.
    package var extendedProviders: [ProviderKind] = []
    package var replacesToken = false
    /// How long to wait for a guest's name to resolve.
    package var nameTimeout = Duration.zero
    /// The content of `tokenFile`, once it has been read.
    var token: String?

    package init() {}

    /// Whether an option decides which names there are, or where they are answered.
    var changesNames: Bool {
        [domain, resolver, url].contains { $0 != nil } || !networks.isEmpty || !listen.isEmpty
            || replacesToken
    }

    /// Whether any on/off option, such as `--web` or `--no-notify`, was given.
    var hasSwitch: Bool {
        [
            readsAgents, listensToGuests, servesPage, showsProxmoxCertificate, followsAccessList,
            sendsMail, writesAddressTags,
        ].contains { $0 != nil }
    }
}
