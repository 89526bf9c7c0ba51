extension ForwardingPlan {
    /// PowerShell commands that add conditional forwarders on a DNS server, or NRPT rules on a
    /// client. Both can query port 53 only.
    var windows: Recipe { atUsualPort("Windows", windowsCommands) }

    private func windowsCommands(_ addresses: [String]) -> Recipe {
        let names = Self.powerShellList(zones.map(\.name))
        let suffixes = Self.powerShellList(zones.map { ".\($0.name)" })
        let removal = """
            delete the zones under Conditional Forwarders on a DNS server, or else run:
              Get-DnsClientNrptRule | Where-Object { "$($_.Namespace)" -in \(suffixes) } | \
            \(Self.ruleRemoval)
            """
        let short = """
            Run this on each computer. The list replaces the domain from DHCP, also away from home:
              Set-DnsClientGlobalSetting -SuffixSearchList "\(wholeSearchList(separator: "\", \""))"
            """
        let replication = """
            In Active Directory, -ReplicationScope Forest after \
            Add-DnsServerConditionalForwarderZone gives the zones to the other DNS servers too.
            """
        return Recipe(
            lines: [
                "# Paste this into PowerShell as an administrator: on your Windows DNS server, or",
                "# on each computer if you have none. It replaces what it added before.",
                "$zones = \(names)", "$agents = \(Self.powerShellList(addresses))",
                Self.windowsScript,
            ], removal: removal, shortNames: shortNames(short), notes: [replication])
    }

    /// Creates or updates the conditional forwarders or NRPT rules. Rules from earlier versions
    /// have no mark, so any rule for exactly one of the zones is replaced.
    private static let windowsScript = """
        if (Get-Service -Name DNS -ErrorAction SilentlyContinue) {
            foreach ($zone in $zones) {
                $present = Get-DnsServerZone -Name $zone -ErrorAction SilentlyContinue
                if (-not $present) {
                    Add-DnsServerConditionalForwarderZone -Name $zone -MasterServers $agents
                } elseif ($present.ZoneType -eq "Forwarder") {
                    Set-DnsServerConditionalForwarderZone -Name $zone -MasterServers $agents
                } else {
                    Write-Warning "$zone is this server's own zone, and stays. Give pipam another."
                }
            }
            Clear-DnsServerCache -Force
        } else {
            foreach ($zone in $zones) {
                Get-DnsClientNrptRule | Where-Object { "$($_.Namespace)" -eq ".$zone" } |
                    \(ruleRemoval)
                Add-DnsClientNrptRule -Namespace ".$zone" -NameServers $agents
            }
            Clear-DnsClientCache
        }
        """

    private static let ruleRemoval =
        "ForEach-Object { Remove-DnsClientNrptRule -Name $_.Name -Force }"

    private static func powerShellList(_ items: [String]) -> String {
        items.map { "\"\($0)\"" }.joined(separator: ", ")
    }
}
