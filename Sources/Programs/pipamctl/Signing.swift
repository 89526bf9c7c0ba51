import ArgumentParser
import Control
import ControlText

extension Zone {
    /// `pipamctl zone dnssec`
    struct DNSSEC: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "dnssec", abstract: "Sign zones, and replace their keys.",
            discussion: """
                The agents make and renew the signatures. Give the DS record of a new key to the \
                parent zone, unless the parent reads CDS records. A key that the parent knew is \
                removed only after ds-seen.
                """,
            subcommands: [
                Status.self, Enable.self, SeenAtParent.self, Roll.self, Disable.self,
                AllowUnsigned.self,
            ])
    }
}

extension Zone.DNSSEC {
    /// `pipamctl zone dnssec status`
    struct Status: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "status",
            abstract: "Show the zones that are signed, with keys and DS records.",
            discussion: """
                It shows each key's stage, the DS record for the parent zone, how long the \
                signatures are valid, and what you have to do next.
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var reading: ReadingOptions

        @Argument(help: "The zone (default: all).", completion: AgentCompletion.zones)
        var zone: String?

        func run() async throws {
            try await common.show(reading.of(SigningAPI.list(zone)), text: \.text)
        }
    }

    /// `pipamctl zone dnssec enable`
    struct Enable: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "enable", abstract: "Sign a zone.",
            discussion: """
                The zone is served unsigned until all of it is signed. Resolvers validate it only \
                when the parent zone has the DS record; status says when to give it. A parent that \
                reads CDS records gets it from there. Reverse zones under ip6.arpa always use NSEC.

                After the first step of disable, this keeps the zone signed with the same keys.

                --parent-ttl, --key-ttl and --propagation decide how long a replaced key is kept.
                """)

        @OptionGroup var common: CommonOptions

        @Argument(help: "The zone's name, such as example.com.", completion: AgentCompletion.zones)
        var zone: String

        @Option(help: "The algorithm of the keys.")
        var algorithm = SigningAlgorithm.ecdsap256sha256

        @Option(help: "How to prove that a name does not exist (default: nsec).")
        var denial: SigningDenial?

        @Flag(help: "Use a separate KSK and ZSK, instead of one key that signs everything.")
        var separateKeys = false

        @Option(
            name: .customLong("zone-key-days"),
            help: ArgumentHelp(
                "With --separate-keys: replace the ZSK after this many days; 0 for never.",
                valueName: "days"))
        var zoneKeyDays: UInt32 = 0

        @Option(
            name: .customLong("parent-ttl"),
            help: ArgumentHelp(
                "The TTL of the DS records in the parent zone.", valueName: "seconds"))
        var parentTTL = SigningEnableRequest.usualParentTTL

        @Option(
            help: ArgumentHelp(
                "How long secondaries may lag behind.", valueName: "seconds"))
        var propagation = SigningEnableRequest.usualPropagation

        @Option(
            name: .customLong("key-ttl"),
            help: ArgumentHelp("The TTL of the zone's DNSKEY records.", valueName: "seconds"))
        var keyTTL = SigningEnableRequest.usualKeyTTL

        @Option(
            help: ArgumentHelp(
                "How long a signature is valid; it is renewed after half of that.",
                valueName: "seconds"))
        var signatureLife = SigningEnableRequest.usualSignatureLife

        func validate() throws {
            guard UInt64(zoneKeyDays) <= SigningEnableRequest.maximumKeyDays else {
                throw ValidationError(
                    "--zone-key-days is at most \(SigningEnableRequest.maximumKeyDays)")
            }
            guard zoneKeyDays == 0 || separateKeys else {
                throw ValidationError("--zone-key-days needs --separate-keys")
            }
        }

        func run() async throws {
            let request = SigningEnableRequest(
                zone: zone, algorithm: algorithm, denial: denial, separateKeys: separateKeys,
                zoneKeyDays: zoneKeyDays, parentTTL: parentTTL, propagation: propagation,
                keyTTL: keyTTL, signatureLife: signatureLife)
            try await common.show(SigningAPI.enable(request), text: \.text)
        }
    }

    /// `pipamctl zone dnssec ds-seen`
    struct SeenAtParent: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "ds-seen",
            abstract: "Confirm that the parent zone has the DS record of a key.")

        @OptionGroup var common: CommonOptions

        @Argument(help: "The zone's name, such as example.com.", completion: AgentCompletion.zones)
        var zone: String

        @Argument(help: "The tag of the key (default: the newest one).")
        var tag: UInt16?

        func run() async throws {
            let request = SigningKeyRequest(zone: zone, tag: tag)
            try await common.show(SigningAPI.confirmParent(request), text: \.text)
        }
    }

    /// `pipamctl zone dnssec roll`
    struct Roll: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "roll", abstract: "Start a key rollover.",
            discussion: """
                The old key is removed when no resolver needs it any more. If the parent zone has \
                its DS record, run ds-seen for the new key first. With --algorithm all keys are \
                replaced: the new ones sign beside the old ones before they are published, and \
                need ds-seen too.
                """)

        @OptionGroup var common: CommonOptions

        @Argument(help: "The zone's name, such as example.com.", completion: AgentCompletion.zones)
        var zone: String

        @Argument(help: "The tag of the key (default: the one whose DS record the parent has).")
        var tag: UInt16?

        @Option(help: "Replace all keys by keys of this algorithm.")
        var algorithm: SigningAlgorithm?

        func validate() throws {
            guard tag == nil || algorithm == nil else {
                throw ValidationError("--algorithm replaces all keys: give no tag")
            }
        }

        func run() async throws {
            let request = SigningRollRequest(zone: zone, tag: tag, algorithm: algorithm)
            try await common.show(SigningAPI.roll(request), text: \.text)
        }
    }

    /// `pipamctl zone dnssec disable`
    struct Disable: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "disable", abstract: "Stop signing a zone.",
            discussion: """
                This takes two steps. First the command asks the parent zone to remove its DS \
                records (RFC 8078), and the zone stays signed. When they are gone and their TTL \
                has passed, run it again with --parent-removed. Until then, enable takes it back. \
                With --parent-removed, it also deletes the keys of a zone that was removed.
                """)

        @OptionGroup var common: CommonOptions

        @Argument(help: "The zone's name, such as example.com.", completion: AgentCompletion.zones)
        var zone: String

        @Flag(help: "Confirm that the parent has no DS record any more, and stop signing.")
        var parentRemoved = false

        func run() async throws {
            let request = SigningDisableRequest(zone: zone, parentRemoved: parentRemoved)
            try await common.show(
                SigningAPI.disable(request),
                text: parentRemoved ? \.[ended: zone] : \.text)
        }
    }

    /// `pipamctl zone dnssec allow-unsigned`
    struct AllowUnsigned: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "allow-unsigned",
            abstract: "Let a zone replace a secondary's copy from elsewhere.",
            discussion: """
                A secondary whose copy this cluster did not make does not get the zone until you \
                restore a backup, import the zone, or run this. If the copy is signed, first \
                remove the DS record at the parent, or validating resolvers reject the zone.
                """)

        @OptionGroup var common: CommonOptions

        @Argument(help: "The zone's name, such as example.com.", completion: AgentCompletion.zones)
        var zone: String

        func run() async throws {
            try await common.show(
                SigningAPI.allowUnsigned(zone),
                text: \.[allowedUnsigned: zone])
        }
    }
}

extension SigningAlgorithm: ExpressibleByArgument {
    /// Accepts the algorithm's mnemonic, or "p256" for short.
    package init?(argument: String) {
        self.init(rawValue: argument == "p256" ? Self.ecdsap256sha256.rawValue : argument)
    }
}

extension SigningDenial: ExpressibleByArgument {}
