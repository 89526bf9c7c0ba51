extension Problem {
    /// An operation that carries out a remedy. The web page shows it as a button.
    package enum Action: Hashable, Sendable {
        /// Give a network a domain, or no names on purpose.
        case nameNetwork(ProposedNetwork)
        /// Set a guest's address by hand.
        case setAddress
        /// Give a guest another name in DNS.
        case rename
        /// Stop publishing a guest.
        case hide
        /// Approve the first plans of a provider.
        case approve
        /// Read what is held back, and let it pass.
        case reviewPlan
        /// Give up the guests that are not back after a restore.
        case forgetMissing
        /// Let a guest take the place of another one; each is a VMID as people write it.
        case moveGuest(from: String, to: String)
        /// Move an entry to the address at which its device was seen.
        case moveEntry(from: String, to: String, routingDomain: String)
        /// Show a resolver's configuration. `recipe` names its program, if that is known.
        case configureResolver(recipe: String?)
    }

    /// Suggested settings for a network, offered by the `nameNetwork` action.
    package struct ProposedNetwork: Hashable, Sendable {
        package let name: String
        package let prefix: String
        package let routingDomain: String
        /// A domain that the cluster has already; `nil` if it has none.
        package let domain: String?

        package init(name: String, prefix: String, routingDomain: String, domain: String?) {
            self.name = name
            self.prefix = prefix
            self.routingDomain = routingDomain
            self.domain = domain
        }
    }
}
