import Glibc

/// Which target may import which: the table of docs/development/ARCHITECTURE.md as data.
enum ImportRules {
    /// The rows of Sources, inner ones first.
    enum Row: String {
        case core = "Core"
        case observe = "Observe"
        case agree = "Agree"
        case publish = "Publish"
        case serve = "Serve"
        case platform = "Platform"
        case system = "System"
        case agent = "Agent"
        case programs = "Programs"
    }

    /// A target and what it may import besides the toolchain's modules.
    struct Target {
        let row: Row
        let name: String
        let imports: Set<String>

        init(_ row: Row, _ name: String, _ imports: Set<String> = []) {
            self.row = row
            self.name = name
            self.imports = imports
        }

        var directory: String { "Sources/\(row.rawValue)/\(name)" }
    }

    private static let nio: Set<String> = ["NIOCore", "NIOPosix"]

    /// Every target there is. A new one needs a line here and in docs/development/ARCHITECTURE.md.
    static let targets = [
        Target(.core, "Problems"),
        Target(.core, "Inventory"),
        Target(.core, "Bridging", ["Inventory"]),
        Target(.core, "Planning", ["Problems", "Inventory"]),
        Target(.core, "Records", ["Inventory", "Planning"]),
        Target(.core, "Zones", ["Inventory", "Planning", "Records"]),
        Target(.core, "ClusterMessages", ["SwiftProtobuf"]),
        Target(
            .core, "ClusterState",
            [
                "Problems", "Inventory", "Planning", "Records", "Zones", "ClusterMessages",
                "SwiftProtobuf",
            ]),
        Target(.core, "Migration", ["Inventory", "Records", "Zones", "ClusterState"]),
        Target(.observe, "ProxmoxGuests", ["Inventory"]),
        Target(
            .observe, "Proxmox",
            ["Problems", "ProxmoxGuests", "Inventory", "HTTPClient", "DequeModule"]),
        Target(
            .observe, "HostNetwork",
            ["ProxmoxGuests", "Inventory", "Bridging", "Threads", "CNetlink", "CSystemCalls"]),
        Target(.publish, "ZoneFiles", ["Inventory", "Records", "InternationalNames", "CLDNS"]),
        Target(
            .publish, "Nameserver",
            nio.union([
                "Inventory", "Records", "Zones", "ZoneFiles", "OpenSSL", "DNSWire",
                "DnstapMessages", "Threads", "CSystemCalls", "SwiftProtobuf",
            ])),
        Target(
            .publish, "Signing",
            ["Inventory", "Records", "Zones", "OpenSSL", "Threads", "CSystemCalls"]),
        Target(
            .serve, "Control",
            [
                "GuardedFiles", "TerminalText", "Threads", "CSystemCalls", "Inventory",
            ]),
        Target(.serve, "ControlText", ["Problems", "Control", "TerminalText"]),
        Target(
            .serve, "ResolverSetup",
            [
                "Problems", "Control", "Inventory", "TerminalText", "Threads", "Sockets",
                "CSystemCalls",
            ]),
        Target(
            .serve, "ControlServing",
            [
                "Control", "Inventory", "HTTPClient", "HTTPServer", "InternationalNames",
                "TerminalText",
                "COpenAPI", "CSystemCalls", "Logging", "ServiceLifecycle",
            ]),
        Target(
            .serve, "SmartProxy",
            ["Inventory", "HTTPServer", "TerminalText", "Logging", "ServiceLifecycle"]),
        Target(
            .serve, "WebServing",
            [
                "Control", "HTTPClient", "HTTPServer", "OpenSSL", "GuardedFiles", "Inventory",
                "Threads", "Logging", "ServiceLifecycle",
            ]),
        Target(.publish, "ForeignZones", ["Inventory", "Planning", "Records", "OpenSSL"]),
        Target(
            .publish, "PowerDNS",
            [
                "Problems", "ForeignZones", "ProviderHTTP", "Inventory", "Planning", "Records",
                "HTTPClient",
                "Threads",
            ]),
        Target(
            .publish, "DynamicUpdate",
            nio.union(["ForeignZones", "Inventory", "Planning", "Records", "DNSWire", "Threads"])),
        Target(.publish, "ForeignInventory", ["Inventory", "Planning"]),
        Target(
            .publish, "NetBox",
            [
                "Problems", "ForeignInventory", "ProviderHTTP", "Inventory", "Planning",
                "HTTPClient",
            ]),
        Target(
            .publish, "PHPIPAM",
            [
                "Problems", "ForeignInventory", "ProviderHTTP", "Inventory", "Planning", "Records",
                "HTTPClient",
            ]),
        Target(
            .publish, "Webhook",
            [
                "ForeignZones", "ProviderHTTP", "Inventory", "Planning", "Records", "HTTPClient",
                "Threads",
            ]),
        Target(.publish, "ProviderHTTP", ["Planning", "HTTPClient"]),
        Target(
            .agree, "Consensus",
            ["GuardedFiles", "OpenSSL", "Threads", "CEtcdRaft", "CSystemCalls", "Logging"]),
        Target(
            .agree, "PeerConnections",
            nio.union(["Inventory", "Consensus", "OpenSSL", "Threads", "Logging"])),
        Target(.platform, "OpenSSL", nio.union(["GuardedFiles", "COpenSSL"])),
        Target(.platform, "DNSWire", ["OpenSSL"]),
        Target(.platform, "Threads", ["CSystemCalls"]),
        Target(.platform, "TerminalText"),
        Target(.platform, "Sockets"),
        Target(.platform, "GuardedFiles", ["CSystemCalls"]),
        Target(.platform, "InternationalNames", ["CIDN2"]),
        Target(.platform, "Workbooks", ["CMinizip", "XMLReading"]),
        Target(.platform, "XMLReading", ["CExpat"]),
        Target(.platform, "HardwareDatabase", ["CSystemd"]),
        Target(.platform, "DnstapMessages", ["SwiftProtobuf"]),
        Target(.platform, "HTTPClient", ["OpenSSL", "Threads", "CCurl", "CJansson"]),
        Target(
            .platform, "HTTPServer",
            nio.union([
                "OpenSSL", "Threads", "CSystemCalls", "HummingbirdCore", "HTTPTypes", "Logging",
            ])),
        Target(.system, "CLDNS"),
        Target(.system, "CIDN2"),
        Target(.system, "CSystemd"),
        Target(.system, "COpenSSL"),
        Target(.system, "CEtcdRaft"),
        Target(.system, "CCurl"),
        Target(.system, "CJansson"),
        Target(.system, "CYAML"),
        Target(.system, "CMinizip"),
        Target(.system, "CExpat"),
        Target(.system, "CSystemCalls"),
        Target(.system, "CNetlink"),
        Target(.system, "COpenAPI"),
        Target(.agent, "Documents", ["GuardedFiles", "Inventory", "CYAML", "TOMLKit"]),
        Target(
            .agent, "ConfigurationFiles",
            [
                "Problems", "Documents", "Nameserver", "GuardedFiles", "Inventory", "Records",
                "Zones",
                "InternationalNames", "OpenSSL", "DNSWire", "Threads", "Sockets", "CSystemCalls",
            ]),
        Target(
            .agent, "NodeEnrolment",
            [
                "Problems", "ConfigurationFiles", "GuardedFiles", "ClusterState", "Inventory",
                "Control",
                "OpenSSL", "Threads", "CSystemCalls",
            ]),
        Target(
            .agent, "StateStorage",
            [
                "Problems", "Documents", "NodeEnrolment", "GuardedFiles", "Inventory", "Planning",
                "Records",
                "Zones", "ClusterState", "Consensus", "Control", "ControlServing", "HTTPClient",
                "Migration", "OpenSSL", "TerminalText", "Threads", "CSystemCalls", "Logging",
            ]),
        Target(
            .agent, "AddressAllocation",
            [
                "Problems", "StateStorage", "Inventory", "Planning", "ClusterState", "Threads",
                "Logging", "ServiceLifecycle",
            ]),
        Target(
            .agent, "AgentStatus",
            [
                "Problems", "ConfigurationFiles", "GuardedFiles", "Inventory", "Planning",
                "Records", "Zones",
                "ClusterState", "Proxmox", "PeerConnections", "Nameserver", "Control", "OpenSSL",
                "TerminalText", "Threads", "Logging", "ServiceLifecycle",
            ]),
        Target(
            .agent, "ClusterMembership",
            [
                "Problems", "ConfigurationFiles", "NodeEnrolment", "StateStorage", "AgentStatus",
                "GuardedFiles", "Inventory", "Planning", "Records", "Zones", "ClusterState",
                "Proxmox", "Consensus", "PeerConnections", "Nameserver", "Control",
                "ControlServing", "OpenSSL", "TerminalText", "Threads",
                "CSystemCalls", "Logging", "ServiceLifecycle",
            ]),
        Target(
            .agent, "ZonePublishing",
            [
                "Problems", "ConfigurationFiles", "StateStorage", "AgentStatus",
                "AddressAllocation", "ClusterMembership",
                "Inventory", "Planning", "Records", "Zones", "ClusterState", "Nameserver",
                "Signing", "PowerDNS", "DynamicUpdate", "Webhook", "NetBox", "PHPIPAM", "Control",
                "HTTPClient", "OpenSSL", "DNSWire", "TerminalText", "Threads", "Logging",
                "ServiceLifecycle", "ForeignZones",
            ]),
        Target(
            .agent, "GuestObservation",
            [
                "Problems", "Documents", "ConfigurationFiles", "StateStorage", "AgentStatus",
                "ClusterMembership", "ProxmoxGuests", "GuardedFiles", "Inventory", "Planning",
                "ClusterState", "Proxmox", "HostNetwork", "HTTPClient", "Threads", "CSystemCalls",
                "Logging",
            ]),
        Target(
            .agent, "AddressTags",
            [
                "Problems", "ConfigurationFiles", "StateStorage", "AgentStatus", "ProxmoxGuests",
                "GuardedFiles", "Inventory", "Planning", "ClusterState", "HostNetwork", "Control",
                "OpenSSL", "TerminalText", "Threads", "CSystemCalls",
            ]),
        Target(
            .agent, "Provisioning",
            [
                "ConfigurationFiles", "StateStorage", "AddressAllocation", "AgentStatus",
                "GuardedFiles", "Inventory", "Records", "Zones", "ClusterState", "SmartProxy",
                "Planning", "HTTPServer", "OpenSSL", "Threads", "Sockets", "Logging",
                "ServiceLifecycle",
            ]),
        Target(
            .agent, "Imports",
            [
                "Inventory", "Records", "Zones", "ClusterState", "ZoneFiles", "Control",
                "InternationalNames", "TerminalText", "Documents", "Workbooks", "XMLReading",
            ]),
        Target(
            .agent, "Operations",
            [
                "AddressTags", "ProxmoxGuests", "Bridging",
                "Problems", "Documents", "ConfigurationFiles", "NodeEnrolment", "StateStorage",
                "AddressAllocation", "AgentStatus", "ClusterMembership", "ZonePublishing",
                "GuardedFiles", "Inventory", "Planning", "Records", "Zones", "ClusterState",
                "Consensus", "PeerConnections", "Nameserver", "Signing", "Webhook", "Control",
                "ControlServing", "InternationalNames", "OpenSSL", "TerminalText", "Threads",
                "DNSWire", "Imports", "SmartProxy", "HTTPClient", "ResolverSetup", "Logging",
            ]),
        Target(
            .agent, "PipamAgent",
            [
                "Problems", "ConfigurationFiles", "NodeEnrolment", "StateStorage",
                "AddressAllocation", "AgentStatus", "ClusterMembership", "ZonePublishing",
                "GuestObservation", "Provisioning", "Operations", "GuardedFiles", "Inventory",
                "Records", "Zones", "ClusterState", "Proxmox", "Consensus", "Nameserver", "NetBox",
                "Control", "ControlServing", "SmartProxy", "HTTPServer", "DNSWire",
                "WebServing", "OpenSSL", "TerminalText", "Threads", "Logging", "ServiceLifecycle",
                "UnixSignals", "AddressTags", "HardwareDatabase", "Planning",
            ]),
        Target(
            .programs, "pipam",
            [
                "ConfigurationFiles", "NodeEnrolment", "GuestObservation", "Operations",
                "PipamAgent", "GuardedFiles", "Control", "ControlText", "TerminalText",
                "AddressTags", "ArgumentParser",
            ]),
        Target(
            .programs, "pipamctl",
            [
                "Problems", "Control", "ControlText", "ResolverSetup", "Inventory", "GuardedFiles",
                "Sockets",
                "ProxmoxGuests", "TerminalText", "ArgumentParser",
            ]),
        Target(.programs, "pipam-observer", ["HostNetwork"]),
    ]

    /// What comes with the toolchain. Core has none of them: no files, clocks or sockets there.
    /// Foundation as a whole is missing on purpose, since it brings ICU along.
    private static let toolchain: Set<String> = [
        "Glibc", "FoundationEssentials", "Synchronization",
    ]

    /// The target that a file belongs to.
    static func target(of path: String) -> Target? {
        targets.first { path.hasPrefix($0.directory + "/") }
    }

    /// Imports that the table does not allow.
    static func forbiddenImports(in file: SourceFile) -> [String] {
        guard !file.isGenerated, let target = target(of: file.path) else { return [] }
        let allowed =
            target.row == .core ? target.imports : target.imports.union(toolchain)
        return imports(in: file).filter { !allowed.contains($0.module) }.map {
            "\(file.path):\($0.line): \(target.name) must not import \($0.module)"
        }
    }

    /// Imports that a debug build accepts, and that the link of an optimised program refuses.
    static func refusedImports(in file: SourceFile, unlinked: Set<String>) -> [String] {
        let optimised = [
            "Sources/", "Dependencies/", "Benchmarks/", "Tests/Simulation/Simulation/",
            "Tests/Simulation/simulate/", "Tests/Support/RecordFiles/",
            "Tests/Support/TestSupport/", "Tests/Support/zone-server/",
        ]
        guard optimised.contains(where: file.path.hasPrefix) else { return [] }
        // Generated code has this fallback for other platforms.
        let fallback = [
            "#if canImport(FoundationEssentials)", "import FoundationEssentials", "#else",
        ]
        return imports(in: file).filter { module, line in
            unlinked.contains(module)
                && !file.code[..<(line - 1)].suffix(fallback.count).elementsEqual(fallback)
        }
        .map { "\(file.path):\($0.line): the optimised link refuses \($0.module)" }
    }

    /// C modules that are imported by none or by several targets. `CSystemCalls` is for everybody.
    static func sharedSystemModules(in files: [SourceFile]) -> [String] {
        var importers: [String: Set<String>] = [:]
        for file in files where file.path.hasPrefix("Sources/") {
            for (module, _) in imports(in: file) {
                importers[module, default: []].insert(target(of: file.path)?.name ?? file.path)
            }
        }
        return targets.filter { $0.row == .system && $0.name != "CSystemCalls" }.compactMap {
            let names = importers[$0.name, default: []].sorted()
            return names.count == 1
                ? nil : "\($0.name) is imported by \(names), wanted exactly one target"
        }
    }

    /// Modules that a file imports and the lines.
    static func imports(in file: SourceFile) -> [(module: String, line: Int)] {
        file.code.enumerated().compactMap { index, line in
            guard strstr(line, "import") != nil else { return nil }
            var words = line.split(whereSeparator: { $0 == " " || $0 == "." })[...]
            while let first = words.first,
                first.hasPrefix("@")
                    || ["package", "internal", "private", "public"].contains(first)
            {
                words.removeFirst()
            }
            guard words.first == "import", words.count > 1 else { return nil }
            let kinds: Set<Substring> = [
                "struct", "class", "enum", "func", "var", "let", "typealias", "protocol",
            ]
            let module = words.dropFirst().first { !kinds.contains($0) }
            return module.map { (String($0), index + 1) }
        }
    }
}
