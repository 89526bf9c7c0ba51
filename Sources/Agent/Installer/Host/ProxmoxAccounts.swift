import ChildProcesses
import Control
import Documents
import FoundationEssentials

/// The users, roles and permissions in Proxmox VE, as `pveum` lists them, and what is missing so
/// that pipam can read guests and nothing more.
struct ProxmoxAccounts {
    /// Setup always uses these names, so that a later run finds what exists.
    static let user = "pipam@pve"
    static let tokenName = "cluster"
    static let token = "\(user)!\(tokenName)"
    static let role = "Pipam"
    /// Proxmox's built-in read-only role, which includes the guest agent privilege on each host
    /// that runs version 9. It is needed because Proxmox VE 8 and 9 each drop the other's guest
    /// agent privilege from a custom role.
    private static let auditor = "PVEAuditor"

    /// `pveum role list`
    struct Role: Decodable {
        let roleid: String
        let privs: String?

        var privileges: Set<String> {
            Set((privs ?? "").split { ", ;".contains($0) }.map(String.init))
        }
    }

    /// `pveum user list --full`
    struct User: Decodable {
        struct Token: Decodable {
            let tokenid: String
            let expire: LenientNumber?
        }
        let userid: String
        let enable: LenientNumber?
        let tokens: [Token]?
    }

    /// `pveum acl list`
    struct Grant: Decodable {
        let path: String
        let type: String
        let ugid: String
        let roleid: String
        let propagate: LenientNumber?
    }

    let roles: [Role]
    let users: [User]
    let grants: [Grant]

    /// What the token has to be able to do.
    struct Requirements {
        /// The token's secret was saved, so no new token is needed.
        var hasSecret = false
        /// On Proxmox VE 8: read the addresses inside VMs, although there is no privilege that
        /// allows only that.
        var readsAgents = true
        var nowSeconds: Int64 = 0
    }

    /// Whether this is Proxmox VE 8, where `VM.Monitor` also allows to run commands in guests.
    var needsMonitor: Bool {
        known.contains("VM.Monitor") && !known.contains("VM.GuestAgent.Audit")
    }

    /// Whether our role has `VM.Monitor`; `nil` if the role does not exist yet.
    var readsAgents: Bool? {
        roles.first { $0.roleid == Self.role }?.privileges.contains("VM.Monitor")
    }

    /// The privileges that this version of Proxmox has: administrators have all.
    private var known: Set<String> { privileges(of: "Administrator") }

    private func privileges(of role: String) -> Set<String> {
        roles.first { $0.roleid == role }?.privileges ?? []
    }

    /// The calls of `pveum` that create what is missing, in order.
    func missing(_ requirements: Requirements) -> [AccountCommand] {
        let user = users.first { $0.userid == Self.user }
        var commands = roleCommands(requirements)
        if user == nil {
            commands.append(
                AccountCommand(
                    "user", "add", Self.user, "--comment", "pipam: DNS of the guests"))
        } else if user?.enable?.value == 0 {
            commands.append(AccountCommand("user", "modify", Self.user, "--enable", "1"))
        }
        let roles =
            needsMonitor && !privileges(of: Self.auditor).isEmpty
            ? [Self.role, Self.auditor] : [Self.role]
        if !roles.allSatisfy({ isGranted($0, to: Self.user, "user") }) {
            commands.append(grant(roles, "--users", Self.user))
        }
        let token = user?.tokens?.first { $0.tokenid == Self.tokenName }
        let expiry = token?.expire?.value ?? 0
        let isGood =
            token != nil && requirements.hasSecret
            && (expiry == 0 || expiry > requirements.nowSeconds)
        if !isGood {
            if token != nil {
                commands.append(
                    AccountCommand("user", "token", "remove", Self.user, Self.tokenName))
            }
            commands.append(.newToken)
        }
        if !isGood || !roles.allSatisfy({ isGranted($0, to: Self.token, "token") }) {
            commands.append(grant(roles, "--tokens", Self.token))
        }
        return commands
    }

    private func roleCommands(_ requirements: Requirements) -> [AccountCommand] {
        var wanted: Set = ["VM.Audit", "Sys.Audit", "SDN.Audit", "Pool.Audit"]
        wanted.insert("VM.GuestAgent.Audit")
        if needsMonitor, requirements.readsAgents { wanted.insert("VM.Monitor") }
        wanted.formIntersection(known)
        let present = privileges(of: Self.role)
        let isThere = roles.contains { $0.roleid == Self.role }
        let isAuditor =
            requirements.hasSecret && isGranted(Self.auditor, to: Self.user, "user")
            && isGranted(Self.auditor, to: Self.token, "token")
        let held = present.union(isAuditor ? privileges(of: Self.auditor).intersection(wanted) : [])
        guard !isThere || held != wanted else { return [] }
        return [
            AccountCommand(
                "role", isThere ? "modify" : "add", Self.role, "--privs",
                wanted.sorted().joined(separator: ","))
        ]
    }

    /// The command that grants roles on `/` to `name`. `whom` is `--users` or `--tokens`.
    private func grant(_ roles: [String], _ whom: String, _ name: String) -> AccountCommand {
        AccountCommand("acl", "modify", "/", whom, name, "--roles", roles.joined(separator: ","))
    }

    private func isGranted(_ role: String, to name: String, _ type: String) -> Bool {
        grants.contains {
            $0.path == "/" && $0.type == type && $0.ugid == name && $0.roleid == role
                && $0.propagate?.value != 0
        }
    }
}

extension SetupHost {
    /// The other hosts that read guest agents with `VM.Monitor`, or do not say their version.
    /// Proxmox VE 9 does not show that privilege, and drops it whenever it writes `user.cfg`.
    func nodesThatNeedMonitor() -> [String] {
        struct Version: Decodable {
            let version: String
        }
        let isGranted = words(in: "/etc/pve/user.cfg").contains { line in
            line[0].hasPrefix("role:\(ProxmoxAccounts.role):")
                && line[0].split { ":,".contains($0) }.contains("VM.Monitor")
        }
        guard isGranted else { return [] }
        let program = ChildProgram(named: "pvesh")
        return otherNodes.filter { node in
            let result = try? program?.run([
                "get", "/nodes/\(node)/version", "--output-format", "json",
            ])
            let reported = result.flatMap {
                try? JSONDecoder().decode(Version.self, from: Data($0.output))
            }
            return reported?.version.hasPrefix("8.") ?? true
        }
    }
}

/// One call of `pveum`.
struct AccountCommand: Hashable {
    let arguments: [String]

    init(_ arguments: String...) {
        self.arguments = arguments
    }

    /// Creates the token. Its secret is printed only this once.
    static let newToken = AccountCommand(
        "user", "token", "add", ProxmoxAccounts.user, ProxmoxAccounts.tokenName, "--privsep", "1",
        "--comment", "read by the agents of pipam", "--output-format", "json")
}

extension AccountCommand: CustomStringConvertible {
    /// The command in a form that can be pasted into a shell.
    var description: String {
        (["pveum"] + arguments).map { word in
            let isPlain = word.utf8.allSatisfy { octet in
                KeyText.isBare(octet) || "@/.,".utf8.contains(octet)
            }
            return isPlain ? word : "'\(word)'"
        }.joined(separator: " ")
    }
}

/// A number as Perl programs write it in JSON: 1, "1", true, or "" for 0.
struct LenientNumber: Decodable, Hashable {
    let value: Int64

    init(_ value: Int64) {
        self.value = value
    }

    init(from decoder: any Decoder) throws {
        let container = try decoder.singleValueContainer()
        if let number = try? container.decode(Int64.self) {
            value = number
        } else if let flag = try? container.decode(Bool.self) {
            value = flag ? 1 : 0
        } else {
            value = Int64(try container.decode(String.self)) ?? 0
        }
    }
}

/// The program `pveum` of this host.
struct AccountProgram {
    let program: ChildProgram

    /// Reads the present users, roles and permissions.
    func accounts() throws(ControlError) -> ProxmoxAccounts {
        ProxmoxAccounts(
            roles: try list(["role", "list"]), users: try list(["user", "list", "--full", "1"]),
            grants: try list(["acl", "list"]))
    }

    /// Runs a command. Returns the secret if that created a token.
    func execute(_ command: AccountCommand) throws(ControlError) -> String? {
        let result = try program.run(command.arguments)
        guard result.status == 0 else { throw failure("\(command)", result) }
        guard command == .newToken else { return nil }
        struct NewToken: Decodable {
            let value: String
        }
        // No message quotes the output, since it may have the secret in it.
        guard let token = try? JSONDecoder().decode(NewToken.self, from: Data(result.output)),
            !token.value.isEmpty, token.value.utf8.allSatisfy({ (0x21...0x7E).contains($0) })
        else {
            throw .broken(
                "pveum created the token, but its output has no readable secret",
                remedy: "run pipamctl setup again, which makes another")
        }
        return token.value
    }

    private func list<Entry: Decodable>(_ arguments: [String]) throws(ControlError) -> [Entry] {
        let result = try program.run(arguments + ["--output-format", "json"])
        let name = "pveum \(arguments.joined(separator: " "))"
        guard result.status == 0 else { throw failure(name, result) }
        do {
            return try JSONDecoder().decode([Entry].self, from: Data(result.output))
        } catch {
            throw .broken(
                "\(name) printed unexpected output", remedy: "report this as a bug in pipam")
        }
    }

    private func failure(_ command: String, _ result: ChildProgram.Result) -> ControlError {
        // Drops the usage text that follows a wrong argument.
        let lines = result.errors.split(separator: "\n").filter { !$0.hasPrefix("pveum ") }
        let reason = lines.isEmpty ? "exit status \(result.status)" : lines.joined(separator: "; ")
        return .unavailable("\(command): \(reason)", remedy: "")
    }
}
