extension ForwardingPlan {
    /// A file in /etc/resolver takes three servers, and one port for all (resolver(5)).
    var macOS: Recipe {
        let port = endpoints.first?.port ?? NameServerEndpoint.usualPort
        let servers = endpoints.filter { $0.port == port }.prefix(3).map {
            "'nameserver \($0.address)'"
        }
        let content = (servers + ["'port \(port)'"]).joined(separator: " ")
        let files = zonesWithoutSlash.map {
            #"printf '%s\n' \#(content) | sudo tee /etc/resolver/\#($0.name)"#
        }
        return Recipe(
            lines: [
                "# Paste these commands into Terminal on each Mac.", "sudo mkdir -p /etc/resolver",
            ]
                + files,
            shortNames: "add \(searchList) to System Settings > Network > Details > DNS > Search "
                + "Domains.",
            notes: ["Test it with ping. dig and nslookup do not read these files."],
            isCheckable: false)
    }
}
