import Control
import GuardedFiles
import Inventory

/// Another program that occupies port 53 where the agent should listen, and alternative endpoints
/// that let both run.
struct PortConflict {
    /// The ports that are proposed instead. 5353 is that of multicast DNS.
    private static let sparePorts: ClosedRange<UInt16> = 5300...5320
    /// Maps a process name, which the kernel cuts to 15 characters, to its `pipamctl resolver`
    /// subcommand.
    private static let recipes: [Substring: String] = [
        "dnsmasq": "dnsmasq", "pihole-FTL": "pi-hole", "unbound": "unbound", "named": "bind",
        "pdns_recursor": "powerdns", "AdGuardHome": "adguard-home",
        "systemd-resolve": "systemd-resolved",
    ]

    /// The endpoint that the other program occupies.
    let place: Endpoint
    /// The program that occupies the port, such as `dnsmasq (process 1234)`.
    let holder: String
    /// Its name for `pipamctl resolver`; `nil` if there is no recipe for it.
    let recipe: String?
    /// The same addresses, with a free port instead of 53.
    let proposal: [Endpoint]

    /// `nil` if no other program has port 53 at one of the places.
    init?(at places: [Endpoint], on host: SetupHost) {
        guard let place = places.first(where: { $0.port == 53 && Self.holder(of: $0) != nil }),
            let holder = Self.holder(of: place)
        else { return nil }
        self.place = place
        self.holder = holder
        let known = Self.recipes[holder.prefix { $0 != " " }]
        let isDebian12 = host.words(in: "/etc/debian_version").first?[0].hasPrefix("12") == true
        recipe = known == "powerdns" && isDebian12 ? "powerdns-4" : known
        let spare = Self.sparePorts.first { port in
            places.allSatisfy { Self.holder(of: Endpoint(address: $0.address, port: port)) == nil }
        }
        proposal = places.map {
            $0.port == 53 ? Endpoint(address: $0.address, port: spare ?? 53) : $0
        }
    }

    /// What setup says before it asks for the address.
    var text: String {
        """
        \(place) is taken by \(holder).
        pipam can answer at \(proposal.map(\.description).joined(separator: " and ")) instead, if \
        that program forwards the guests' domain there.
        pipamctl resolver \(recipe.map { "\($0) prints" } ?? "has") the configuration for that.

        """
    }

    /// Whether pipam's agent listens at the endpoint.
    static func isOurs(_ place: Endpoint) -> Bool {
        programs(at: place).contains(where: isAgent)
    }

    /// The program other than pipam that listens at the endpoint, if there is one.
    private static func holder(of place: Endpoint) -> String? {
        programs(at: place).first { !isAgent($0) }
    }

    private static func isAgent(_ program: String) -> Bool { program.hasPrefix("pipam (") }

    private static func programs(at place: Endpoint) -> [String] {
        [true, false].compactMap {
            ListeningProgram.name(at: place.address.octets, port: place.port, isUDP: $0)
        }
    }
}

extension SetupSettings {
    /// The path of the marker file that makes the agent leave port 53 to another program; `nil` if
    /// it does not exist.
    var portRecord: String? { existing(DNSPortFiles.inUse) }

    /// The agent has answered at port 53, or was told to. Resolvers may then rely on that port.
    var ownsPort: Bool { portRecord == nil && existing(DNSPortFiles.tried) != nil }

    /// The path of a file in the agent's data directory; `nil` if it does not exist.
    private func existing(_ name: String) -> String? {
        let path = "\(own.text.texts(["data_dir"])?.first ?? "/var/lib/pipam")/\(name)"
        return FileContent.exists(path) ? path : nil
    }
}
