extension ForwardingPlan {
    /// A script that creates forwarder zones through Technitium's HTTP API, since its web pages
    /// need one dialog for each zone and server.
    var technitium: Recipe {
        let servers = endpoints.map { "'\($0)'" }.joined(separator: " ")
        let zones = zones.map { "'\($0.name)'" }.joined(separator: " ")
        let script = """
            # Run this in a shell on the server, with a token from Administration > Sessions.
            token=TOKEN
            api=http://localhost:5380/api/zones
            for zone in \(zones); do
                curl -fsS -w '\\n' -G "$api/create" -d "token=$token" -d type=Forwarder \\
                    -d initializeForwarder=false --data-urlencode "zone=$zone"
                overwrite=true
                for server in \(servers); do
                    curl -fsS -w '\\n' -G "$api/records/add" -d "token=$token" -d type=FWD \\
                        -d protocol=Udp -d dnssecValidation=false -d overwrite=$overwrite \\
                        --data-urlencode "zone=$zone" --data-urlencode "domain=$zone" \\
                        --data-urlencode "forwarder=$server"
                    overwrite=false
                done
            done
            """
        let note = """
            A zone that is there already says so, and gets these addresses in place of those it \
            had. By hand: Zones > Add Zone > Conditional Forwarder Zone for each zone, without \
            DNSSEC validation, then an FWD record for each further address.
            """
        return Recipe(
            lines: [script], removal: "delete these forwarder zones under Zones.", notes: [note])
    }
}
