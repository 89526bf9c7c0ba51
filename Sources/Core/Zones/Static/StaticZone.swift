package import Inventory

/// A zone that holds static records only: what its SOA record says, and when it expires. Missing
/// values are as in the zones of the settings.
package struct StaticZone: Hashable, Sendable {
    /// The primary name server (SOA MNAME).
    package var primary: DomainName?
    /// The mail address of whoever is responsible, as a name (SOA RNAME).
    package var contact: DomainName?
    /// The times of an SOA record.
    package var times: Times?
    /// When the zone is removed with all its records, in seconds since 1970; `nil` for never.
    package var endsAtSeconds: UInt64?

    /// The four timers of an SOA record (RFC 1035 section 3.3.13) and its TTL, in seconds.
    package struct Times: Hashable, Sendable {
        /// How often secondaries check the serial.
        package var refresh: UInt32
        /// How soon secondaries retry after a failed refresh.
        package var retry: UInt32
        /// How long secondaries keep answering without a successful refresh.
        package var expire: UInt32
        /// How long a negative answer may be kept (RFC 2308 section 4).
        package var negative: UInt32
        /// The SOA record's own TTL, which also limits negative answers (RFC 2308 section 3); `nil`
        /// for the value of `negative`.
        package var ttl: UInt32?

        package init(
            refresh: UInt32, retry: UInt32, expire: UInt32, negative: UInt32, ttl: UInt32? = nil
        ) {
            self.refresh = refresh
            self.retry = retry
            self.expire = expire
            self.negative = negative
            self.ttl = ttl
        }
    }

    package init(
        primary: DomainName? = nil, contact: DomainName? = nil, times: Times? = nil,
        endsAtSeconds: UInt64? = nil
    ) {
        self.primary = primary
        self.contact = contact
        self.times = times
        self.endsAtSeconds = endsAtSeconds
    }

    /// The SOA, except its serial.
    ///
    /// - Parameter usual: what the zone would have from the settings.
    func authority(usual: Zone.Authority) -> Zone.Authority {
        var authority = usual
        if let primary { authority.primary = primary }
        if let contact { authority.contact = contact }
        if let times {
            authority.times.refresh = times.refresh
            authority.times.retry = times.retry
            authority.times.expire = times.expire
            authority.times.negative = times.negative
            authority.ttlSeconds = times.ttl
        }
        return authority
    }
}
