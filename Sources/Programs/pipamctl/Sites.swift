import ArgumentParser
import Control
import ControlText
import Glibc
import Installer
import TerminalText

/// `pipamctl site`
struct Sites: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "site",
        abstract: "Make several Proxmox installations one pipam.",
        discussion: """
            A site is a Proxmox cluster or a lone host. All sites share their domains and \
            addresses. The one that invites is home: only its hosts vote, so choose the one that \
            is always on.

              office# pipamctl site invite lab
              lab#    pipamctl site join -

            Guests and hosts are then written as lab:100 and lab:pve.
            """,
        subcommands: [
            List.self, Invite.self, Join.self, SetLogins.self, SetHome.self, Leave.self,
            Remove.self,
        ])

    /// The options of the commands that show a change and ask.
    struct Asking: ParsableArguments {
        @Flag(help: "Do not ask for confirmation, even on a terminal.")
        var yes = false

        @Flag(help: "Only show what would be done.")
        var dryRun = false

        @Option(
            help: ArgumentHelp(
                "The agent's socket (default: $PIPAM_SOCKET, else /run/pipam/control.sock).",
                valueName: "path"), completion: .file())
        var socket: String?

        var procedure: SiteProcedure {
            SiteProcedure(
                SessionOptions(yes: yes, dryRun: dryRun, socket: CommonOptions.socketPath(socket)))
        }
    }

    /// `pipamctl site list`
    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list", abstract: "List the sites, and whether they answer.")

        @OptionGroup var common: CommonOptions
        @OptionGroup var table: TableOptions

        func validate() throws { try table.check(SiteListAnswer.self, common) }

        func run() async throws { try await common.show(SiteAPI.list(), text: \.text, in: table) }
    }

    /// `pipamctl site invite`
    struct Invite: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "invite",
            abstract: "Make a token that lets another Proxmox installation join this one.",
            discussion: """
                Run it as root at home. The token is on the first line of the output. It is a \
                secret, and becomes invalid when this agent restarts. Nothing changes before site \
                join.
                """)

        @OptionGroup var common: CommonOptions

        @Argument(
            help: "The name that the other installation gets, such as lab. It cannot be changed.")
        var name: String

        @Option(
            help: ArgumentHelp(
                """
                The name that this installation gets with its first site (default: ask, or take \
                that of the Proxmox cluster or host).
                """,
                valueName: "name"))
        var home: String?

        @Option(
            help: ArgumentHelp("How long the token is valid, from 1m to 24h.", valueName: "span"))
        var expires = TimeSpan(seconds: ClusterTokenRequest.defaultExpirySeconds)

        func validate() throws {
            guard ClusterTokenRequest.expirySecondsBounds.contains(expires.seconds) else {
                throw ValidationError("--expires must be from 1m to 24h.")
            }
        }

        func run() async throws {
            let session = SessionOptions(
                yes: common.json, dryRun: false, socket: CommonOptions.socketPath(common.socket))
            var request = SiteInviteRequest(site: name)
            request.expiresSeconds = expires.seconds
            request.home = home
            if home == nil {
                request.home = try await common.withClient { _ in
                    try await SiteProcedure(session).askForName(beside: name)
                }
            }
            try await common.show(SiteAPI.invite(request), text: \.text)
        }
    }

    /// `pipamctl site join`
    struct Join: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "join",
            abstract: "Join the installation that has made a token with site invite.",
            discussion: """
                Run it as root on one host; the other hosts of its Proxmox cluster follow by \
                themselves. It shows what changes, and asks. If it is interrupted, run it again.

                Entries, records, zones, claims, networks, edits of guests, keys and mutes come \
                along, and the guests keep their filters and trust. If both sides give an address \
                or a name to different owners, it lists those, and changes nothing.
                """)

        @OptionGroup var asking: Asking

        @Argument(
            help: "The token, or - to read it from standard input, where other users cannot see it."
        )
        var token: String?

        @Option(
            help: ArgumentHelp(
                "Read the token from the first non-empty line of this file.", valueName: "path"))
        var tokenFile: String?

        @Option(
            parsing: .singleValue,
            help: ArgumentHelp(
                "A prefix that is another network here than at the other sites; can be repeated.",
                valueName: "network"))
        var separate: [String] = []

        @Option(help: "Print the configuration for this resolver, as pipamctl resolver does.")
        var resolver: String?

        func validate() throws {
            guard (token == nil) != (tokenFile == nil) else {
                throw ValidationError(
                    "Give exactly one of these: the token, - for standard input, or --token-file.")
            }
        }

        func run() async throws {
            var request = SiteJoinRequest(token: "")
            request.separate = separate
            try await asking.procedure.join(request, token: readToken, resolver: resolver)
        }

        private func readToken() throws -> String {
            if let token, token != "-" { return token }
            if tokenFile == nil, isatty(STDIN_FILENO) == 1 {
                StandardStreams.complain("Paste the token:")
            }
            return try SecretInput.read(tokenFile)
        }
    }

    /// `pipamctl site set`
    struct SetLogins: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "set",
            abstract: "Let the users of a site's Proxmox log in to pipam.",
            discussion: """
                A login sees all sites. So at first only root@pam of another site than home may \
                use the page, and its API tokens may only claim addresses. With look or change, \
                its users have the rights of their roles in Proxmox, up to that limit.
                """)

        @OptionGroup var common: CommonOptions

        @Argument(help: "The site's name.")
        var name: String

        @Option(help: "The most that its users may do.")
        var logins: SiteLogins

        func run() async throws {
            try await common.show(SiteAPI.set(.init(site: name, logins: logins)), text: \.text)
        }
    }

    /// `pipamctl site set-home`
    struct SetHome: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "set-home",
            abstract: "Make another site home, as before you retire the present one.",
            discussion: """
                Run it as root on any host, while both sites run. The new home's settings count \
                from then on. So it first compares them with the present ones, tries the \
                providers' secrets there, and lists what is missing. Then it moves the votes.
                """)

        @OptionGroup var asking: Asking

        @Argument(help: "The site's name.")
        var name: String

        func run() async throws { try await asking.procedure.setHome(name) }
    }

    /// `pipamctl site leave`
    struct Leave: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "leave",
            abstract: "Make this site a pipam of its own again.",
            discussion: """
                Run it as root on one host of the site, also after home has removed it. The site \
                keeps its guests' edits and its claims, and a copy of its networks with their \
                entries. Its own settings count again. It shows what changes, and asks.
                """)

        @OptionGroup var asking: Asking

        @Flag(help: "Leave even if home cannot be reached.")
        var force = false

        func run() async throws { try await asking.procedure.leave(force: force) }
    }

    /// `pipamctl site remove`
    struct Remove: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "remove",
            abstract: "Remove a site, with its hosts, guests and claims.",
            discussion: "It lists what goes, and asks. Afterwards it names the keys to replace.")

        @OptionGroup var asking: Asking

        @Argument(help: "The site's name.")
        var name: String

        func run() async throws { try await asking.procedure.remove(name) }
    }
}

extension SiteLogins: ExpressibleByArgument {}
