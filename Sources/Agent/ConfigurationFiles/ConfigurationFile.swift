package import Documents
import GuardedFiles
package import Inventory
import OpenSSL
import SettingsSchema

/// Finds, reads and decodes the configuration.
package enum ConfigurationFile {
    /// The longest file that is read, in octets.
    package static let maximumOctets = 1 << 20

    /// Why the configuration is loaded, which decides how strictly it is checked.
    package enum Purpose: Sendable {
        /// The agent starts. If the shared file cannot be used, its last good version is.
        case start
        /// The present configuration is needed, or its problems.
        case use
        /// `pipam enroll`: only `cluster` and `data_dir` count, and no secret is looked for.
        case enrolment
        /// `pipam web prepare`: as for enrolment, with `web.enabled` of the shared file.
        case page
    }

    /// A validated configuration, with the files that it came from and its warnings.
    package struct Loaded: Sendable {
        /// The path of this host's own configuration file.
        package let path: String
        /// The file that all hosts share, if there is one; its values are in `configuration`.
        package let sharedPath: String?
        /// The result of reading the shared settings file; `nil` on a host that shares none.
        package internal(set) var shared: SharedSettingsReading?
        /// The validated values of the host's own file and the shared one.
        package private(set) var configuration: Configuration
        /// Digests of the provider settings, for comparison with other hosts.
        package let providers: ProviderDigests
        /// The providers that are configured only in part.
        package let unusedProviders: [UnusedProvider]
        /// Whether the shared file decides if this host serves the page.
        package internal(set) var isPageShared = false
        /// What the host's own file has of the keys that hosts can share, without secrets.
        var shareable = DocumentNode(.table([]), line: 0)
        /// Things that work but should be known; log each.
        package internal(set) var warnings: [ConfigurationWarning]

        /// The same with routing domains for further bridges. Those of the file win.
        package func adding(_ routingDomains: [String: RoutingDomain]) -> Loaded {
            var loaded = self
            loaded.configuration.proxmox.routingDomains.merge(routingDomains) { own, _ in own }
            return loaded
        }

        /// The problem to report if `proxmox.ca_file` could not be used; `nil` if it is not set.
        package var caProblem: ConfigurationProblem? {
            guard let file = configuration.proxmox.caFile else { return nil }
            let reason: String
            do {
                let content = try FileContent(
                    path: FileCopies.readable(file), maximumOctets: ConfigurationFile.maximumOctets)
                let conversion = CertificateFileForm(of: content.octets)?.conversion(of: file)
                let fault = TextFile.fault(in: content.utf8).map { "\($0)" }
                reason =
                    "holds no certificate in PEM form, or a broken one"
                    + ((conversion ?? fault).map { "; \($0)" } ?? "")
            } catch {
                reason = error.reason
            }
            return ConfigurationProblem(
                path: path, line: nil, key: "proxmox.ca_file",
                message: "\(file): \(reason); name a PEM file of CA certificates")
        }
    }

    /// Reads the file at `path`, or the first one in the usual places. Secrets in `environment` go
    /// before those in files. Errors name the file, the line and the remedy.
    ///
    /// - Parameter proxmoxRoot: where Proxmox's file system is mounted on a Proxmox host.
    package static func load(
        path: String?, environment: [String: String], for purpose: Purpose = .use,
        systemDirectory: String = "/etc/pipam",
        proxmoxRoot: String = Configuration.Cluster.proxmoxRoot
    ) throws(ConfigurationError) -> Loaded {
        let path =
            if let path { path } else {
                try find(environment: environment, systemDirectory: systemDirectory)
            }
        let file = try content(of: path)
        let source = Source(
            document: try read(file.utf8, DocumentFormat(path: path), path: path),
            surroundings: .init(
                path: path, mode: file.mode, environment: environment,
                isForEnrolment: purpose == .enrolment || purpose == .page,
                isProxmoxHost: FileContent.exists(proxmoxRoot)))
        guard purpose != .enrolment,
            let shared = SharedSettingsFile(in: source.document, proxmoxRoot: proxmoxRoot)
        else { return try source.decoded() }
        guard purpose == .page else { return try load(source, beside: shared, for: purpose) }
        let document = lastReadable(shared, keptIn: source.dataDirectory).map {
            SharedSettings.withPageSwitch(source.document, of: $0)
        }
        return try decode(document ?? source.document, surroundings: source.surroundings)
    }

    /// The shared file, or its last good version if it cannot be read or parsed; `nil` if there is
    /// neither.
    private static func lastReadable(_ file: SharedSettingsFile, keptIn dataDirectory: String)
        -> DocumentNode?
    {
        let format = DocumentFormat(path: file.path)
        switch file.read() {
        case .content(let octets): if let document = try? format.read(octets) { return document }
        case .absent: guard file.isNamed else { return nil }
        case .hidden: break
        }
        return KeptSharedSettings.read(of: file.path, in: dataDirectory)?.content
            .flatMap { try? format.read(Array($0.utf8)) }
    }

    /// Loads the configuration at `path` as it would be if its own or its shared file had other
    /// content. The draft of any other file has no effect.
    ///
    /// - Parameter drafts: the content of files, by path.
    /// - Parameter trial: the only secret that is looked for.
    package static func load(
        path: String, environment: [String: String], drafts: [String: [UInt8]],
        trial: TrialSecret? = nil
    ) throws(ConfigurationError) -> Loaded {
        let root = Configuration.Cluster.proxmoxRoot
        let file = try content(of: path)
        let source = Source(
            document: try read(drafts[path] ?? file.utf8, DocumentFormat(path: path), path: path),
            surroundings: .init(
                path: path, mode: file.mode, environment: environment,
                isProxmoxHost: FileContent.exists(root), trial: trial))
        guard let shared = SharedSettingsFile(in: source.document, proxmoxRoot: root) else {
            return try source.decoded()
        }
        guard let draft = drafts[shared.path] else {
            return try load(source, beside: shared, for: .use)
        }
        return try source.decoded(draft, of: shared, seen: .content(draft))
    }

    /// Reads `address_tags.enabled` alone. Unlike `load`, it opens no file that the agent's user
    /// can replace, so root may rely on it.
    package static func writesAddressTags() throws(ConfigurationError) -> Bool? {
        let path = try find(environment: [:])
        var document = try read(content(of: path).utf8, DocumentFormat(path: path), path: path)
        let root = Configuration.Cluster.proxmoxRoot
        if let file = SharedSettingsFile(in: document, proxmoxRoot: root), file.read() != .absent {
            let path = file.path
            let shared = try read(content(of: path).utf8, DocumentFormat(path: path), path: path)
            document = try SharedSettings.merged(document, with: shared, path: path)
        }
        return ConfigurationSection(document.asMeant(), path: []).section("address_tags")
            .boolean("enabled")
    }

    /// Whether the file has keys that only the earlier Go program needs: `[raft]`, or the token's
    /// realm as a key of its own. It need not be valid; `false` if it cannot be parsed.
    package static func isForGoProgram(path: String?, environment: [String: String]) -> Bool {
        guard let path = path ?? (try? find(environment: environment)),
            let file = try? content(of: path),
            let document = try? read(file.utf8, DocumentFormat(path: path), path: path).asMeant()
        else { return false }
        return document["raft"] != nil || document["proxmox"]?["realm"] != nil
    }

    private static func content(of path: String) throws(ConfigurationError) -> FileContent {
        do {
            return try FileContent(path: path, maximumOctets: maximumOctets)
        } catch {
            throw .unreadable(path: path, reason: error.reason)
        }
    }

    /// The host's own file, parsed.
    private struct Source {
        let document: DocumentNode
        let surroundings: ConfigurationDecoder.Surroundings

        /// Where the agent keeps the last good version of the shared file.
        var dataDirectory: String {
            document["data_dir"]?.text ?? Configuration().dataDirectory
        }

        func decoded() throws(ConfigurationError) -> Loaded {
            var loaded = try ConfigurationFile.decode(document, surroundings: surroundings)
            loaded.shareable = SharedSettings.shareable(in: document)
            return loaded
        }

        /// Decodes the host's own file merged with `content`, which is the shared file's current or
        /// last good version. `problem` says why the current version is not used.
        func decoded(
            _ content: [UInt8]?, of file: SharedSettingsFile, seen sight: SharedSettingsFile.Sight,
            problem: String? = nil
        ) throws(ConfigurationError) -> Loaded {
            var loaded: Loaded
            if let content {
                let path = file.path
                let shared = try ConfigurationFile.read(
                    content, DocumentFormat(path: path), path: path)
                loaded = try ConfigurationFile.decode(
                    try SharedSettings.merged(document, with: shared, path: path),
                    sharedPath: path, surroundings: surroundings)
                loaded.shareable = SharedSettings.shareable(in: document)
                let effective = SharedSettings.effective(shared, beside: document)
                loaded.isPageShared = SharedSettings.pageSwitch(in: effective) != nil
                loaded.warnings += SharedSettings.replacements(
                    in: document, by: effective, paths: (own: surroundings.path, shared: path))
            } else {
                loaded = try decoded()
            }
            loaded.shared = SharedSettingsReading(
                file: file, sight: sight, content: content, problem: problem)
            if let problem {
                loaded.warnings.append(
                    ConfigurationWarning(path: file.path, line: nil, key: nil, message: problem))
            }
            return loaded
        }
    }

    /// Decodes the host's own file together with the shared one. Falls back to the last good copy
    /// if the shared file is unreadable, or is invalid when the agent starts.
    private static func load(
        _ source: Source, beside shared: SharedSettingsFile, for purpose: Purpose
    ) throws(ConfigurationError) -> Loaded {
        let sight = shared.read()
        let reason: String
        switch sight {
        case .content(let octets):
            do {
                return try source.decoded(octets, of: shared, seen: sight)
            } catch {
                guard purpose == .start,
                    let kept = KeptSharedSettings.read(of: shared.path, in: source.dataDirectory)
                else { throw error }
                let mistakes = "\(error)".replacing("\n", with: "; ")
                return try source.decoded(
                    kept.content.map { Array($0.utf8) }, of: shared, seen: sight,
                    problem:
                        "it has mistakes, so its last good version stays in force; correct it: "
                        + "\(mistakes)")
            }
        case .absent:
            guard shared.isNamed else { return try source.decoded(nil, of: shared, seen: sight) }
            reason = "No such file or directory"
        case .hidden(let hidden):
            reason = hidden
        }
        if let kept = KeptSharedSettings.read(of: shared.path, in: source.dataDirectory) {
            return try source.decoded(
                kept.content.map { Array($0.utf8) }, of: shared, seen: sight,
                problem: "it cannot be read, so its last version stays in force: \(reason)")
        }
        // Copies are made within seconds, so that a restart helps.
        guard reason != FileCopies.absence else {
            throw .unavailable(path: shared.path, reason: reason)
        }
        guard !shared.isMounted else { throw .unreadable(path: shared.path, reason: reason) }
        // The cluster still has these settings, but the host's own file may be invalid without.
        let problem = "it cannot be read, so the cluster's settings stay in force: \(reason)"
        guard let alone = try? source.decoded(nil, of: shared, seen: sight, problem: problem)
        else { throw .unavailable(path: shared.path, reason: reason) }
        return alone
    }

    /// Decodes a configuration that is already in memory; messages call it `path`.
    package static func decode(
        _ octets: [UInt8], format: DocumentFormat, path: String,
        environment: [String: String] = [:]
    ) throws(ConfigurationError) -> Loaded {
        try decode(
            try read(octets, format, path: path),
            surroundings: .init(path: path, mode: nil, environment: environment))
    }

    /// Finds the configuration file in `$XDG_CONFIG_HOME/pipam`, else in `systemDirectory`.
    package static func find(
        environment: [String: String], systemDirectory: String = "/etc/pipam"
    ) throws(ConfigurationError) -> String {
        var directories: [String] = []
        // A relative path there has no meaning (XDG Base Directory Specification).
        if let home = environment["XDG_CONFIG_HOME"], home.hasPrefix("/") {
            directories.append("\(home)/pipam")
        } else if let home = environment["HOME"], home.hasPrefix("/") {
            directories.append("\(home)/.config/pipam")
        }
        directories.append(systemDirectory)
        for directory in directories {
            let paths = ["toml", "yaml", "yml", "json"].map { "\(directory)/config.\($0)" }
            var found = paths.filter { FileContent.presence(of: $0) == .there }
            // The package's own file has only comments, and does not compete with another.
            let saying = found.count > 1 ? found.filter { !isCommentedOut($0) } : []
            if !saying.isEmpty { found = saying }
            guard found.count < 2 else { throw .ambiguous(paths: found) }
            if let path = found.first { return path }
        }
        if case .hidden(let reason) = FileContent.presence(of: "\(systemDirectory)/config.toml") {
            throw .unreadable(
                path: systemDirectory,
                reason: "\(reason), so a configuration in it cannot be found; run this as root or "
                    + "as a user who may read it")
        }
        throw .notFound(places: directories.map { "\($0)/config.toml" })
    }

    private static func isCommentedOut(_ path: String) -> Bool {
        guard let file = try? FileContent(path: path, maximumOctets: maximumOctets) else {
            return false
        }
        return String(decoding: file.utf8, as: UTF8.self).split(whereSeparator: \.isNewline)
            .allSatisfy { $0.drop(while: \.isWhitespace).first.map { $0 == "#" } ?? true }
    }

    private static func read(
        _ octets: [UInt8], _ format: DocumentFormat, path: String
    ) throws(ConfigurationError) -> DocumentNode {
        do {
            return try format.read(octets)
        } catch {
            throw .invalid(problems: [
                ConfigurationProblem(
                    path: path, line: error.line, key: nil, message: error.reason)
            ])
        }
    }

    private static func decode(
        _ document: DocumentNode, sharedPath: String? = nil,
        surroundings: ConfigurationDecoder.Surroundings
    ) throws(ConfigurationError) -> Loaded {
        let decoder = ConfigurationDecoder(document, surroundings: surroundings)
        let place = { (problem: ConfigurationProblem) in
            sharedPath.map { SharedSettings.placed(problem, path: $0) } ?? problem
        }
        let isGrave = { (problem: ConfigurationProblem) in
            // The token's name may stand in the file with its secret, which a trial does not read.
            if surroundings.trial != nil { return problem.key?.hasPrefix("proxmox.") != true }
            return !surroundings.isForEnrolment || problem.isAboutEnrolment
        }
        let grave = decoder.problems.filter(isGrave)
        guard grave.isEmpty else { throw .invalid(problems: grave.map(place)) }
        // Other problems do not concern enrolment; the agent refuses them when it starts.
        let others = decoder.problems + decoder.warnings
        var configuration = decoder.configuration
        if decoder.saysNothing,
            let zone = InitialZone.name(dataDirectory: configuration.dataDirectory)
        {
            configuration.zones.apexes = [zone]
        }
        return Loaded(
            path: surroundings.path, sharedPath: sharedPath, configuration: configuration,
            providers: ProviderDigests(document.asMeant()),
            unusedProviders: decoder.unusedProviders.map {
                UnusedProvider(kind: $0.kind, warning: place($0.warning))
            }, warnings: others.map(place))
    }
}

extension ConfigurationProblem {
    /// Whether it concerns a key that `pipam enroll` needs.
    fileprivate var isAboutEnrolment: Bool {
        key.map { $0 == "data_dir" || $0.split(separator: ".").first == "cluster" } ?? true
    }
}
