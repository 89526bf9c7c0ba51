package import Control
import Documents
import FoundationEssentials
import TerminalText

/// How guests are read if this is no Proxmox VE host: over the network, with a token that somebody
/// created there.
package struct RemoteAccess {
    /// Scheme, host and port.
    let url: String
    /// `user@realm!name=secret`
    let token: String
    /// SHA-256 of the server's certificate; `nil` if its CA is trusted.
    let fingerprint: String?

    /// The `pveum` commands that the user must run on a Proxmox host to create pipam's token. Setup
    /// runs the same ones when it is on such a host.
    static var commands: [AccountCommand] {
        let reading = "Pool.Audit,SDN.Audit,Sys.Audit,VM.Audit,VM.GuestAgent.Audit"
        let administrator = ProxmoxAccounts.Role(roleid: "Administrator", privs: reading)
        return ProxmoxAccounts(roles: [administrator], users: [], grants: []).missing(.init())
    }

    /// Completes an address: "pve1" means "https://pve1:8006".
    package static func url(_ text: String) throws(ControlError) -> String {
        let isWhole = text.contains("://")
        var url = isWhole ? text : "https://\(text)"
        while url.hasSuffix("/") { url.removeLast() }
        let place = url.split(separator: "/", omittingEmptySubsequences: false)
        guard place.count == 3, place[0] == "https:", !place[2].isEmpty,
            place[2].utf8.allSatisfy({ KeyText.isBare($0) || ".:[]".utf8.contains($0) })
        else {
            throw .invalid(
                "that is not an address of Proxmox's API",
                remedy: "give one such as https://pve1:8006")
        }
        let hasPort = place[2].split(separator: "]").last?.contains(":") ?? false
        let isAddress = place[2].hasSuffix("]")
        return isWhole || (hasPort && !isAddress) ? url : "\(url):8006"
    }

    /// Reads the JSON that `pveum user token add` printed, `user@realm!name=secret`, or only the
    /// secret of the token that `commands` create. No message quotes any of it.
    static func token(_ text: String) throws(ControlError) -> String {
        struct Printed: Decodable {
            let name: String
            let value: String

            enum CodingKeys: String, CodingKey {
                case name = "full-tokenid"
                case value
            }
        }
        var token = text
        if let printed = try? JSONDecoder().decode(Printed.self, from: Data(text.utf8)) {
            token = "\(printed.name)=\(printed.value)"
        } else if !text.contains("!") {
            token = "\(ProxmoxAccounts.token)=\(text)"
        }
        let parts = token.split(separator: "=", maxSplits: 1)
        guard parts.count == 2, token.utf8.allSatisfy({ (0x21...0x7E).contains($0) }) else {
            throw .invalid(
                "that is not a Proxmox API token", remedy: "give the output of pveum user token add"
            )
        }
        return token
    }

    /// Checks that this is the SHA-256 of a certificate: 32 octets, with or without colons.
    package static func fingerprint(_ text: String) throws(ControlError) -> String {
        let digits = text.filter { $0 != ":" }
        guard digits.utf8.count == 64, digits.allSatisfy({ $0.isASCII && $0.isHexDigit }) else {
            throw .invalid(
                "that is not a SHA-256 of a certificate", remedy: "pvenode cert info shows it")
        }
        return text
    }
}

extension SetupQuestions {
    /// Asks for values that the command line does not give; throws if nobody can be asked.
    func remoteAccess() throws -> RemoteAccess {
        guard isAsked else {
            guard let url = given.url, let token = given.token else {
                throw ControlError.conflict(
                    "this is not a Proxmox VE host",
                    remedy: "give the Proxmox API with --url and --token-file")
            }
            return RemoteAccess(url: url, token: token, fingerprint: given.fingerprint)
        }
        let url =
            try given.url
            ?? ask("\nProxmox's API, such as https://pve1:8006", "", RemoteAccess.url)
        let fingerprint =
            try given.fingerprint
            ?? ask("SHA-256 of its certificate, which pvenode cert info shows there", "none") {
                answer throws(ControlError) in
                answer == "none" ? "" : try RemoteAccess.fingerprint(answer)
            }
        return RemoteAccess(
            url: url, token: try given.token ?? askForToken(),
            fingerprint: fingerprint.isEmpty ? nil : fingerprint)
    }

    private func askForToken() throws -> String {
        try StandardStreams.emit(
            prose: "\nRun this there, as root, to make a token that can only read:\n")
        for command in RemoteAccess.commands { try StandardStreams.emit(prose: "  \(command)\n") }
        try StandardStreams.emit(
            prose: """
                On Proxmox VE 8, leave VM.GuestAgent.Audit out. VM.Monitor would read guest agents
                there, but also lets the token run commands in VMs.\n
                """)
        let question = "Paste what \"user token add\" printed; it is not shown"
        return try askSecret(question, RemoteAccess.token)
    }
}
