extension ForwardingPlan {
    /// The choices of an owner whose router cannot forward one domain.
    var noResolver: Recipe {
        let choices = """
            If your router cannot forward \(mainDomain) to pipam, choose one of three ways.

            1. Set up each computer. This is the least work, but does not help phones.
                 pipamctl resolver macos
                 pipamctl resolver windows
                 pipamctl resolver systemd-resolved
               While the Proxmox host is down, only pipam's names fail. With systemd before 258,
               mistyped names hang too, also away from home.

            2. Use Tailscale. Every device that runs it gets the names, also away from home.
                 pipamctl resolver tailscale
               While the Proxmox host is down, only pipam's names fail.

            3. Run dnsmasq on this host, for every device in your network.
               While the Proxmox host is down, no name resolves at all, not even the internet's.
               Replace NEW with a free address outside the DHCP range, and ROUTER with the router's.
                 ip address replace NEW/32 dev vmbr0
                 mkdir -p /etc/dnsmasq.d
                 pipamctl resolver dnsmasq > /etc/dnsmasq.d/pipam.conf
                 printf '%s\\n' bind-dynamic listen-address=NEW no-resolv server=ROUTER \\
                   > /etc/dnsmasq.d/lan.conf
                 apt install dnsmasq
                 systemctl enable dnsmasq && systemctl restart dnsmasq
                 pipamctl resolver check --server NEW
               To keep the address, add the first command to vmbr0 in /etc/network/interfaces,
               after the word post-up. Then let the router's DHCP hand out NEW as the DNS server,
               and stop the router from announcing itself as one over IPv6.
               To take it out, undo the router's settings, and stop dnsmasq once leases are renewed.
            """
        let port = "Windows and Tailscale ask port 53 only, and pipam has another port here."
        let warning = "Never enter pipam as a second DNS server: names would fail at random."
        return Recipe(
            lines: [choices], removal: nil,
            shortNames: "Each pipamctl resolver command above says how.",
            notes: (usualAddresses.isEmpty ? [port] : []) + [warning])
    }
}
