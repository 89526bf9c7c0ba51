import Inventory

/// `pipam setup netbox`: shows and creates missing custom fields, and checks the token.
package struct NetBoxSetupDialog: Sendable {
    private let settings: NetBoxSettings

    package init(_ settings: NetBoxSettings) { self.settings = settings }

    /// Creates missing fields and checks the token's permissions. Returns whether all is there.
    ///
    /// - Parameter administrator: a token that may create custom fields; `nil` to use the agent's.
    /// - Parameter say: prints one line.
    /// - Parameter agrees: asks the user whether to create the fields.
    package func run(
        administrator: String?, say: (String) throws -> Void, agrees: () -> Bool
    ) async throws -> Bool {
        let setup = try NetBoxSetup(settings, token: administrator.flatMap { Secret($0) })
        let missing = try await setup.missingFields()
        for field in missing {
            try say("custom field \(field.name): missing (\(field.meaning))")
        }
        if missing.isEmpty {
            try say("custom fields: as they should be")
        } else if agrees() {
            for field in missing {
                try await setup.make(field)
                try say("custom field \(field.name): made")
            }
        } else {
            try say("nothing was made; --yes creates the fields without asking")
            return false
        }
        return try await printPermissions(say)
    }

    private func printPermissions(_ say: (String) throws -> Void) async throws -> Bool {
        let lacking = try await NetBoxSetup(settings).missingPermissions()
        guard !lacking.isEmpty else {
            try say("the agent's token: has all permissions")
            return true
        }
        let writes = NetBoxSetup.permissions.flatMap { $0.actions }.count { $0 != "view" }
        if lacking.count(where: { !$0.contains(".view_") }) == writes {
            try say(
                "the agent's token may only read: turn on \"write enabled\" for it at NetBox, or "
                    + "give its user the permissions below")
        } else {
            for permission in lacking { try say("the agent's token lacks \(permission)") }
        }
        try say("its user needs at least:")
        for (model, actions) in NetBoxSetup.permissions {
            try say("  \(model.rawValue): \(actions.joined(separator: ", "))")
        }
        return false
    }
}
