import Control
import Glibc
import TerminalText

/// All changes that setup will make, in this order. They are shown before they are made.
struct SetupPlan {
    let host: SetupHost
    /// Calls of `pveum`; empty if the token exists.
    let accounts: [AccountCommand]
    let settings: SetupSettings
    /// On other hosts than Proxmox's, the token that was given; `nil` if there is none to save.
    var token: String?
    /// The file to remove, so that the agent takes port 53.
    var portRecord: String?
    /// What happens to the guests' address tags; empty if their switch is not given.
    var tagPreview = ""
    /// What happens to published names; empty if there is nothing to say.
    var namePreview = ""
    /// Whether the settings remove or rename published names.
    var removesNames = false

    var isEmpty: Bool {
        accounts.isEmpty && settings.changed.isEmpty && token == nil && portRecord == nil
    }

    /// Whether the plan only adds configuration lines, takes no port from another program and
    /// touches no tags. The confirmation prompt then defaults to yes.
    var isHarmless: Bool {
        portRecord == nil && tagPreview.isEmpty && settings.changed.allSatisfy(\.onlyAdds)
    }

    /// The plan as it is shown before the question.
    var text: String {
        var text = ""
        if isEmpty {
            text +=
                removesNames ? "\nNo file needs a change.\n" : "\nEverything is set up already.\n"
        }
        if !accounts.isEmpty {
            text += "\nAccess to Proxmox, with a token that has only these rights:\n"
            text += accounts.map { "  \($0)\n" }.joined()
        }
        if !accounts.isEmpty || token != nil {
            text += "\nThe token's secret goes to \(host.tokenFile), which \(host.secretReaders).\n"
        }
        text += settings.changed.map(\.preview).joined()
        if portRecord != nil {
            text +=
                "\nAnother program had port 53 first. pipam takes the port as soon as it is free, "
            text += "and that program\ncan then not start there.\n"
        }
        return text + settings.ownDomains.text + namePreview + tagPreview
    }

    /// Where the page is after the changes; empty if this host serves none.
    var pageNote: String {
        guard settings.servesPage == true else { return "" }
        let login =
            host.isProxmox
            ? "Log in to Proxmox under the same host name, or open" : "To log in, open"
        return """
            \nThe web page is at \(settings.pageURL(on: host).printable)
            \(login) a link from pipamctl web.\n
            """
    }

    /// Makes all changes. After an error the earlier ones stay, and a second run goes on.
    func apply(with program: AccountProgram?) throws(ControlError) {
        if let token { try keep(token) }
        // Agents use a token as soon as it is saved, so it gets its privileges first.
        var secret: String?
        var failure: ControlError?
        for command in accounts where failure == nil {
            do {
                secret = try program?.execute(command) ?? secret
            } catch {
                failure = error
            }
        }
        if let secret { try keep("\(ProxmoxAccounts.token)=\(secret)") }
        if let failure { throw failure }
        for document in settings.changed {
            try document.file.makeFolder()
            try document.file.replace(with: document.text.octets)
        }
        if let portRecord, unlink(portRecord) != 0, errno != ENOENT {
            throw .unavailable(
                "removing \(portRecord): \(String(cString: strerror(errno)))",
                remedy: "check that root can write there")
        }
    }

    /// Restores the former content of the files, and removes new ones.
    func restoreSettings() throws(ControlError) {
        for document in settings.changed { try document.file.restore() }
    }

    private func keep(_ token: String) throws(ControlError) {
        try host.keep(secret: token, in: try SettingsFile(path: host.tokenFile))
    }
}
