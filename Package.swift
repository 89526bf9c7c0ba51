// swift-tools-version: 6.3
import PackageDescription

#if !os(Linux)
    #error("pipam is built on Debian only; use the container in .devcontainer")
#endif

// docs/development/ARCHITECTURE.md says what each target does. The lists here say what it may
// import, and `make build-tests` has SwiftPM check that.

// MARK: - Compiler settings

/// CI sets this. Elsewhere, a warning that a newer compiler has learnt must not stop the build.
let warningsAreErrors = Context.environment["PIPAM_NO_WARNINGS"]?.isEmpty == false

/// The settings of all Swift that we write: imports are explicit.
let strict: [SwiftSetting] = [
    .treatAllWarnings(as: warningsAreErrors ? .error : .warning),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .enableUpcomingFeature("NonisolatedNonsendingByDefault"),
]

let optimiseForSize = SwiftSetting.unsafeFlags(["-Osize"], .when(configuration: .release))

/// Optimised for size, for targets that mostly wait for I/O.
let small = strict + [optimiseForSize]

/// Forbids unsafe pointers, for targets that only compute and do no I/O.
let memorySafe = strict + [.strictMemorySafety()]

/// For the output of protoc, which is exempt from the strict settings.
let generated = [optimiseForSize]

// MARK: - Libraries

let log = Target.Dependency.product(name: "Logging", package: "swift-log")
let deque = Target.Dependency.product(name: "DequeModule", package: "swift-collections")
let nioCore = Target.Dependency.product(name: "NIOCore", package: "swift-nio")
let nioPosix = Target.Dependency.product(name: "NIOPosix", package: "swift-nio")
let protobuf = Target.Dependency.product(name: "WithProtobuf", package: "Dependencies")
let lifecycle = Target.Dependency.product(
    name: "ServiceLifecycle", package: "swift-service-lifecycle")
let unixSignals = Target.Dependency.product(
    name: "UnixSignals", package: "swift-service-lifecycle")
let hummingbirdCore = Target.Dependency.product(name: "WithHummingbird", package: "Dependencies")
let httpTypes = Target.Dependency.product(name: "HTTPTypes", package: "swift-http-types")
let argumentParser = Target.Dependency.product(name: "WithArgumentParser", package: "Dependencies")

// MARK: - Targets that are shipped

/// A target has the name of its folder.
func targetName(_ folder: String) -> String {
    folder.split(separator: "/").suffix(1).joined()
}

/// A Swift library in a folder below Sources, such as "Serve/Control".
func module(
    _ folder: String, _ dependencies: Target.Dependency..., exclude: [String] = [],
    settings: [SwiftSetting] = small
) -> Target {
    .target(
        name: targetName(folder), dependencies: dependencies, path: "Sources/\(folder)",
        exclude: exclude, swiftSettings: settings)
}

/// The rules and the replicated state. These targets use no clock, file or socket.
let core: [Target] = [
    module("Core/Problems", "Inventory", settings: memorySafe),
    module("Core/Inventory", settings: memorySafe),
    module("Core/Bridging", "Inventory", settings: memorySafe),
    module("Core/Planning", "Problems", "Inventory", settings: memorySafe),
    module("Core/Records", "Inventory", "Planning", settings: memorySafe),
    module("Core/Zones", "Inventory", "Planning", "Records", settings: memorySafe),
    module("Core/ClusterMessages", protobuf, exclude: ["cluster.proto"], settings: generated),
    module(
        "Core/ClusterState", "Problems", "Inventory", "Planning", "Records", "Zones",
        "ClusterMessages", protobuf, settings: memorySafe),
    module("Core/Migration", "Inventory", "Zones", "ClusterState", settings: memorySafe),
]

/// What settings are read from and declared with, below the edges that have settings.
let configure: [Target] = [
    module("Configure/Documents", "GuardedFiles", "Inventory", "CYAML", "TOMLKit"),
    module("Configure/SettingsSchema", "Documents", "Inventory"),
    module("Configure/NameserverOptions"),
]

/// Targets that each talk to one outside system: Proxmox, DNS clients, providers or other members.
let edges: [Target] = [
    // Parses guests' configurations, which come from Proxmox's API or from the host's files.
    module("Observe/ProxmoxGuests", "Inventory", settings: memorySafe),
    module(
        "Observe/Proxmox", "Problems", "ProxmoxGuests", "Inventory", "HTTPClient", "JSON", deque,
        settings: strict),
    module(
        "Observe/HostNetwork", "ProxmoxGuests", "Inventory", "Bridging", "Threads", "CNetlink",
        "CSystemCalls"),
    module(
        "Publish/ZoneFiles", "Inventory", "Records", "InternationalNames", "CLDNS",
        settings: strict),
    module(
        "Publish/Nameserver", "Inventory", "Records", "Zones", "ZoneFiles", "OpenSSL", "DNSWire",
        "DnstapMessages", "Threads", "CSystemCalls", "NameserverOptions", "TSIG", nioCore, nioPosix,
        protobuf, settings: strict),
    module(
        "Publish/Signing", "Inventory", "Records", "Zones", "OpenSSL", "Threads", "CSystemCalls"),
    module(
        "Serve/Control", "GuardedFiles", "TerminalText", "CSystemCalls", "Inventory", "URLEncoding",
        "HTTPClient"),
    module("Serve/ControlText", "Problems", "Inventory", "Control", "TerminalText"),
    module(
        "Serve/ResolverSetup", "Problems", "Control", "Inventory", "TerminalText", "Threads",
        "Sockets", "CSystemCalls", "DNSWire"),
    module(
        "Serve/ControlServing", "Control", "Inventory", "HTTPServer", "InternationalNames",
        "TerminalText", "COpenAPI", "CSystemCalls", "JSON", "URLEncoding", log, lifecycle,
        exclude: ["openapi.yaml"]),
    module(
        "Serve/SmartProxy", "Inventory", "HTTPServer", "TerminalText", "URLEncoding", "JSON", log,
        lifecycle),
    module(
        "Serve/WebServing", "Control", "HTTPClient", "HTTPServer", "OpenSSL", "GuardedFiles",
        "Inventory", "Threads", "JSON", "URLEncoding", log, lifecycle, exclude: ["page"]),
    module(
        "Publish/ProviderDescriptors", "ForeignZones", "HTTPClient", "Inventory",
        "Planning", "Records", "SettingsSchema", "TSIG"),
    module(
        "Publish/ProviderCatalog", "DynamicUpdate", "NetBox", "PHPIPAM", "PowerDNS",
        "ProviderDescriptors", "Webhook"),
    // Code that the DNS providers share.
    module("Publish/ForeignZones", "Inventory", "Planning", "Records", "OpenSSL"),
    // Code that the providers with an HTTP API share.
    module("Publish/ProviderHTTP", "Planning", "HTTPClient", "JSON"),
    module(
        "Publish/PowerDNS", "Problems", "ForeignZones", "ProviderHTTP", "Inventory", "Planning",
        "Records", "HTTPClient", "Threads", "ProviderDescriptors", "SettingsSchema", "JSON",
        "URLEncoding"),
    module(
        "Publish/DynamicUpdate", "ForeignZones", "Inventory", "Planning", "Records", "DNSWire",
        "Threads", "ProviderDescriptors", "SettingsSchema", "TSIG", nioCore, nioPosix),
    module(
        "Publish/Webhook", "ForeignZones", "ProviderHTTP", "Inventory", "Planning", "Records",
        "HTTPClient", "Threads", "Documents", "ProviderDescriptors", "SettingsSchema", "JSON"),
    // Code that the IPAM providers share.
    module("Publish/ForeignInventory", "Inventory", "Planning"),
    module(
        "Publish/NetBox", "Problems", "ForeignInventory", "ProviderHTTP", "Inventory", "Planning",
        "HTTPClient", "ProviderDescriptors", "SettingsSchema", "JSON", "URLEncoding"),
    module(
        "Publish/PHPIPAM", "Problems", "ForeignInventory", "ProviderHTTP", "Inventory", "Planning",
        "Records", "HTTPClient", "ProviderDescriptors", "SettingsSchema", "JSON"),
    .target(
        name: "Consensus",
        dependencies: ["GuardedFiles", "OpenSSL", "Threads", "CEtcdRaft", "CSystemCalls", log],
        path: "Sources/Agree/Consensus", swiftSettings: strict,
        linkerSettings: [
            .unsafeFlags(["-L", Context.packageDirectory + "/.build/etcdraft"]),
            .linkedLibrary("pipamraft"),
        ], plugins: ["BuildEngine"]),
    module(
        "Agree/PeerConnections", "Inventory", "Consensus", "OpenSSL", "Threads", log, nioCore,
        nioPosix, settings: strict),
]

/// Wrappers of libraries and protocols, which know nothing of guests and zones.
let platform: [Target] = [
    module("Platform/TerminalText"),
    module("Platform/Threads", "CSystemCalls", settings: strict),
    module("Platform/OpenSSL", "GuardedFiles", "COpenSSL", nioCore, settings: strict),
    module("Platform/Sockets"),
    module("Platform/URLEncoding"),
    module("Platform/ChildProcesses"),
    module("Platform/GuardedFiles", "CSystemCalls"),
    module("Platform/InternationalNames", "CIDN2"),
    module("Platform/Workbooks", "CMinizip", "XMLReading"),
    module("Platform/XMLReading", "CExpat"),
    module("Platform/HardwareDatabase", "CSystemd"),
    module("Platform/DNSWire", settings: strict),
    module("Platform/TSIG", "DNSWire", "OpenSSL", settings: strict),
    module("Platform/DnstapMessages", protobuf, exclude: ["dnstap.proto"], settings: generated),
    module("Platform/HTTPClient", "OpenSSL", "Threads", "CCurl"),
    module("Platform/Mail", "Threads", "CCurl"),
    module("Platform/JSON", "CJansson"),
    module(
        "Platform/HTTPServer", "OpenSSL", "Threads", "CSystemCalls", "URLEncoding", hummingbirdCore,
        httpTypes,
        nioCore, nioPosix, log),
]

/// The module map of a C library. tools/build-packages lists Debian's package for each.
func library(_ name: String) -> Target {
    .systemLibrary(name: name, path: "Sources/System/\(name)")
}

/// C code, and the headers of system libraries.
let system: [Target] = [
    library("CLDNS"), library("CIDN2"), library("COpenSSL"), library("CYAML"), library("CJansson"),
    library("CMinizip"), library("CExpat"), library("CSystemd"), library("CEtcdRaft"),
    .plugin(name: "BuildEngine", capability: .buildTool()),
    .target(name: "CCurl", path: "Sources/System/CCurl", linkerSettings: [.linkedLibrary("curl")]),
    .target(name: "CSystemCalls", path: "Sources/System/CSystemCalls"),
    .target(name: "CNetlink", path: "Sources/System/CNetlink"),
    // Embeds openapi.yaml. As a Swift literal, it would take half a minute to compile.
    .target(name: "COpenAPI", path: "Sources/System/COpenAPI"),
]

/// The jobs of the agent, which connect the core with the edges.
let agent: [Target] = [
    module(
        "Agent/ConfigurationFiles", "Problems", "Documents", "GuardedFiles", "Inventory", "Records",
        "Zones", "InternationalNames", "OpenSSL", "Threads", "Sockets", "CSystemCalls",
        "NameserverOptions", "SettingsSchema", "HTTPClient", "ProviderCatalog",
        "ProviderDescriptors", "ChildProcesses", "TSIG"),
    module(
        "Agent/NodeEnrolment", "Problems", "ConfigurationFiles", "GuardedFiles", "ClusterState",
        "Inventory", "Control", "OpenSSL", "Threads", "CSystemCalls"),
    module(
        "Agent/StateStorage", "Problems", "Documents", "NodeEnrolment", "GuardedFiles", "Inventory",
        "Planning", "Records", "Zones", "ClusterState", "Consensus", "Control", "ControlServing",
        "Migration", "OpenSSL", "TerminalText", "Threads", "CSystemCalls", "ProviderCatalog",
        "ProviderDescriptors", "InternationalNames", "JSON", log),
    module(
        "Agent/AddressAllocation", "Problems", "StateStorage", "Inventory", "Planning",
        "ClusterState", "Threads", log, lifecycle),
    module(
        "Agent/AgentStatus", "Problems", "ConfigurationFiles", "GuardedFiles", "Inventory",
        "Planning", "Records", "Zones", "ClusterState", "PeerConnections", "Nameserver", "Control",
        "OpenSSL", "TerminalText", "Threads", "ProviderDescriptors", log, lifecycle),
    module(
        "Agent/ClusterMembership", "Problems", "ConfigurationFiles", "NodeEnrolment",
        "StateStorage", "AgentStatus", "GuardedFiles", "Inventory", "Planning", "Records", "Zones",
        "ClusterState", "Proxmox", "Consensus", "PeerConnections", "Nameserver", "Control",
        "ControlServing", "OpenSSL", "TerminalText", "Threads", "CSystemCalls",
        "ProviderDescriptors", log, lifecycle),
    module(
        "Agent/ZonePublishing", "Problems", "ConfigurationFiles", "StateStorage", "AgentStatus",
        "ClusterMembership", "Inventory", "Planning", "Records", "Zones", "ClusterState",
        "Nameserver", "Signing", "Control", "HTTPClient", "OpenSSL", "DNSWire", "TerminalText",
        "Threads", "AddressAllocation", "ForeignZones", "ProviderDescriptors", "TSIG", log,
        lifecycle),
    module(
        "Agent/GuestObservation", "Problems", "Documents", "ConfigurationFiles", "StateStorage",
        "AgentStatus", "ClusterMembership", "ProxmoxGuests", "GuardedFiles", "Inventory",
        "Planning", "ClusterState", "Proxmox", "HostNetwork", "HTTPClient", "Threads",
        "CSystemCalls", "ProviderDescriptors", log),
    module(
        "Agent/AddressTags", "Problems", "ConfigurationFiles", "StateStorage", "AgentStatus",
        "ProxmoxGuests", "GuardedFiles", "Inventory", "Planning", "ClusterState", "HostNetwork",
        "Control", "OpenSSL", "TerminalText", "Threads", "CSystemCalls", "ChildProcesses"),
    module(
        "Agent/Provisioning", "ConfigurationFiles", "StateStorage", "AddressAllocation",
        "AgentStatus", "GuardedFiles", "Inventory", "Records", "Zones", "ClusterState", "Planning",
        "SmartProxy", "HTTPServer", "OpenSSL", "Threads", "Sockets", lifecycle),
    module(
        "Agent/Imports", "Inventory", "Records", "Zones", "ClusterState", "ZoneFiles", "Control",
        "InternationalNames", "TerminalText", "Documents", "Workbooks", "XMLReading"),
    module(
        "Agent/Monitor", "AgentStatus", "ClusterMembership", "ClusterState", "ConfigurationFiles",
        "Consensus", "Control", "ControlServing", "DNSWire", "GuardedFiles", "Inventory",
        "Nameserver", "NodeEnrolment", "Planning", "Problems", "Records", "ResolverSetup",
        "Signing", "SmartProxy", "StateStorage", "TerminalText", "Threads", "ZonePublishing",
        "Zones", "Mail", log),
    module(
        "Agent/Operations", "Problems", "Documents", "ConfigurationFiles", "NodeEnrolment",
        "StateStorage", "AddressAllocation", "AgentStatus", "ClusterMembership", "ZonePublishing",
        "GuardedFiles", "Inventory", "Planning", "Records", "Zones", "ClusterState", "Consensus",
        "PeerConnections", "Nameserver", "Signing", "Control", "ControlServing",
        "InternationalNames", "OpenSSL", "TerminalText", "Threads", "Imports", "SmartProxy",
        "ResolverSetup", "AddressTags", "ProxmoxGuests", "Bridging", "ProviderCatalog",
        "ProviderDescriptors", "Monitor", "Mail", log),
    module(
        "Agent/Installer", "Problems", "Control", "ControlText", "ResolverSetup", "ProxmoxGuests",
        "GuardedFiles", "Inventory", "Sockets", "TerminalText", "ProviderCatalog",
        "ProviderDescriptors", "SettingsSchema", "ChildProcesses", "Documents"),
    module(
        "Agent/PipamAgent", "Problems", "ConfigurationFiles", "NodeEnrolment", "StateStorage",
        "AddressAllocation", "AgentStatus", "ClusterMembership", "ZonePublishing",
        "GuestObservation", "Provisioning", "Operations", "GuardedFiles", "Inventory", "Records",
        "Zones", "ClusterState", "Proxmox", "Consensus", "Nameserver", "Control", "ControlServing",
        "SmartProxy", "HTTPServer", "DNSWire", "WebServing", "OpenSSL", "TerminalText", "Threads",
        "AddressTags", "HardwareDatabase", "Planning", "NameserverOptions", "ProviderCatalog",
        "ProviderDescriptors", "Monitor", "ChildProcesses", log, lifecycle, unixSignals),
]

let programs: [Target] = [
    .executableTarget(
        name: "pipam",
        dependencies: [
            "ConfigurationFiles", "NodeEnrolment", "GuestObservation", "AddressTags", "Operations",
            "PipamAgent", "GuardedFiles", "Control", "ControlText", "TerminalText", "NetBox",
            "Planning", "ProviderDescriptors", "ZonePublishing", argumentParser,
        ],
        path: "Sources/Programs/pipam",
        swiftSettings: small),
    .executableTarget(
        name: "pipamctl",
        dependencies: [
            "Installer", "Control", "ControlText", "ResolverSetup", "Inventory", "GuardedFiles",
            "Problems", "TerminalText", "ProviderCatalog", "ProviderDescriptors", "PowerDNS",
            "DynamicUpdate", "NetBox", "PHPIPAM", argumentParser,
        ],
        path: "Sources/Programs/pipamctl", swiftSettings: small),
    // This program runs as root, so it links as little code as possible.
    .executableTarget(
        name: "pipam-observer", dependencies: ["HostNetwork"],
        path: "Sources/Programs/pipam-observer", swiftSettings: small),
]

// MARK: - Tests and benchmarks

/// A test target in a folder below Tests, such as "Core/ZonesTests".
func suite(
    _ folder: String, _ dependencies: Target.Dependency..., exclude: [String] = []
) -> Target {
    .testTarget(
        name: targetName(folder), dependencies: dependencies + ["OneAtATime"],
        path: "Tests/\(folder)", exclude: exclude, swiftSettings: strict)
}

let tests: [Target] = [
    .target(name: "OneAtATime", path: "Tests/Support/OneAtATime"),
    .target(
        name: "TestSupport", dependencies: ["Inventory", "Planning", "Records", "Zones"],
        path: "Tests/Support/TestSupport", swiftSettings: strict),
    suite("Core/ProblemsTests", "Problems", "Inventory"),
    suite("Core/InventoryTests", "Inventory", "TestSupport"),
    suite("Core/PlanningTests", "Inventory", "Planning", "Records", "ClusterState", "TestSupport"),
    suite("Serve/WebServingTests", "WebServing", "Control"),
    suite("Core/RecordsTests", "Inventory", "Records", "TestSupport"),
    suite("Core/ZonesTests", "Inventory", "Planning", "Records", "Zones", "TestSupport"),
    suite(
        "Core/ClusterStateTests", "Inventory", "Planning", "Records", "Zones", "ClusterState",
        "Migration", "Problems", "TestSupport"),
    // Hosts, a log and a small cluster for the tests of the agent's targets.
    .target(
        name: "AgentTestSupport",
        dependencies: [
            "Documents", "ConfigurationFiles", "NodeEnrolment", "StateStorage", "GuardedFiles",
            "Inventory", "ClusterState", "Consensus", "OpenSSL", "PowerDNS", "DynamicUpdate",
            "Webhook", "NetBox", "PHPIPAM",
        ], path: "Tests/Support/AgentTestSupport",
        swiftSettings: strict),
    suite(
        "Agent/ConfigurationFilesTests", "Documents", "ConfigurationFiles", "GuardedFiles",
        "Inventory", "TestSupport", "AgentTestSupport", "DynamicUpdate", "HTTPClient",
        "NetBox", "PHPIPAM", "PowerDNS", "ProviderDescriptors", "SettingsSchema", "TSIG"),
    suite(
        "Agent/NodeEnrolmentTests", "Problems", "Documents", "ConfigurationFiles", "NodeEnrolment",
        "GuardedFiles", "Inventory", "ClusterState", "OpenSSL", "AgentTestSupport", "TestSupport"),
    suite(
        "Agent/StateStorageTests", "Problems", "StateStorage", "GuardedFiles", "Inventory",
        "Records", "Zones", "ClusterState", "Consensus", "Control", "ControlText", "ControlServing",
        "OpenSSL", "Threads", "AgentTestSupport", log),
    suite(
        "Agent/AddressAllocationTests", "StateStorage", "AddressAllocation", "Inventory",
        "Planning", "ClusterState", "Threads", "AgentTestSupport", "Problems", log),
    suite(
        "Agent/AgentStatusTests", "Problems", "Control", "ConfigurationFiles", "AgentStatus",
        "Inventory", "Planning", "Records", "Zones", "ClusterState", "PeerConnections",
        "Nameserver", "OpenSSL", "AgentTestSupport", "TestServers", "TestSupport"),
    suite(
        "Agent/ClusterMembershipTests", "Problems", "ConfigurationFiles", "NodeEnrolment",
        "StateStorage", "ClusterMembership", "Inventory", "ClusterState", "Consensus",
        "AgentTestSupport", "GuardedFiles", "TestSupport", log),
    suite(
        "Agent/ZonePublishingTests", "Documents", "ConfigurationFiles", "StateStorage",
        "AgentStatus", "ClusterMembership", "ZonePublishing", "Inventory", "Planning", "Records",
        "Zones", "ClusterState", "Consensus", "Nameserver", "PowerDNS", "DynamicUpdate",
        "HTTPClient", "Threads", "AgentTestSupport", "TestServers", "Problems",
        "ForeignZones", "ProviderDescriptors", "TSIG", log),
    suite(
        "Agent/GuestObservationTests", "Problems", "ConfigurationFiles", "StateStorage",
        "AgentStatus", "ClusterMembership", "GuestObservation", "ProxmoxGuests", "Inventory",
        "Records", "Zones", "ClusterState", "Proxmox", "HostNetwork", "Bridging", "Operations",
        "Migration", "TestSupport", "Control", "ControlServing", "ZonePublishing",
        "AgentTestSupport", "Monitor", log),
    suite(
        "Agent/ProvisioningTests", "Provisioning", "Inventory", "ClusterState", "SmartProxy",
        "AddressAllocation", "Planning", "StateStorage", "Threads", "AgentTestSupport"),
    suite(
        "Agent/ImportsTests", "Inventory", "Records", "Zones", "ClusterState", "Control",
        "Imports"),
    suite(
        "Agent/OperationsTests", "ResolverSetup", "Problems", "StateStorage", "AgentStatus",
        "ZonePublishing", "Operations", "Inventory", "Planning", "Records", "Zones", "ClusterState",
        "Signing", "Control", "ControlText", "ControlServing", "OpenSSL", "Threads",
        "AgentTestSupport", "TestServers", "Consensus", "Nameserver", "ZoneFiles", "Proxmox",
        "TerminalText", "TestSupport", "HTTPClient", "ClusterMembership", "ConfigurationFiles",
        "NodeEnrolment", "PeerConnections", "AddressAllocation", "Documents", "GuardedFiles",
        "Monitor", "NetBox", "JSON", "Mail", log),
    suite(
        "Agent/PipamAgentTests", "Problems", "Documents", "ConfigurationFiles", "StateStorage",
        "AgentStatus", "ClusterMembership", "GuestObservation", "PipamAgent", "Inventory",
        "Records", "Zones", "ClusterState", "Proxmox", "Nameserver", "HTTPClient", "DNSWire",
        "NodeEnrolment", "AgentTestSupport", "TestServers", "NameserverOptions",
        "ProviderDescriptors", "SettingsSchema", "Webhook", "JSON", "TSIG", log, lifecycle),
    suite("TidyTests"),
    // Appends to a log until it is killed.
    .executableTarget(
        name: "log-child", dependencies: ["Consensus"], path: "Tests/Support/log-child",
        swiftSettings: strict),
    suite("Agree/ConsensusTests", "Consensus", "TestServers", "log-child", log),
    suite("Platform/OpenSSLTests", "OpenSSL"),
    suite(
        "Agree/PeerConnectionsTests", "Inventory", "Consensus", "PeerConnections", "OpenSSL",
        "TestServers", log, nioCore, nioPosix),
    suite(
        "Publish/SigningTests", "Inventory", "Records", "Zones", "Signing", "OpenSSL",
        "TestServers", "TestSupport"),
    suite("Platform/InternationalNamesTests", "InternationalNames"),
    suite("Platform/ThreadsTests", "Threads"),
    suite("Platform/DNSWireTests", "DNSWire", "TestSupport", "TSIG"),
    suite(
        "Publish/NameserverTests", "Inventory", "Records", "Zones", "Nameserver", "HTTPClient",
        "OpenSSL", "DNSWire", "DnstapMessages", "TestServers", "TestSupport", "zone-server",
        "ZoneFiles", "JSON", "NameserverOptions", "TSIG", protobuf),
    // Transfers our zones to real secondary name servers.
    suite(
        "Publish/TransferTests", "Inventory", "Records", "Zones", "Nameserver", "OpenSSL",
        "DNSWire", "ZoneFiles", "TestServers", "TestSupport", "TSIG"),
    // Loads records from files, for zone-server and the DNS benchmark.
    .target(
        name: "RecordFiles", dependencies: ["Inventory", "Records", "Zones"],
        path: "Tests/Support/RecordFiles",
        swiftSettings: strict),
    // The name server without the agent, for comparisons with other name servers.
    .executableTarget(
        name: "zone-server",
        dependencies: [
            "Inventory", "Records", "Zones", "Nameserver", "Signing", "DNSWire", "CSystemCalls",
            "RecordFiles", "TestSupport", "NameserverOptions",
        ],
        path: "Tests/Support/zone-server", swiftSettings: strict),
    // Starts the servers that tests run against: Debian's, and the scripts of Tests/Servers.
    .target(
        name: "TestServers", dependencies: ["HTTPClient", "JSON"],
        path: "Tests/Support/TestServers",
        swiftSettings: strict),
    suite("Platform/JSONTests", "JSON"),
    suite("Platform/HTTPClientTests", "HTTPClient", "OpenSSL", "TestServers", "JSON"),
    suite(
        "Observe/ProxmoxTests", "Problems", "Proxmox", "ProxmoxGuests", "Inventory", "HTTPClient",
        "TestServers", "JSON", exclude: ["Fixtures"]),
    suite(
        "Observe/HostNetworkTests", "ProxmoxGuests", "Inventory", "Bridging", "HostNetwork",
        "CNetlink",
        "TestServers", "TestSupport", exclude: ["Dumps"]),
    suite(
        "Publish/PowerDNSTests", "ForeignZones", "Inventory", "Planning", "Records", "PowerDNS",
        "HTTPClient", "TestServers", "TestSupport", "JSON", "URLEncoding"),
    suite(
        "Publish/NetBoxTests", "NetBox", "ForeignInventory", "Inventory", "Planning", "HTTPClient",
        "TestServers", "JSON"),
    suite(
        "Publish/PHPIPAMTests", "Inventory", "Planning", "PHPIPAM", "HTTPClient", "TestServers",
        "JSON"),
    suite(
        "Publish/ForeignZonesTests", "ForeignZones", "Inventory", "Planning", "Records",
        "TestSupport"),
    suite(
        "Publish/DynamicUpdateTests", "ForeignZones", "Inventory", "Planning", "Records",
        "DynamicUpdate", "DNSWire", "TestSupport", "TestServers", "JSON", "TSIG"),
    suite(
        "Publish/WebhookTests", "Inventory", "Planning", "Records", "Webhook", "TestServers",
        "ForeignZones", "JSON"),
    // The control API with a fake agent behind it.
    .executableTarget(
        name: "control-fixture", dependencies: ["Control", "ControlServing", "Inventory", log],
        path: "Tests/Support/control-fixture", swiftSettings: strict),
    suite("Serve/ResolverSetupTests", "Control", "Inventory", "ResolverSetup", "TerminalText"),
    suite(
        "Serve/ControlTests", "Control", "ControlText", "ControlServing", "HTTPClient",
        "HTTPServer", "TerminalText", "CSystemCalls", "TestServers", "TestSupport", "Threads",
        "control-fixture", "Inventory", "JSON", log),
    // Foreman's requests, with a made-up cluster behind them.
    suite(
        "Serve/SmartProxyTests", "SmartProxy", "Inventory", "HTTPServer", "HTTPClient", "OpenSSL",
        "TestServers", "JSON", log),
    suite("Agent/InstallerTests", "Installer", "Control", "Inventory"),
    // Tests `pipamctl`'s arguments, and checks the manual's examples against the programs.
    suite("Programs/SetupTests", "Control", "Installer", "pipamctl", "TestServers", argumentParser),
    // The whole cluster in one process, with virtual time and injected faults.
    .target(
        name: "Simulation",
        dependencies: [
            "Inventory", "Records", "Zones", "ClusterState", "Migration", "Consensus",
            "TestSupport",
        ],
        path: "Tests/Simulation/Simulation", swiftSettings: strict),
    .executableTarget(
        name: "simulate", dependencies: ["Simulation"], path: "Tests/Simulation/simulate",
        exclude: ["run"], swiftSettings: strict),
    suite("Simulation/SimulationTests", "Simulation", "simulate", "TestServers", "TestSupport"),
    // Runs our programs against real servers.
    suite("Programs/IntegrationTests", "HTTPClient", "TestServers", "JSON"),
]

/// `PIPAM_TESTS=ZonesTests,InventoryTests` leaves all other suites out. If it is empty, the
/// programs and libraries that only tests use are left out too.
let chosenTests: [Target] =
    switch Context.environment["PIPAM_TESTS"]?.split(separator: ",") {
    case nil: tests
    case []?: []
    case let names?: tests.filter { !$0.isTest || names.contains($0.name[...]) }
    }

/// The programs of `make bench`. They exist only if PIPAM_BENCHMARKS is set.
let benchmarks: [Target] =
    Context.environment["PIPAM_BENCHMARKS"] == nil
    ? []
    : [
        .executableTarget(
            name: "collect-bench",
            dependencies: ["Problems", "Proxmox", "Inventory", "HTTPClient"],
            path: "Benchmarks/collect", exclude: ["run"], swiftSettings: strict),
        .executableTarget(
            name: "powerdns-bench",
            dependencies: ["PowerDNS", "Inventory", "Planning", "Records", "HTTPClient", "JSON"],
            path: "Benchmarks/powerdns", exclude: ["run"], swiftSettings: strict),
        .executableTarget(
            name: "netbox-bench",
            dependencies: ["NetBox", "Inventory", "Planning", "HTTPClient", "JSON"],
            path: "Benchmarks/netbox", exclude: ["run"], swiftSettings: strict),
        .executableTarget(
            name: "cluster-bench",
            dependencies: [
                "Consensus", "PeerConnections", "ClusterState", "Inventory", "Zones", "OpenSSL",
                "CSystemCalls", log, nioCore, nioPosix,
            ],
            path: "Benchmarks/cluster", exclude: ["run", "etcd-client"], swiftSettings: strict),
        .target(name: "Counting", path: "Benchmarks/dns/counting"),
        .executableTarget(
            name: "dns-bench",
            dependencies: [
                "Nameserver", "NameserverOptions", "DNSWire", "RecordFiles", "Counting",
            ],
            path: "Benchmarks/dns",
            exclude: ["run", "soak", "lab.py", "rounds.py", "loader.c", "counting"],
            swiftSettings: strict),
    ]

let package = Package(
    name: "pipam",
    products: [
        .executable(name: "pipam", targets: ["pipam"]),
        .executable(name: "pipamctl", targets: ["pipamctl"]),
        .executable(name: "pipam-observer", targets: ["pipam-observer"]),
    ],
    dependencies: [
        .package(url: "https://github.com/apple/swift-collections", exact: "1.6.0"),
        .package(url: "https://github.com/apple/swift-http-types", exact: "1.8.0", traits: []),
        .package(url: "https://github.com/apple/swift-log", exact: "1.16.2"),
        .package(url: "https://github.com/apple/swift-nio", exact: "2.101.2"),
        .package(url: "https://github.com/swift-server/swift-service-lifecycle", exact: "2.13.0"),
        .package(url: "https://github.com/LebJe/TOMLKit", exact: "0.6.0"),
        .package(path: "Dependencies"),
    ],
    targets: core + configure + edges + platform + system + agent + programs + benchmarks
        + chosenTests,
    swiftLanguageModes: [.v6]
)
