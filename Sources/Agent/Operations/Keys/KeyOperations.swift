import ClusterMembership
import ClusterState
import ConfigurationFiles
import Control
import ControlServing
import Inventory
import Records
import StateStorage
import ZonePublishing
import Zones

/// Lists and edits the TSIG keys for dynamic updates.
struct KeyOperations: Sendable {
    let store: ControlStore
    let editor: Editor
    let peers: Peers
    let secrets: SecretStore
    let files: SettingsProposer?
    let resolvers: ResolverOperations

    var routes: [Route] {
        [
            Route(KeyAPI.list, list),
            Route(KeyAPI.add, add),
            Route(KeyAPI.set, set),
            Route(KeyAPI.remove, remove),
        ]
    }

    func list() async throws(ControlError) -> UpdateKeyListAnswer {
        await store.read { state in
            let keys = state.updateKeys.values.sorted { $0.name < $1.name }
            return UpdateKeyListAnswer(
                index: state.index, keys: keys.map { UpdateKeyItem($0, in: state) })
        }
    }

    func add(
        _ request: UpdateKeyRequest
    ) async throws(ControlError) -> UpdateKeyAnswer {
        // A signature names its key, so two of one name could not be told apart.
        let configured = files?.loaded.configuration.nameserver.transfer.keys ?? []
        guard !configured.contains(where: { $0.name == DomainName(request.name) }) else {
            throw .conflict(
                "the settings have a key of this name: [nameserver.keys.\(request.name)]",
                remedy: "choose another name")
        }
        try await peers.awaitSecret(in: secrets)
        return try await withSettings(try await run(request, plan: planAdd), for: request)
    }

    func set(_ request: UpdateKeyRequest) async throws(ControlError) -> UpdateKeyAnswer {
        if request.replacesSecret { try await peers.awaitSecret(in: secrets) }
        return try await withSettings(try await run(request, plan: planSet), for: request)
    }

    func remove(_ request: UpdateKeyRequest) async throws(ControlError) -> UpdateKeyAnswer {
        try await run(request, plan: Self.planRemove)
    }

    /// Makes an edit, and waits until it is in force on every host that answers.
    private func run(
        _ request: UpdateKeyRequest, plan: Editor.Plan<UpdateKeyRequest, UpdateKeyAnswer>
    ) async throws(ControlError) -> UpdateKeyAnswer {
        var answer = try await editor.run(request, plan: plan)
        guard let edit = answer.edit, edit.outcome == .done else { return answer }
        let late = await peers.awaitKeys().map {
            "\($0) did not confirm the change; it takes effect there when that host catches up"
        }
        if !late.isEmpty { answer.edit?.warnings = (edit.warnings ?? []) + late }
        return answer
    }

    private func makeSecret(for key: inout UpdateKey) throws(ControlError) {
        do { try key.makeSecret(sealedWith: secrets) } catch {
            throw .unavailable("\(error)", remedy: "try again in a minute")
        }
    }

    private func planAdd(_ request: UpdateKeyRequest, _ state: ReplicatedState) throws(ControlError)
        -> PlannedEdit<UpdateKeyAnswer>
    {
        var key = try UpdateKey(name: request.name).changed(by: request, in: state)
        // Each plan has another secret, so the editor could not tell these refusals from a race.
        if state.updateKeys[key.name] != nil {
            throw ControlError(Refusal.keyExists(name: key.name))
        }
        if state.updateKeys.count >= UpdateKey.limit { throw ControlError(Refusal.tooMany(.keys)) }
        try makeSecret(for: &key)
        return PlannedEdit(command: .keyed(.add(key))) { [key] in .init(key: .init(key, in: $1)) }
    }

    private func planSet(_ request: UpdateKeyRequest, _ state: ReplicatedState)
        throws(ControlError) -> PlannedEdit<UpdateKeyAnswer>
    {
        let former = try Self.updateKey(request.name, in: state)
        let key = try former.changed(by: request, in: state)
        if request.replacesSecret {
            guard key == former else {
                throw .invalid(
                    "a change of rights can be undone, but a new secret cannot",
                    remedy: "give --new-secret in a command of its own")
            }
            return try planNewSecret(key)
        }
        let change = UpdateKeyChange.setRights(key, former: former.rights)
        return PlannedEdit(command: key == former ? nil : .keyed(change)) {
            .init(key: .init(key, in: $1))
        }
    }

    private func planNewSecret(_ key: UpdateKey)
        throws(ControlError) -> PlannedEdit<UpdateKeyAnswer>
    {
        var new = key
        try makeSecret(for: &new)
        return PlannedEdit(command: .keyed(.replaceSecret(key.name, sealed: new.sealedSecret))) {
            .init(key: .init(key, in: $1))
        }
    }

    private static func planRemove(_ request: UpdateKeyRequest, _ state: ReplicatedState)
        throws(ControlError) -> PlannedEdit<UpdateKeyAnswer>
    {
        let item = UpdateKeyItem(try updateKey(request.name, in: state), in: state)
        return PlannedEdit(command: .keyed(.remove(request.name))) { _, _ in .init(key: item) }
    }

    private static func updateKey(
        _ name: String, in state: ReplicatedState
    ) throws(ControlError) -> UpdateKey {
        guard let key = state.updateKeys[name] else {
            throw .notFound("there is no key \(name)", remedy: "pipamctl key list shows them")
        }
        return key
    }

    /// Adds the secret and the client's settings to an answer, unless it is that of a dry run.
    private func withSettings(_ answer: UpdateKeyAnswer, for request: UpdateKeyRequest)
        async throws(ControlError) -> UpdateKeyAnswer
    {
        if request.dryRun { return answer }
        let (key, apexes, domains) = try await store.read { state throws(ControlError) in
            let key = try Self.updateKey(request.name, in: state)
            return (key, key.apexes(in: state.zones), KeyDomains(key, given: request.zones, state))
        }
        let secret: String
        do throws(SecretError) {
            secret = DigitText.base64(try key.secret(from: secrets))
        } catch {
            throw .unavailable("\(error)", remedy: "run pipamctl key set \(key.name) in a minute")
        }
        // This host first.
        let own = peers.nodeName
        let servers = await resolvers.servers().sorted {
            $0.node == own && $1.node != own
        }
        let settings = ClientSettings(
            key, secret: secret, apexes: apexes, domains: domains,
            servers: servers.compactMap { $0.endpoints.first.flatMap { MemberAddress($0) } })
        var whole = UpdateKeyAnswer(key: answer.key, secret: secret, settings: settings.text)
        whole.edit = answer.edit
        return whole
    }
}

extension UpdateKeyItem {
    fileprivate init(_ key: UpdateKey, in state: ReplicatedState) {
        self.init(
            name: key.name, client: key.client, algorithm: UpdateKey.algorithm,
            zones: key.subtrees.map(\.description), networks: key.networks.map(\.description),
            types: key.types.map(\.description),
            sets: state.zones.provisioned.keyed.usage[key.name]?.sets ?? 0)
        lastSuccessAt = state.keySuccessSeconds[key.name]
    }
}
