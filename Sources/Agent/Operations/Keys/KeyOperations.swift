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

/// Lists and edits the keys for dynamic updates.
struct KeyOperations: Sendable {
    let store: ControlStore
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
        let state = await store.state
        let keys = state.updateKeys.values.sorted { $0.name < $1.name }
        return UpdateKeyListAnswer(
            index: state.index, keys: keys.map { UpdateKeyItem($0, in: state) })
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
        var key = try UpdateKey(name: request.name).changed(
            by: request, in: try await latestState())
        do throws(SecretError) {
            try key.makeSecret(sealedWith: secrets)
        } catch {
            throw .unavailable("\(error)", remedy: "try again in a minute")
        }
        try await submit(change: .add(key))
        return try await answer(with: key)
    }

    func set(
        _ request: UpdateKeyRequest
    ) async throws(ControlError) -> UpdateKeyAnswer {
        let state = try await latestState()
        let former = try Self.updateKey(request.name, in: state)
        let key = try former.changed(by: request, in: state)
        if key != former { try await submit(change: .setRights(key)) }
        return try await answer(with: key)
    }

    func remove(_ request: UpdateKeyRequest) async throws(ControlError)
        -> UpdateKeyAnswer
    {
        let state = try await latestState()
        let item = UpdateKeyItem(try Self.updateKey(request.name, in: state), in: state)
        try await submit(change: .remove(request.name))
        return UpdateKeyAnswer(key: item)
    }

    private func latestState() async throws(ControlError) -> ReplicatedState {
        try await store.catchUp()
        let state = await store.state
        guard state.rules.acceptsUpdates else {
            throw .unavailable(
                "this cluster cannot have keys yet, since a member runs an older version",
                remedy: "upgrade every member: pipamctl cluster members shows them")
        }
        return state
    }

    private static func updateKey(
        _ name: String, in state: ReplicatedState
    ) throws(ControlError) -> UpdateKey {
        guard let key = state.updateKeys[name] else {
            throw .notFound("there is no key \(name)", remedy: "pipamctl key list shows them")
        }
        return key
    }

    private func submit(change: KeyedChange) async throws(ControlError) {
        guard let refusal = try await store.submit(.keyed(change)).outcomes.first?.refusal else {
            return
        }
        throw .conflict(
            "\(refusal)",
            remedy: refusal.reason == .keyExists
                ? "pipamctl key set \(change.keyName) changes it, and prints its settings again"
                : "pipamctl key list shows the keys")
    }

    private func answer(with key: UpdateKey) async throws(ControlError) -> UpdateKeyAnswer {
        let secret: String
        do throws(SecretError) {
            secret = DigitText.base64(try key.secret(from: secrets))
        } catch {
            throw .unavailable("\(error)", remedy: "run pipamctl key set \(key.name) in a minute")
        }
        // This host first.
        let own = peers.nodeName
        let servers = try await resolvers.forwarding().servers.sorted {
            $0.node == own && $1.node != own
        }
        let state = await store.state
        let settings = ClientSettings(
            key, secret: secret, apexes: key.apexes(in: state.zones),
            servers: servers.compactMap { $0.endpoints.first.flatMap { MemberAddress($0) } })
        return UpdateKeyAnswer(
            key: UpdateKeyItem(key, in: state), secret: secret, settings: settings.text)
    }
}

extension UpdateKeyItem {
    fileprivate init(_ key: UpdateKey, in state: ReplicatedState) {
        self.init(
            name: key.name, client: key.client, algorithm: UpdateKey.algorithm,
            zones: key.subtrees.map(\.description), networks: key.networks.map(\.description),
            types: key.types.map(\.description),
            sets: state.zones.provisioned.keyed.usage[key.name]?.sets ?? 0)
    }
}
