import Control

extension Route {
    static let keyRoutes = [
        Route(.updateKeys) { arguments, service throws(ControlError) in
            try arguments.finish()
            return try json(await service.updateKeys())
        },
        Route(.addUpdateKey) { arguments, service throws(ControlError) in
            let request = try arguments.body.updateKeyRequest()
            guard request.client != nil else { throw RequestFields.missing("client") }
            try arguments.finish()
            return try json(await service.addUpdateKey(request))
        },
        Route(.setUpdateKey) { arguments, service throws(ControlError) in
            let request = try arguments.body.updateKeyRequest()
            try arguments.finish()
            return try json(await service.setUpdateKey(request))
        },
        Route(.removeUpdateKey) { arguments, service throws(ControlError) in
            let name = try arguments.body.updateKeyName()
            try arguments.finish()
            return try json(await service.removeUpdateKey(name))
        },
    ]
}

extension RequestFields {
    fileprivate mutating func updateKeyName() throws(ControlError) -> String {
        let name = try requiredText("name", maximumOctets: 63)
        let allowed = "abcdefghijklmnopqrstuvwxyz0123456789-".utf8
        guard name.utf8.allSatisfy({ allowed.contains($0) }), !name.isEmpty, !name.hasPrefix("-")
        else {
            throw .invalid(
                "name is not a valid key name",
                remedy: "use lower-case letters, digits and hyphens, as in router-1")
        }
        return name
    }

    fileprivate mutating func updateKeyRequest() throws(ControlError) -> UpdateKeyRequest {
        var request = UpdateKeyRequest(name: try updateKeyName())
        request.client = try word("client", of: UpdateClient.self)
        request.zones = try texts("zones", maximumCount: 256, maximumLength: 255)
        request.networks = try texts("networks", maximumCount: 256, maximumLength: 64)
        request.types = try texts("types", maximumCount: 32, maximumLength: 16)
        return request
    }
}
