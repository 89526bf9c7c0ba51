package import ConfigurationFiles
package import Inventory
package import Proxmox

extension ConfigurationFile.Loaded {
    /// Creates the Proxmox API client for this configuration. Reads the CAs, but makes no request.
    package func makeSource(site: SiteID) throws -> ProxmoxSource {
        if let sourceProblem {
            throw ConfigurationError.unreadable(path: path, reason: sourceProblem)
        }
        guard !isHostAlone else {
            throw ConfigurationError.unreadable(
                path: path,
                reason: "no access to Proxmox is configured; run pipamctl setup, or write [proxmox]"
            )
        }
        let settings = try ProxmoxSettings(configuration)
        do {
            return try ProxmoxSource(settings: settings, site: site)
        } catch {
            // All other settings were checked with the configuration.
            guard let problem = caProblem else { throw error }
            throw ConfigurationError.invalid(problems: [problem])
        }
    }
}

extension ProxmoxSource {
    /// Checks the token and reads the whole cluster, with the progress on the terminal.
    package func readOnce() async throws -> (test: PrivilegeCheck, collection: Collection) {
        let progress = TerminalProgress(title: "guests read")
        defer { progress.clear() }
        do throws(ProxmoxError) {
            let test = try await selfTest()
            return (test, try await collect(.full, progress: progress.show))
        } catch {
            throw ProxmoxFailure(error: error)
        }
    }
}

/// An error of Proxmox's API with its remedy, for people at a terminal.
struct ProxmoxFailure: Error, CustomStringConvertible {
    let error: ProxmoxError

    var description: String {
        error.remedy.isEmpty ? "\(error)" : "\(error); \(error.remedy)"
    }
}
