extension ForwardingPlan {
    /// Both methods of Windows query port 53 only.
    var windows: Recipe { atUsualPort("Windows", windowsCommands) }

    private func windowsCommands(_ addresses: [String]) -> Recipe {
        let servers = addresses.map { "\"\($0)\"" }.joined(separator: ", ")
        let names = zones.map { "\"\($0.name)\"" }.joined(separator: ", ")
        let script = """
            $zones = \(names)
            $agents = \(servers)

            # In PowerShell as an administrator, on the DNS server. In a domain,
            # -ReplicationScope Forest gives the zones to the other servers too.
            foreach ($zone in $zones) {
                Add-DnsServerConditionalForwarderZone -Name $zone -MasterServers $agents
            }
            Clear-DnsServerCache -Force

            # Without a DNS server of one's own, instead, on each computer:
            foreach ($zone in $zones) {
                Add-DnsClientNrptRule -Namespace ".$zone" -NameServers $agents
            }
            Clear-DnsClientCache
            """
        let domains = searchDomains.map { "\"\($0)\"" }.joined(separator: ", ")
        return Recipe(
            lines: [script],
            shortNames: "run this on each computer, with your present search domains added to the "
                + "list:\n  Set-DnsClientGlobalSetting -SuffixSearchList \(domains)")
    }
}
