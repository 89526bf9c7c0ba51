package import Control
import Documents
import Glibc
import Inventory
import TerminalText

/// The values for setup, from the command line, a person, or the present settings.
package struct SetupQuestions {
    /// The answers that are needed at the end of the setup.
    struct Answers {
        let domain: String
        /// A name that `pipamctl resolver` accepts; `nil`: none.
        let resolver: String?
        /// The networks whose reverse names that resolver is to forward too.
        let guestsOnly: [CIDR]
        /// The networks that were proposed or chosen; `nil` unless setup proposed the first ones.
        let decided: [CIDR]?
    }

    /// Where this host is to answer DNS.
    struct ListenChoice {
        /// The endpoints to write to `nameserver.listen`; `nil` to keep the setting.
        let places: [Endpoint]?
        /// The operator has chosen port 53, whoever had it before.
        let takesPort: Bool
        /// The `pipamctl resolver` name of the program that keeps port 53, if it is a known one.
        let resolver: String?
    }

    let given: SetupOptions
    /// Whether a person at the terminal is asked for values that the command line does not give.
    let isAsked: Bool
    /// The highest level that every member supports; `nil` if no agent answers. Older members
    /// refuse the shared settings if these have a key that they do not know.
    var commonLevel: UInt32?
    /// Whether this is a rerun with options on a configured host, which changes only what the
    /// options name.
    var isFocused = false

    /// Whether this host is at another site than home, whose domain and networks count.
    var isAwayFromHome = false

    /// Whether a person is asked about what the command line does not mention.
    var asksAll: Bool { isAsked && !isFocused }

    /// How often a prompt is shown before invalid answers make setup give up.
    private static let attempts = 5

    // MARK: The questions

    func domain(proposing known: String) throws -> String {
        guard given.domain == nil, asksAll, !isAwayFromHome else { return given.domain ?? known }
        return try ask("Domain of the guests' names", known, Self.domain)
    }

    /// The networks of the domain, or those that were found.
    func networks(
        of domain: String, _ settings: SetupSettings, found: [GuestNetwork]
    ) throws -> [CIDR] {
        guard given.networks.isEmpty, !isAwayFromHome else { return given.networks }
        var known = settings.networks(of: domain)
        // A new domain replaces the present one.
        if known.isEmpty { known = settings.domains.first.map(settings.networks) ?? [] }
        var choices = known.map { GuestNetwork(network: $0, place: "already configured") }
        for candidate in found where !choices.contains(where: { $0.network == candidate.network }) {
            choices.append(candidate)
        }
        let standard = known.isEmpty ? choices.map(\.network) : known
        guard asksAll else { return try Self.some(standard) }
        try StandardStreams.emit(prose: "\nNetworks whose guests get names there:\n")
        for (number, choice) in choices.enumerated() {
            try StandardStreams.emit(
                prose: "  \(number + 1)  \(choice.network)  (\(choice.place))\n")
        }
        let numbers = choices.indices.filter { standard.contains(choices[$0].network) }
            .map { "\($0 + 1)" }
        let words = numbers.joined(separator: " ")
        return try ask("Numbers from this list, or other networks", words) {
            answer throws(ControlError) in
            try Self.networks(answer, among: choices.map(\.network))
        }
    }

    /// Where to answer DNS. It first checks whether another program does so there.
    func listen(
        _ settings: SetupSettings, _ host: SetupHost, _ interfaces: HostInterfaces
    ) throws -> ListenChoice {
        let present =
            settings.listen.isEmpty
            ? host.namedAddresses.map { Endpoint(address: $0, port: 53) } : settings.listen
        var places = given.listen.isEmpty ? present : given.listen
        let conflict =
            isAsked && isFocused && given.listen.isEmpty ? nil : PortConflict(at: places, on: host)
        if let conflict {
            try StandardStreams.emit(prose: "\n" + conflict.text.printableLines)
            if given.listen.isEmpty, settings.canChangeOwn, !settings.ownsPort {
                places = conflict.proposal
            }
        }
        if given.listen.isEmpty, asksAll {
            let gateways = host.sdnGateways
            let addresses = interfaces.addresses.filter { !gateways.contains($0) }
                .map(\.description).joined(separator: ", ")
            try StandardStreams.emit(prose: "\nAddresses of this host: \(addresses)\n")
            places = try ask("Answer DNS at", Self.words(places), Self.places)
        }
        guard !places.isEmpty else { throw Self.noAddress(host) }
        let hasUsualPort = places.contains { $0.port == 53 }
        // Whoever moves away from a taken address does not ask for its port.
        let contested = present.filter { $0.port == 53 }
        let staysThere =
            contested.isEmpty
            || contested.contains { places.contains($0) && !PortConflict.isOurs($0) }
        return ListenChoice(
            places: places == present && given.listen.isEmpty ? nil : places,
            takesPort: hasUsualPort && staysThere && (asksAll || !given.listen.isEmpty),
            resolver: hasUsualPort ? nil : conflict?.recipe)
    }

    /// Whether addresses inside VMs are read. This is only asked on Proxmox VE 8.
    ///
    /// - Parameter listens: hosts listen on the ports of VMs, which names them without that.
    func readsAgents(_ accounts: ProxmoxAccounts, listens: Bool) throws -> Bool {
        guard accounts.needsMonitor else { return true }
        if let answer = given.readsAgents { return answer }
        let proposal = accounts.readsAgents ?? !listens
        guard asksAll || isAsked && accounts.readsAgents == nil else { return proposal }
        let otherwise =
            listens
            ? """
            You can do without it: VMs get their names from listening. pipam then misses only
            what a VM never sends through its port, such as its host name or an unused address.
            """
            : """
            Without it, VMs get names only where cloud-init or you set their address, or after
            pipamctl setup --listen-to-guests.
            """
        try StandardStreams.emit(
            prose: """

                On Proxmox VE 8, reading addresses from VMs' guest agents needs the privilege
                VM.Monitor. Whoever has the token can then also run commands in these VMs.
                \(otherwise)

                """)
        return try ask("Read them", proposal ? "yes" : "no", Self.isYes)
    }

    /// Whether hosts listen on the ports of VMs; `nil` to keep the setting. Setup asks once. When
    /// it cannot prompt, it turns listening on for a new cluster only.
    func listensToGuests(_ settings: SetupSettings) throws -> Bool? {
        if let answer = given.listensToGuests { return answer }
        guard settings.listensToGuests == nil else { return nil }
        guard asksAll else { return settings.domains.isEmpty ? true : nil }
        try StandardStreams.emit(
            prose: """

                VMs without a guest agent can get their names from the DHCP and ARP messages that
                they send. Each host then watches its VMs' network interfaces, and asks a VM whether
                it still has an address. It also notices printers and other devices, so that their
                addresses are not given out.

                """)
        return try ask("Listen to them", "yes", Self.isYes)
    }

    /// Whether to enable ARP probes of VMs and device detection; `nil` to keep the settings. Both
    /// are enabled along with listening. If listening was already on, the user is asked once.
    ///
    /// - Parameter listens: the answer of `listensToGuests`.
    func extendsListening(_ settings: SetupSettings, listens: Bool?) throws -> Bool? {
        guard settings.asksGuests == nil || settings.hearsDevices == nil,
            listens ?? settings.listensToGuests ?? false
        else { return nil }
        guard listens == nil else { return true }
        guard asksAll else { return nil }
        if settings.hearsDevices == nil {
            try StandardStreams.emit(
                prose: """

                    The hosts can listen for ARP on their bridges. Printers and other devices \
                    are then
                    in the address table, and status reports any that uses a guest's address.

                    """)
        }
        guard settings.asksGuests == nil else {
            return try ask("Listen for devices", "yes", Self.isYes)
        }
        try StandardStreams.emit(
            prose: """

                If a VM is seen with two addresses, an ARP probe on its own port can find out which
                one it has. Its name then follows a new address within 30 s instead of five minutes.
                Another probe finds out when it has lost an IPv6 address.

                """)
        let question = settings.hearsDevices == nil ? "Do both of them" : "Probe such VMs"
        return try ask(question, "yes", Self.isYes)
    }

    /// The resolver to print a configuration for; `nil` for none.
    ///
    /// - Parameter found: the one that runs on this host.
    func resolver(found: String?) throws -> String? {
        let recipes = ResolverRecipes()
        if let name = given.resolver { return try recipes.name(name) }
        guard asksAll else { return found }
        let list =
            "Which DNS server do your computers ask? With only an ISP's router, answer none. "
            + "pipam can print the configuration for: " + recipes.names.joined(separator: ", ")
        try StandardStreams.emit(prose: "\n" + Prose.paragraph(list, width: 80))
        return try ask("Your resolver", found ?? "none") { answer throws(ControlError) in
            answer == "none" ? nil : try recipes.name(answer)
        }
    }

    /// Asks which networks contain only guests, so that their reverse zones can be forwarded to
    /// pipam. Empty if the user is not asked.
    func guestsOnly(among networks: [CIDR]) throws -> [CIDR] {
        guard asksAll || isAsked && given.resolver != nil else { return [] }
        try StandardStreams.emit(
            prose: """

                The resolver can also send a network's reverse lookups (address to name) to pipam.
                That suits a network that has only guests. In any other, phones and laptops would
                lose their reverse names, which only the router knows.

                """)
        return try networks.filter { network in
            try ask("Are only guests in \(network)", "no", Self.isYes)
        }
    }

    /// Asks for the final confirmation. `isSure` makes yes the default. Returns `false` if no valid
    /// answer comes.
    func agrees(isSure: Bool) throws -> Bool {
        for _ in 0..<Self.attempts {
            try StandardStreams.emit(prose: "\nDo this? [\(isSure ? "Y/n" : "y/N")] ")
            guard let answer = readLine() else { return false }
            do throws(ControlError) {
                return try answer.isEmpty ? isSure : Self.isYes(answer)
            } catch {
                try StandardStreams.emit(prose: "\("\(error)".printable)\n")
            }
        }
        return false
    }

    // MARK: Reading answers

    /// Asks until the answer is valid. An empty answer means the value in brackets.
    func ask<Value>(
        _ question: String, _ standard: String,
        _ read: (String) throws(ControlError) -> Value
    ) throws -> Value {
        for _ in 0..<Self.attempts {
            let choice = standard.isEmpty ? "" : " [\(standard)]"
            try StandardStreams.emit(prose: "\(question)\(choice): ")
            guard let line = readLine() else { break }
            let answer = line.split(whereSeparator: \.isWhitespace).joined(separator: " ")
            do throws(ControlError) {
                return try read(answer.isEmpty ? standard : answer)
            } catch {
                try StandardStreams.emit(prose: "\("\(error)".printable)\n")
            }
        }
        throw ControlError.invalid(
            "the input ended before the question was answered, so nothing was changed",
            remedy: "run the command again")
    }

    /// A domain name in lower case without the dot at the end.
    package static func domain(_ text: String) throws(ControlError) -> String {
        try ControlError.refusePlaceholder(text, as: "domain")
        let name = (text.hasSuffix(".") ? String(text.dropLast()) : text).lowercased()
        let isName = name.split(separator: ".", omittingEmptySubsequences: false).allSatisfy {
            (1...63).contains($0.utf8.count) && $0.first != "-" && $0.last != "-"
                && $0.utf8.allSatisfy { octet in
                    KeyText.isBare(octet) && octet != UInt8(ascii: "_")
                }
        }
        guard isName, name.utf8.count <= 253 else {
            let isForeign = !name.utf8.allSatisfy { $0 < 0x80 }
            throw .invalid(
                "\"\(text)\" is not a domain name",
                remedy: isForeign
                    ? "give it as DNS has it, beginning with xn--: idn2 \(name) prints that"
                    : "give one such as vm.example.com")
        }
        return name
    }

    private static func networks(
        _ answer: String, among choices: [CIDR]
    ) throws(ControlError) -> [CIDR] {
        var networks: [CIDR] = []
        for word in answer.split(whereSeparator: { $0 == " " || $0 == "," }) {
            if let number = Int(word), number > 0, number <= choices.count {
                networks.append(choices[number - 1])
            } else if let network = CIDR(word) {
                networks.append(network)
            } else {
                throw .invalid(
                    "\"\(word)\" is neither in the list nor a network",
                    remedy: "give one such as 10.0.0.0/24")
            }
        }
        var seen: Set<CIDR> = []
        return try some(networks.filter { seen.insert($0).inserted })
    }

    /// Returns `networks`, or throws if it is empty.
    private static func some(_ networks: [CIDR]) throws(ControlError) -> [CIDR] {
        guard !networks.isEmpty else {
            throw .invalid(
                "no network was found on this host's bridges",
                remedy: "name those that guests are in, such as --network 10.0.0.0/24")
        }
        return networks
    }

    /// Parses listen addresses that are separated by spaces or commas.
    private static func places(_ answer: String) throws(ControlError) -> [Endpoint] {
        var places: [Endpoint] = []
        for word in answer.split(whereSeparator: { $0 == " " || $0 == "," }) {
            guard let place = Endpoint(listen: word) else {
                throw .invalid(
                    "\"\(word)\" is not an address", remedy: "give one such as 10.0.0.1, or 0.0.0.0"
                )
            }
            places.append(place)
        }
        guard !places.isEmpty else {
            throw .invalid("an address is missing", remedy: "give one of this host's addresses")
        }
        return places
    }

    static func isYes(_ answer: String) throws(ControlError) -> Bool {
        switch answer.lowercased() {
        case "y", "yes": return true
        case "n", "no": return false
        default: throw .invalid("\"\(answer)\" is not an answer", remedy: "say yes or no")
        }
    }

    private static func noAddress(_ host: SetupHost) -> ControlError {
        .conflict(
            "the name of this host, \(host.name), has no address outside loopback",
            remedy: "name an address with --listen")
    }

    /// Formats endpoints as the default of a prompt, omitting port 53.
    private static func words(_ places: [Endpoint]) -> String {
        places.map { $0.port == 53 ? "\($0.address)" : "\($0)" }.joined(separator: " ")
    }
}
