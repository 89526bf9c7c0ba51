import ArgumentParser
import Control
import ControlText
import Inventory

extension Guest {
    /// `pipamctl guest set`
    struct SetOverrides: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "set",
            abstract: "Give a guest a name, aliases or an address in DNS, or a link.",
            discussion: """
                What you set overrides the guest's notes and everything that pipam discovers, \
                until you run guest unset or the guest is destroyed. Nothing is changed in Proxmox.
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var trial: DryRunOption

        @OptionGroup var guest: GuestArgument

        @Option(help: "The guest's DNS name, with or without the domain, or none to remove yours.")
        var name: String?

        @Option(help: "Add this alias, such as www or '*.apps'. Can be repeated.")
        var alias: [String] = []

        @Option(help: "Publish this address instead of the discovered ones. Can be repeated.")
        var address: [String] = []

        @Option(
            help: """
                The NIC that has the address, such as net0 (default: the one in the address's \
                network).
                """)
        var interface: String?

        @Option(help: "What the page opens: a URL, a port such as 8123 or https:8443, or none.")
        var link: String?

        @Flag(help: "Take the name or address from whoever has it.")
        var replace = false

        func validate() throws {
            guard name != nil || link != nil || !alias.isEmpty || !address.isEmpty else {
                throw ValidationError("Give --name, --alias, --address or --link.")
            }
        }

        func run() async throws {
            var request = GuestSetRequest()
            request.name = name
            request.aliases = alias
            request.addresses = address
            request.link = link == "none" ? "" : link
            request.interface = interface
            request.replace = replace
            request.dryRun = trial.dryRun
            request.refer(to: try await guest.vmid(common))
            try await common.show(GuestAPI.set(request), text: \.text)
        }
    }

    /// `pipamctl guest unset`
    struct UnsetOverrides: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "unset",
            abstract: "Remove what guest set has set; without options, all of it.")

        @OptionGroup var common: CommonOptions
        @OptionGroup var trial: DryRunOption

        @OptionGroup var guest: GuestArgument

        @Argument(help: "With --alias: only these aliases.")
        var aliases: [String] = []

        @Flag(help: "Remove the name.")
        var name = false

        @Flag(help: "Remove the aliases.")
        var alias = false

        @Flag(help: "Remove the addresses.")
        var address = false

        @Flag(help: "Remove the link.")
        var link = false

        func validate() throws {
            guard alias || aliases.isEmpty else {
                throw ValidationError("Only --alias takes a value; leave out '\(aliases[0])'.")
            }
        }

        func run() async throws {
            var request = GuestUnsetRequest()
            request.name = name
            request.addresses = address
            request.dryRun = trial.dryRun
            request.aliases = alias && aliases.isEmpty
            request.onlyAliases = aliases
            request.link = link
            request.refer(to: try await guest.vmid(common))
            try await common.show(GuestAPI.unset(request), text: \.text)
        }
    }

    /// `pipamctl guest move`
    struct Move: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "move",
            abstract: "Let a guest take the place of another one, as after a restore.",
            discussion: """
                The new guest gets the old one's names, edits and claims, and its VM in NetBox. \
                The old one may be stopped, destroyed, or at a site that is off. It is not \
                published until it is started again. Nothing changes in Proxmox.

                  pipamctl guest move lab:100 104
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var dialog: EditDialog

        @Argument(help: "The old guest's VMID.")
        var old: VMID

        @Argument(help: "The new guest's VMID.")
        var new: VMID

        func run() async throws {
            try await dialog.run(common) { isDryRun, _ in
                var request = GuestMoveRequest(vmid: old, to: new)
                request.dryRun = isDryRun
                return GuestAPI.move(request)
            }
        }
    }

    /// `pipamctl guest forget`
    struct Forget: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "forget",
            abstract:
                """
                Forget guests that are still missing after a restore, with their names and claims.
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var dialog: EditDialog

        @Argument(help: "The guest's VMID (default: all missing guests).")
        var vmid: VMID?

        @Option(
            help: "Forget the guests of this host instead, which has left both Proxmox and pipam.")
        var host: String?

        func run() async throws {
            try await dialog.run(common) { isDryRun, _ in
                GuestAPI.forget(ForgetRequest(vmid: vmid, host: host, dryRun: isDryRun))
            }
        }
    }
}
