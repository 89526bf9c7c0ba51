extension ForwardingPlan {
    /// Commands that create a file in /etc/resolver for each zone. Such a file allows three
    /// servers, and one port for all (resolver(5)). They run in `sh`, since Terminal's zsh treats
    /// `#` as a command.
    var macOS: Recipe {
        let port = endpoints.first?.port ?? NameServerEndpoint.usualPort
        let servers = endpoints.filter { $0.port == port }.prefix(3).map {
            "'nameserver \($0.address)'"
        }
        let content = (servers + ["'port \(port)'"]).joined(separator: " ")
        let files = zonesWithoutSlash.map { "/etc/resolver/\($0.name)" }
        return Recipe(
            lines: [
                "# Paste all of this, from sudo down to END, into Terminal on each Mac.",
                "mkdir -p /etc/resolver",
            ] + files.map { #"printf '%s\n' \#(content) > \#($0)"# },
            removal: "run:\n  sudo rm \(files.joined(separator: " "))",
            shortNames: shortNames(
                """
                Enter these in System Settings > Network > Details > DNS > Search Domains. They \
                replace the domain from DHCP, also away from home:
                  \(wholeSearchList(separator: " "))
                """),
            notes: ["Test it with ping. dig and nslookup do not read these files."],
            isCheckable: false, interpreter: "sudo sh")
    }
}
