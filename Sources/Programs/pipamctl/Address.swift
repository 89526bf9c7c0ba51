import ArgumentParser
import Control
import ControlText
import TerminalText

/// `pipamctl address`
struct Address: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Keep, claim and import addresses, and show who holds which.",
        discussion: """
            Exits with 3 if the cluster did not answer in time. It is safe to try again: the same \
            key gets the same address.
            """,
        subcommands: [
            List.self, AddEntry.self, SetEntry.self, RemoveEntry.self, ImportEntries.self,
            ExportEntries.self, Claim.self, Confirm.self, Release.self,
        ])

    /// Options that name an address by its network and key.
    struct Holder: ParsableArguments {
        @Argument(help: "The network's name, or its prefix such as 10.0.0.0/24.")
        var subnet: String

        @Option(
            help: "The key that holds the address: the guest's name, a MAC address, or any text.")
        var key: String?

        @Option(help: "In place of a key: the id of a claim that OpenTofu made.")
        var id: String?

        @Option(help: "The routing domain, where several networks use the same addresses.")
        var routingDomain: String?

        func validate() throws {
            guard (key == nil) != (id == nil) else {
                throw ValidationError("Give either '--key <key>' or '--id <id>'.")
            }
        }

        var text: String { key ?? id ?? "" }
    }

    /// `pipamctl address claim`
    struct Claim: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Claim an address, or show the one that the key holds.")

        @OptionGroup var common: CommonOptions
        @OptionGroup var holder: Holder

        @Option(help: "How the address is chosen.")
        var strategy: AddressStrategy?

        @Option(help: "Claim this address; the same as --strategy exact.")
        var address: String?

        @Option(help: ArgumentHelp("Choose from this range only.", valueName: "first-last"))
        var range: AddressBounds?

        @Option(help: "Free the address after this long (1800, 30m, 2h) unless it is confirmed.")
        var ttl = TimeSpan(seconds: AddressClaimRequest.defaultLifeSeconds)

        @Flag(help: "Keep the address while a guest shows it, and free it ten minutes after.")
        var followGuest = false

        @Option(help: "The name of the guest that it is for; another guest there is a conflict.")
        var name: String?

        @Option(help: "The guest that it is for. If that has an address there, the claim gets it.")
        var vmid: UInt32?

        @Option(name: .customLong("print"), help: "Print this alone, for qm and pct.")
        var part: ClaimPart?

        func validate() throws {
            guard part == nil || !common.json else {
                throw ValidationError("--print and --json exclude each other.")
            }
        }

        func run() async throws {
            var request = AddressClaimRequest(
                subnet: holder.subnet, key: holder.text,
                strategy: strategy ?? (address == nil ? .sequential : .exact), address: address,
                range: range, routingDomain: holder.routingDomain, ttlSeconds: ttl.seconds,
                followGuest: followGuest ? true : nil)
            (request.isID, request.name, request.vmid) = (holder.id != nil, name, vmid)
            let answer = try await common.withClient { [request] client in
                try await common.print(
                    try .claimAddress(request), of: client, text: part?.line ?? \.text)
            }
            if let warning = answer.warning { StandardStreams.complain("pipamctl: \(warning)") }
        }
    }

    /// Options that name an address, and conditions for the change.
    struct Grant: ParsableArguments {
        @OptionGroup var holder: Holder

        @Option(help: "Refuse if the key holds another address.")
        var address: String?

        @Option(
            help: ArgumentHelp(
                "Refuse unless the address was granted at this index.", valueName: "index"))
        var fence: UInt64?

        @Option(help: "The user of Proxmox whose key it is, such as terraform@pve.")
        var user: String?

        var request: AddressSettleRequest {
            var request = AddressSettleRequest(
                subnet: holder.subnet, key: holder.text, address: address, fence: fence,
                routingDomain: holder.routingDomain, user: user)
            request.isID = holder.id != nil
            return request
        }
    }

    /// `pipamctl address confirm`
    struct Confirm: AsyncParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Keep an address for good.")

        @OptionGroup var common: CommonOptions
        @OptionGroup var grant: Grant

        func run() async throws {
            try await common.show(try .confirmAddress(grant.request), text: \.text)
        }
    }

    /// `pipamctl address release`
    struct Release: AsyncParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Free an address.")

        @OptionGroup var common: CommonOptions
        @OptionGroup var grant: Grant

        func run() async throws {
            try await common.show(try .releaseAddress(grant.request), text: \.text)
        }
    }
}

/// The part of a claim that `--print` shows.
enum ClaimPart: String, CaseIterable, ExpressibleByArgument {
    case address, ipconfig0, net0

    var line: KeyPath<AddressAnswer, String> {
        switch self {
        case .address: \.addressLine
        case .ipconfig0: \.ipconfigLine
        case .net0: \.netLine
        }
    }
}

extension AddressAnswer {
    fileprivate var addressLine: String { claim.address + "\n" }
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
        abstract: "List the records and addresses that Foreman's hosts were given.")

    @OptionGroup var common: CommonOptions
    @OptionGroup var reading: ReadingOptions
    @OptionGroup var table: TableOptions

    func validate() throws { try table.check(ProvisionedAnswer.self, common) }

    func run() async throws {
        try await common.show(reading.of(.provisioned), text: \.text, in: table)
    }
}
