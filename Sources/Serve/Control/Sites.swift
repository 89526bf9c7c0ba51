/// The operations on sites: Proxmox installations that are one pipam.
/// - Group: cluster
package enum SiteAPI {
    /// List the sites.
    /// - ID: listSites
    package static let list = ControlOperation<Void, SiteListAnswer>(
        .get("/v1/sites", reading: .stale, remote: .readOnly))

    /// Make a token that lets one Proxmox installation become a site.
    ///
    /// Root at that site can then change everything, so this needs root.
    /// - ID: inviteSite
    /// - Example: {site: lab, home: office}
    package static let invite = ControlOperation<SiteInviteRequest, SiteInviteAnswer>(
        .post("/v1/sites/invite", access: .root), defaults: .init(site: ""),
        fields: [
            Field("site", \.site, .site).required(), Field("home", \.home, .site),
            Field(
                "expires_seconds", \.expiresSeconds,
                .number(ClusterTokenRequest.expirySecondsBounds)),
        ])

    /// Ask the home that made a token to take this installation as a site.
    ///
    /// Root then has to pass `switch` to `pipam switch-cluster`, as `pipamctl site join` does.
    /// - ID: joinAsSite
    /// - Example: {token: pipam1-abc, dry_run: true}
    package static let join = ControlOperation<SiteJoinRequest, SiteJoinAnswer>(
        .post("/v1/sites/join", access: .root), defaults: .init(token: ""),
        fields: [
            Field("token", \.token, .text(ClusterTokenAnswer.maximumOctets)).required(),
            Field("separate", \.separate, .texts(256, length: FieldRule.maximumNetworkOctets)),
            Field("dry_run", \.dryRun, .flag),
        ])

    /// Take this site out, and prepare the state with which it goes on alone.
    ///
    /// Root then has to pass `switch` to `pipam switch-cluster`, as `pipamctl site leave` does.
    /// - ID: leaveAsSite
    /// - Example: {dry_run: true}
    package static let leave = ControlOperation<SiteLeaveRequest, SiteLeaveAnswer>(
        .post("/v1/sites/leave", access: .root), defaults: .init(),
        fields: [Field("force", \.force, .flag), Field("dry_run", \.dryRun, .flag)])

    /// Remove a site with its members, guests and claims.
    /// - ID: removeSite
    /// - Example: {site: lab, dry_run: true}
    package static let remove = ControlOperation<SiteRemoveRequest, SiteRemoveAnswer>(
        .post("/v1/sites/remove", access: .root, membersMayAsk: true, answeredBy: .leader),
        defaults: .init(site: ""),
        fields: [Field("site", \.site, .site).required(), Field("dry_run", \.dryRun, .flag)])

    /// Make another site home: its hosts get the votes, and its settings count.
    /// - ID: setHomeSite
    /// - Example: {site: lab, dry_run: true}
    package static let setHome = ControlOperation<SiteHomeRequest, SiteHomeAnswer>(
        .post("/v1/sites/set-home", access: .root, membersMayAsk: true, answeredBy: .leader),
        defaults: .init(site: ""),
        fields: [Field("site", \.site, .site).required(), Field("dry_run", \.dryRun, .flag)])

    /// Compare this host's settings file with the settings that all sites share.
    /// - ID: compareSiteSettings
    package static let settings = ControlOperation<Void, SiteSettingsAnswer>(
        .get("/v1/sites/settings", reading: .stale, membersMayAsk: true))

    /// Say what the users of a site's Proxmox may do.
    /// - ID: setSite
    /// - Example: {site: lab, logins: look}
    package static let set = ControlOperation<SiteSetRequest, SiteListAnswer>(
        .post("/v1/sites/set", access: .root), defaults: .init(site: "", logins: .nothing),
        fields: [
            Field("site", \.site, .site).required(), Field("logins", \.logins, .word).required(),
        ])
}

/// What the users of a site's Proxmox may do at most, by their roles there.
package enum SiteLogins: String, Codable, Hashable, Sendable, CaseIterable {
    case nothing, look, change
}

/// The body of `POST /v1/sites/invite`.
package struct SiteInviteRequest: Hashable, Sendable {
    /// The name that the new site gets.
    package var site: String
    /// The name that this installation gets if it has none yet; by default `proposedName` of the
    /// list of sites.
    package var home: String?
    /// How long the token is valid, 60...86,400 seconds.
    package var expiresSeconds = ClusterTokenRequest.defaultExpirySeconds

    package init(site: String) { self.site = site }
}

/// The body of `POST /v1/sites/join`.
package struct SiteJoinRequest: Hashable, Sendable {
    /// The token that `POST /v1/sites/invite` made at home.
    package var token: String
    /// The prefixes that stand for another network here than at the other sites.
    package var separate: [String] = []
    /// Only say what would happen. The token stays valid.
    package var dryRun = false

    package init(token: String) { self.token = token }
}

/// The body of `POST /v1/sites/leave`.
package struct SiteLeaveRequest: Hashable, Sendable {
    /// Leave even if home cannot be told.
    package var force: Bool
    /// Only say what would happen.
    package var dryRun: Bool

    package init(force: Bool = false, dryRun: Bool = false) {
        self.force = force
        self.dryRun = dryRun
    }
}

/// The body of `POST /v1/sites/remove`.
package struct SiteRemoveRequest: Hashable, Sendable {
    package var site: String
    /// Only say what would go.
    package var dryRun: Bool

    package init(site: String, dryRun: Bool = false) {
        self.site = site
        self.dryRun = dryRun
    }
}

/// The body of `POST /v1/sites/set-home`.
package struct SiteHomeRequest: Hashable, Sendable {
    package var site: String
    /// Only say what is missing.
    package var dryRun: Bool

    package init(site: String, dryRun: Bool = false) {
        self.site = site
        self.dryRun = dryRun
    }
}

/// The body of `POST /v1/sites/set`.
package struct SiteSetRequest: Hashable, Sendable {
    package var site: String
    package var logins: SiteLogins

    package init(site: String, logins: SiteLogins) {
        self.site = site
        self.logins = logins
    }
}
