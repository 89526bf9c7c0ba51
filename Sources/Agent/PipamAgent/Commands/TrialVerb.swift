import ClusterMembership
import ClusterState
import ConfigurationFiles
package import Control
import Glibc
import Inventory
import Operations
import Planning
import ProviderCatalog
import ProviderDescriptors
import StateStorage
import Threads
import ZonePublishing

/// `pipam try-provider`: tries the settings that `pipamctl provider` is about to write.
///
/// It becomes the agent's user first. So root talks to no server, and files are read with the
/// rights that the agent will have.
package enum TrialVerb {
    /// Carries out a step, and returns its answer. Both are JSON.
    package static func run(_ step: TrialStep, request: [UInt8]) async throws -> [UInt8] {
        guard step != .secret else {
            return try JSONText.encode(
                secret(in: try JSONText.decode(PastedSecret.self, from: request)))
        }
        let draft = try JSONText.decode(ProviderDraft.self, from: request)
        let loaded = try load(draft)
        let state = try await state(under: loaded.configuration, socket: draft.socket)
        guard step != .removal else { return try checkRemoval(of: draft.provider, state) }
        try checkKey(of: loaded.configuration, for: draft.provider, state)
        let caFile = try draft.authorities.map(temporaryFile)
        defer { if let caFile { unlink(caFile) } }
        let trial = ProviderTrial(
            draft.provider, of: loaded.configuration, state: state, caFile: caFile)
        do {
            guard step == .plan else {
                try await trial.makeFields(token: draft.administratorToken)
                return []
            }
            var forecast = try ProviderForecast(try await trial.run(), in: state)
            forecast.settingsDigest = loaded.providers.digest(ofProvider: draft.provider)
            forecast.lines += loaded.warnings.filter { $0.concerns(draft.provider) }.map {
                "Warning: " + $0.message.replacing("or set insecure = true if", with: "unless")
            }
            return try JSONText.encode(forecast)
        } catch let error as ProviderError {
            throw ControlError.unavailable(error.cause ?? error.reason, remedy: error.remedy)
        }
    }

    private static func secret(in pasted: PastedSecret) throws(ControlError) -> FoundSecret {
        guard let found = TrialSecret.read(pasted.octets, name: pasted.name) else {
            throw .invalid(
                "the secret is empty, or has spaces, several lines or characters other than "
                    + "printable ASCII", remedy: "give the secret and nothing else")
        }
        return FoundSecret(text: found.secret, keyName: found.keyName, algorithm: found.algorithm)
    }

    private static func load(_ draft: ProviderDraft) throws -> ConfigurationFile.Loaded {
        let own = try ConfigurationFile.load(path: draft.path, environment: [:], for: .enrolment)
        try DataDirectory.becomeOwner(of: own.configuration.dataDirectory)
        do {
            return try ConfigurationFile.load(
                path: draft.path, environment: [:],
                drafts: Dictionary(draft.files.map { ($0.path, $0.octets) }) { $1 },
                trial: TrialSecret(name: draft.secretName, text: draft.secret))
        } catch {
            guard case .invalid(let problems) = error else { throw error }
            // The lines of the provider's settings are in no file yet.
            let texts = problems.map {
                $0.concerns(draft.provider) ? "\($0.key ?? ""): \($0.message)" : "\($0)"
            }
            throw ControlError.invalid(texts.joined(separator: "\n"), remedy: "")
        }
    }

    /// The cluster's state as it would be with this configuration.
    private static func state(under configuration: Configuration, socket: String) async throws
        -> ReplicatedState
    {
        let backup = try await ControlClient(socketPath: socket).octets(
            of: BackupAPI.backup(.init()))
        var state = try BackupFile.content(of: backup).state
        let settings = state.rules.compatibleSettings(ClusterSettings(configuration))
        _ = try state.apply(Command(.configure(settings), atSeconds: WallClock.nowSeconds()))
        guard state.fileSettings == settings else {
            throw ControlError.conflict(
                "the settings have another change, which would remove published names",
                remedy: "see pipamctl config diff; approve that change with pipamctl plan apply "
                    + "--provider settings, or take it out of the file")
        }
        return state
    }

    /// A key in the settings would hide one of the same name that clients send updates with.
    private static func checkKey(
        of configuration: Configuration, for provider: String, _ state: ReplicatedState
    ) throws(ControlError) {
        guard let name = configuration.providers[provider]?.keyName?.undotted,
            state.updateKeys[name] != nil
        else { return }
        throw .conflict(
            "pipamctl key list has a key \(name) already, for updates to pipam",
            remedy: "make a key with another name at the server")
    }

    private static func checkRemoval(of name: String, _ state: ReplicatedState) throws -> [UInt8] {
        guard state.settings.providers[name] == nil, state.settings.ipamServers[name] == nil else {
            throw ControlError.conflict(
                "\(name) is configured in a way that this command cannot change",
                remedy: "remove it by hand, see /usr/share/doc/pipam/integrations/providers.md")
        }
        return []
    }

    /// Writes a file that only this user can read, and returns its path.
    private static func temporaryFile(_ text: String) throws(ControlError) -> String {
        var template = Array("/tmp/pipam-ca-XXXXXX".utf8CString)
        let file = mkstemp(&template)
        defer { if file >= 0 { close(file) } }
        guard file >= 0, write(file, text, text.utf8.count) == text.utf8.count else {
            throw .unavailable(
                "writing to /tmp: \(String(cString: strerror(errno)))", remedy: "make room there")
        }
        return String(decoding: template.dropLast().map(UInt8.init(bitPattern:)), as: UTF8.self)
    }
}

extension ConfigurationProblem {
    /// Whether it is about the provider's section, or the TSIG key that goes with it.
    fileprivate func concerns(_ provider: String) -> Bool {
        let keys = ProviderCatalog.kind(of: provider)?.usesTSIG == true ? ["nameserver.keys"] : []
        return (["dns.\(provider)", "ipam.\(provider)"] + keys).contains {
            key?.hasPrefix($0) ?? false
        }
    }
}
