/// The advice on search lists. A search list affects every name that a computer looks up, so it is
/// never among the lines to paste.
extension ForwardingPlan {
    /// The search list to recommend: a placeholder for the user's present domain, which pipam does
    /// not know, and then the guests' domains. This order keeps existing short names working.
    func wholeSearchList(separator: String) -> String {
        (["PRESENT-DOMAIN"] + searchDomains).joined(separator: separator)
    }

    /// Advice on setting the DNS search list, for a resolver that is not known to be a DHCP server.
    var shortNamesByDHCP: String {
        shortNames(
            """
            Let your DHCP server hand out this search list (option 119), or set it on each \
            computer, on Linux in /etc/resolv.conf:
              search \(wholeSearchList(separator: " "))
            """)
    }

    /// Appends the caveats about the search list's order to `steps`, which say how to set the list.
    func shortNames(_ steps: String) -> String {
        """
        \(steps)
        PRESENT-DOMAIN is what your computers search now, such as lan. Keep it first. While the \
        Proxmox host is off, mistyped names then take up to 20 seconds to fail, and a program \
        that asks for IPv6 first waits as long for a name that has only IPv4.
        If your present domain has a wildcard, ssh web1 leads to that wildcard. Use full names \
        then, or put \(mainDomain) first. \(Self.costOfSearchingFirst)
        """
    }

    /// The warning against putting pipam's domain first in the DNS search list.
    static let costOfSearchingFirst = """
        In that order, your other short names (ssh nas) hang for up to 20 seconds or fail while \
        the host is off.
        """
}
