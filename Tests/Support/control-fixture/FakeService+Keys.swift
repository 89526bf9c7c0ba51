package import Control

/// The keys for dynamic updates.
extension FakeService {
    package func updateKeys() async throws(ControlError) -> UpdateKeyListAnswer {
        UpdateKeyListAnswer(index: 42, keys: [updateKey("router")])
    }

    package func addUpdateKey(
        _ request: UpdateKeyRequest
    ) async throws(ControlError) -> UpdateKeyAnswer {
        UpdateKeyAnswer(key: updateKey(request.name), secret: "c2VjcmV0", settings: "# Kea\n{}\n")
    }

    package func setUpdateKey(
        _ request: UpdateKeyRequest
    ) async throws(ControlError) -> UpdateKeyAnswer {
        try await addUpdateKey(request)
    }

    package func removeUpdateKey(_ request: UpdateKeyRequest) async throws(ControlError)
        -> UpdateKeyAnswer
    {
        UpdateKeyAnswer(key: updateKey(request.name))
    }

    private func updateKey(_ name: String) -> UpdateKeyItem {
        UpdateKeyItem(
            name: name, client: "kea", algorithm: "hmac-sha256", zones: ["example.com."],
            networks: ["10.0.0.0/24"], types: ["A", "PTR", "DHCID"], sets: 4)
    }
}
