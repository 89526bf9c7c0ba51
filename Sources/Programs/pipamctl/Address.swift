import ArgumentParser
import Control
import ControlText
import Inventory
import TerminalText

/// `pipamctl address`
struct Address: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "address",
        abstract: "Reserve, claim and import addresses, and show who holds which.",
        discussion: """
            Exits with 3 if the cluster did not answer in time. It is safe to try again: the same \
            key gets the same address.
            """,
        subcommands: [
            List.self, AddEntry.self, SetEntry.self, RemoveEntry.self, ImportEntries.self,
            ExportEntries.self, Claim.self, Confirm.self, Release.self,
        ])

    /// Options that identify a claim by its key or ID, and its routing domain.
    struct Holder: ParsableArguments {
        @Option(
            help: "The key that holds the address: the guest's name, a MAC address, or any text.")
        var key: String?

        @Option(help: "Instead of --key: the ID of a claim that OpenTofu made.")
        var id: String?

        @OptionGroup var scope: ScopeOption

        /// Throws unless there is either a key or an ID.
        func requireOne() throws {
            guard (key == nil) != (id == nil) else {
                throw ValidationError("Give either '--key <key>' or '--id <id>'.")
            }
        }
    }

    /// `pipamctl address claim`
    struct Claim: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "claim",
            abstract: "Claim an address, or show the one that the key holds.",
            discussion: """
                A key holds one address per network, so claiming again with the same key returns \
                the same address. After its claim has expired, a key gets its address back if it \
                is still free. A guest that exists keeps its address if you add its --vmid to \
                --name or --key, or give its --address and --name.

                pipam never assigns an address that somebody else has, or that is held \
                in NetBox or phpIPAM, and never chooses a router that this host knows. If this \
                host has an address in the network, it first probes for a device at the address. \
                It chooses no address where a DHCP server is at work, until you declare that \
                server's pool or a range. To let NetBox or phpIPAM choose addresses, see \
                claim_networks in pipam.toml(5).
                """)

        @OptionGroup var common: CommonOptions

        @Argument(
            help: """
                The network's name, or its prefix such as 10.0.0.0/24 (default: the only declared \
                network).
                """, completion: AgentCompletion.networks)
        var subnet: String?

        @OptionGroup var holder: Holder

        @Option(
            help: """
                How to choose: sequential (the lowest free address; the default), random, eui64 \
                (from the MAC address, in an IPv6 /64), exact (that of --address) or none (only \
                what the key already holds).
                """)
        var strategy: AddressStrategy?

        @Option(help: "Claim this address; the same as --strategy exact.")
        var address: String?

        @Option(help: ArgumentHelp("Choose from this range only.", valueName: "first-last"))
        var range: AddressBounds?

        @Option(
            help: """
                Free the address after this long unless it is confirmed, such as 1800, 30m or 2h; \
                at most 30d.
                """)
        var ttl = TimeSpan(seconds: AddressClaimRequest.defaultLifeSeconds)

        @Flag(
            help: """
                Keep the address while a guest uses it, and free it ten minutes after that guest \
                is gone.
                """)
        var followGuest = false

        @Option(
            help: """
                The name of the guest that the address is for. Another guest using it is a \
                conflict. Without --key it is also the key, and is refused if a guest already \
                uses that name's address.
                """)
        var name: String?

        @Option(
            help: """
                The VMID of the guest that the address is for. If that guest already has an \
                address in the network, the claim gets that one, unless it is somebody else's or \
                in a DHCP range.
                """)
        var vmid: VMID?

        @Option(help: "The site of the guest that the address is for (default: this host's).")
        var site: String?

        @Flag(
            help: """
                Take the address although a device uses it: that of --address, the key's former \
                one, or any if no other is left.
                """)
        var allowDevice = false

        @Option(
            name: .customLong("print"),
            help: """
                Print only the address, the address with its prefix length (cidr), or the value \
                for --ipconfig0 of qm or --net0 of pct.
                """)
        var part: ClaimPart?

        func validate() throws {
            if holder.key != nil || holder.id != nil {
                try holder.requireOne()
            } else if name == nil {
                throw ValidationError("Give '--name <name>', '--key <key>' or '--id <id>'.")
            }
            guard part == nil || !common.json else {
                throw ValidationError("--print and --json exclude each other.")
            }
            if let site, let named = vmid?.site.key, named != site.lowercased() {
                throw ValidationError("--vmid and --site name different sites.")
            }
        }

        func run() async throws {
            var request = AddressClaimRequest(
                subnet: subnet ?? "", key: holder.key ?? "",
                strategy: strategy ?? (address == nil ? .sequential : .exact), address: address,
                range: range, routingDomain: holder.scope.routingDomain, ttlSeconds: ttl.seconds,
                followGuest: followGuest ? true : nil)
            request.id = holder.id
            request.name = name
            request.vmid = vmid?.number
            request.site = vmid?.site.key ?? site
            request.allowDevice = allowDevice ? true : nil
            let answer = try await common.withClient { client in
                let text = part?.line ?? \.text
                let list = subnet == nil ? try await client.answer(to: NetworkAPI.list()) : nil
                let ofSite = request.routingDomain == nil ? list?.defaultSubnet : nil
                guard let known = list?.networks, ofSite == nil else {
                    request.subnet = ofSite ?? request.subnet
                    try await requireHarmlessNIC(for: request, client)
                    return try await common.print(ClaimAPI.claim(request), of: client, text: text)
                }
                let network = try onlyNetwork(among: known)
                request.subnet = network.prefix
                request.routingDomain = network.routingDomain
                try await requireHarmlessNIC(for: request, client)
                var answer = try await client.answer(to: ClaimAPI.claim(request))
                if let doubt = network.warningAsDefault(among: known) {
                    answer.warning = doubt + (answer.warning.map { "; \($0)" } ?? "")
                }
                try common.print(answer, as: JSONText.encode(answer), text: text)
                return answer
            }
            if let warning = answer.warning { StandardStreams.complain("pipamctl: \(warning)") }
        }

        /// Throws if the line for `--net0` would cut this host off, before anything is claimed.
        private func requireHarmlessNIC(for request: AddressClaimRequest, _ client: ControlClient)
            async throws
        {
            guard part == .net0 else { return }
            var trial = request
            trial.dryRun = true
            guard let guest = try await client.answer(to: ClaimAPI.claim(trial)).guest,
                guest.cutsOffHost == true
            else { return }
            throw ControlError.conflict(
                "nothing was claimed, since that line would take this host off the network",
                remedy: guest.warning ?? "")
        }

        /// Returns the only declared network, which is the default for a claim. Throws if there are
        /// none or several.
        private func onlyNetwork(among known: [NetworkSummary]) throws -> NetworkSummary {
            let declared = known.filter {
                $0.isDeclared
                    && (holder.scope.routingDomain ?? $0.routingDomain) == $0.routingDomain
            }
            guard let first = declared.first else {
                throw ControlError.invalid(
                    "the claim needs a network, since none is declared as the default",
                    remedy: "name one, as in pipamctl address claim "
                        + (known.first?.prefix ?? "10.0.0.0/24") + " --name \(name ?? "NAME")")
            }
            guard declared.count == 1 else {
                throw ControlError.invalid(
                    "\(declared.count) networks are declared",
                    remedy: "name one of pipamctl network list, as in pipamctl address claim "
                        + (first.name ?? first.prefix))
            }
            return first
        }
    }

    /// The arguments of `address confirm` and `address release`: which claim, and optional
    /// preconditions.
    struct Grant: ParsableArguments {
        @Argument(
            help: "The network's name, or its prefix such as 10.0.0.0/24.",
            completion: AgentCompletion.networks)
        var subnet: String

        @OptionGroup var holder: Holder

        @Option(help: "Refuse if the key holds another address.")
        var address: String?

        @Option(
            help: ArgumentHelp(
                """
                Refuse unless the claim still has this number, which address claim prints as \
                FENCE in a pipe, and with --json. A later claim with the same key has another one.
                """, valueName: "index"))
        var fence: UInt64?

        @Option(
            help: "The Proxmox user who made the claim with an API token, such as terraform@pve.")
        var user: String?

        @Option(help: "The site that the claim was made for (default: this host's).")
        var site: String?

        func validate() throws { try holder.requireOne() }

        var request: AddressSettleRequest {
            var request = AddressSettleRequest(
                subnet: subnet, key: holder.key ?? "", address: address, fence: fence,
                routingDomain: holder.scope.routingDomain, user: user)
            request.id = holder.id
            request.site = site
            return request
        }
    }

    /// `pipamctl address confirm`
    struct Confirm: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "confirm",
            abstract: "Confirm a claim, so that it does not expire.")

        @OptionGroup var common: CommonOptions
        @OptionGroup var grant: Grant

        func run() async throws {
            try await common.show(ClaimAPI.confirm(grant.request), text: \.text)
        }
    }

    /// `pipamctl address release`
    struct Release: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "release",
            abstract: "Release a claim, and free its address.")

        @OptionGroup var common: CommonOptions
        @OptionGroup var grant: Grant

        func run() async throws {
            try await common.show(ClaimAPI.release(grant.request), text: \.text)
        }
    }
}

/// The part of a claim that `--print` shows.
enum ClaimPart: String, CaseIterable, ExpressibleByArgument {
    case address, cidr, ipconfig0, net0

    /// The property of the response that holds this part as a line of output.
    var line: KeyPath<AddressAnswer, String> {
        switch self {
        case .address: \.addressLine
        case .cidr: \.cidrLine
        case .ipconfig0: \.ipconfigLine
        case .net0: \.netLine
        }
    }
}

extension AddressAnswer {
    fileprivate var addressLine: String { claim.address + "\n" }
    fileprivate var cidrLine: String { (guest?.address ?? "").printable + "\n" }
    fileprivate var ipconfigLine: String { (guest?.ipconfig ?? "").printable + "\n" }
    fileprivate var netLine: String { (guest?.net ?? "").printable + "\n" }
}

extension AddressStrategy: ExpressibleByArgument {}

extension AddressBounds: ExpressibleByArgument {
    /// "10.0.0.10-10.0.0.99"
    package init?(argument: String) {
        let sides = argument.split(separator: "-", omittingEmptySubsequences: false)
        guard sides.count == 2, !sides[0].isEmpty, !sides[1].isEmpty else { return nil }
        self.init(first: String(sides[0]), last: String(sides[1]))
    }
}

/// `pipamctl provisioned`
struct Provisioned: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "provisioned",
        abstract: "List the records and addresses that Foreman's hosts were given.",
        discussion:
            "With --json it also reports the requests that this host's Smart Proxy received.")

    @OptionGroup var common: CommonOptions
    @OptionGroup var reading: ReadingOptions
    @OptionGroup var table: TableOptions

    func validate() throws { try table.check(ProvisionedAnswer.self, common) }

    func run() async throws {
        try await common.show(reading.of(RecordAPI.provisioned()), text: \.text, in: table)
    }
}
