// Answers Foreman's requests about the modules and their versions.

extension ProxyResponder {
    /// The modules that run, sorted.
    private var running: [ProxyModule] {
        settings.modules.sorted { $0.rawValue < $1.rawValue }
    }

    /// The names of the modules that run.
    var features: ProxyJSON { .list(running.map { .text($0.rawValue) }) }

    /// All modules with their state, for later versions of Foreman.
    var detailedFeatures: ProxyJSON {
        let modules = ProxyModule.allCases.sorted { $0.rawValue < $1.rawValue }
        return .object(modules.map { ($0.rawValue, details(of: $0)) })
    }

    private func details(of module: ProxyModule) -> ProxyJSON {
        let runs = settings.modules.contains(module)
        return .members([
            "http_enabled": .bool(runs && !settings.httpEndpoints.isEmpty),
            "https_enabled": .bool(runs && !settings.httpsEndpoints.isEmpty),
            "settings": module.provider.map { .members(["use_provider": .text($0)]) }
                ?? .object([]),
            "state": .text(runs ? "running" : "disabled"),
            "capabilities": .list(runs ? module.capabilities.map(ProxyJSON.text) : []),
        ])
    }

    /// The version, which Foreman's page compares with its own.
    var version: ProxyJSON {
        let version = ProxyJSON.text(settings.version)
        return .members([
            "version": version,
            "modules": .object(running.map { ($0.rawValue, version) }),
        ])
    }

    /// The response to `GET /logs`: the recent requests, from `from_timestamp` on.
    func logs(_ call: ProxyCall) throws(ProxyFailure) -> ProxyReply {
        let since = call.field("from_timestamp") ?? "0"
        guard let seconds = Double(since.isEmpty ? "0" : since), seconds.isFinite else {
            throw ProxyFailure(400, "invalid value for Float(): \"\(since)\"")
        }
        return .json(log.answer(sinceSeconds: seconds))
    }
}
