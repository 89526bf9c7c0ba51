// swift-tools-version: 6.3
import PackageDescription

#if !os(Linux)
    #error("pipam is built on Debian only; use the container in .devcontainer")
#endif

/// Every target of ours: no warning survives, the upcoming features of the style guide.
let strict: [SwiftSetting] = [
    .treatAllWarnings(as: .error),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .enableUpcomingFeature("NonisolatedNonsendingByDefault"),
]

/// Small rather than fast.
let compact = SwiftSetting.unsafeFlags(["-Osize"], .when(configuration: .release))

/// Targets that wait for people, their servers and the kernel.
let small = strict + [compact]

/// The core row: besides, no unsafe pointer compiles.
let pure: [SwiftSetting] = strict + [.strictMemorySafety()]

let log = Target.Dependency.product(name: "Logging", package: "swift-log")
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

/// A target has the name of its folder.
func targetName(_ folder: String) -> String {
    folder.split(separator: "/").suffix(1).joined()
}

/// A small target in its folder below Sources: "Serve/Control".
func part(_ folder: String, _ dependencies: Target.Dependency...) -> Target {
    .target(
        name: targetName(folder), dependencies: dependencies,
        path: "Sources/\(folder)", swiftSettings: small)
}

let core: [Target] = [
    .target(name: "Problems", path: "Sources/Core/Problems", swiftSettings: pure),
    .target(name: "Inventory", path: "Sources/Core/Inventory", swiftSettings: pure),
    .target(
        name: "Planning", dependencies: ["Problems", "Inventory"], path: "Sources/Core/Planning",
        swiftSettings: pure),
    .target(
        name: "Records", dependencies: ["Inventory", "Planning"], path: "Sources/Core/Records",
        swiftSettings: pure),
    .target(
        name: "Zones", dependencies: ["Inventory", "Planning", "Records"],
        path: "Sources/Core/Zones",
        swiftSettings: pure),
    // Generated code: exempt from the strict settings.
    .target(
        name: "ClusterMessages", dependencies: [protobuf], path: "Sources/Core/ClusterMessages",
        exclude: ["cluster.proto"], swiftSettings: [compact]),
    .target(
        name: "ClusterState",
        dependencies: [
            "Problems", "Inventory", "Planning", "Records", "Zones", "ClusterMessages", protobuf,
        ],
        path: "Sources/Core/ClusterState", swiftSettings: pure),
]

let edges: [Target] = [
    // What both sources of guests have in common.
    .target(
        name: "ProxmoxGuests", dependencies: ["Inventory"], path: "Sources/Observe/ProxmoxGuests",
        swiftSettings: pure),
    .target(
        name: "Proxmox",
        dependencies: [
            "Problems", "ProxmoxGuests", "Inventory", "HTTPClient",
            .product(name: "DequeModule", package: "swift-collections"),
        ],
        path: "Sources/Observe/Proxmox", swiftSettings: strict),
    part(
        "Observe/HostNetwork", "ProxmoxGuests", "Inventory", "Threads", "CNetlink", "CSystemCalls"),
    .target(
        name: "Nameserver",
        dependencies: [
            "Inventory", "Records", "Zones", "InternationalNames", "OpenSSL", "DNSWire",
            "DnstapMessages", "Threads", "CLDNS", "CSystemCalls", nioCore, nioPosix, protobuf,
        ],
        path: "Sources/Publish/Nameserver", swiftSettings: strict),
    part("Publish/Signing", "Inventory", "Records", "Zones", "OpenSSL", "Threads", "CSystemCalls"),
    // Control, ControlText and ResolverSetup are everything that pipamctl links: no server, no TLS,
    // and no library that is slow to load.
    part(
        "Serve/Control", "TerminalText", "Threads", "CSystemCalls", "Inventory"),
    part("Serve/ControlText", "Problems", "Control", "TerminalText"),
    part(
        "Serve/ResolverSetup", "Problems", "Control", "Inventory", "TerminalText", "Threads",
        "Sockets",
        "CSystemCalls"),
    .target(
        name: "ControlServing",
        dependencies: [
            "Control", "Inventory", "HTTPClient", "HTTPServer", "InternationalNames",
            "TerminalText", "COpenAPI",
            "CSystemCalls", log, lifecycle,
        ],
        path: "Sources/Serve/ControlServing", exclude: ["openapi.yaml"], swiftSettings: small),
    part("Serve/SmartProxy", "Inventory", "HTTPServer", "TerminalText", log, lifecycle),
    .target(
        name: "WebServing",
        dependencies: [
            "Control", "HTTPClient", "HTTPServer", "OpenSSL", "GuardedFiles", "Inventory",
            "Threads", log, lifecycle,
        ],
        path: "Sources/Serve/WebServing", exclude: ["page"], swiftSettings: small),
    // What providers of DNS have in common.
    part("Publish/ForeignZones", "Inventory", "Planning", "Records", "OpenSSL"),
    // What providers have in common that speak HTTP.
    part("Publish/ProviderHTTP", "Planning", "HTTPClient"),
    part(
        "Publish/PowerDNS", "Problems", "ForeignZones", "ProviderHTTP", "Inventory", "Planning",
        "Records",
        "HTTPClient", "Threads"),
    part(
        "Publish/DynamicUpdate", "ForeignZones", "Inventory", "Planning", "Records", "DNSWire",
        "Threads", nioCore, nioPosix),
    part(
        "Publish/Webhook", "ForeignZones", "ProviderHTTP", "Inventory", "Planning", "Records",
        "HTTPClient", "Threads"),
    // What providers of IPAM have in common, as ForeignZones is for DNS.
    part("Publish/ForeignInventory", "Inventory", "Planning"),
    part(
        "Publish/NetBox", "Problems", "ForeignInventory", "ProviderHTTP", "Inventory", "Planning",
        "HTTPClient"
    ),
    part(
        "Publish/PHPIPAM", "Problems", "ForeignInventory", "ProviderHTTP", "Inventory", "Planning",
        "Records",
        "HTTPClient"),
    .target(
        name: "Consensus",
        dependencies: ["GuardedFiles", "OpenSSL", "Threads", "CEtcdRaft", "CSystemCalls", log],
        path: "Sources/Agree/Consensus", swiftSettings: strict,
        linkerSettings: [
            .unsafeFlags(["-L", Context.packageDirectory + "/.build/etcdraft"]),
            .linkedLibrary("pipamraft"),
        ], plugins: ["BuildEngine"]),
    .target(
        name: "PeerConnections",
        dependencies: ["Inventory", "Consensus", "OpenSSL", "Threads", log, nioCore, nioPosix],
        path: "Sources/Agree/PeerConnections", swiftSettings: strict),
]

let platform: [Target] = [
    .target(name: "TerminalText", path: "Sources/Platform/TerminalText", swiftSettings: small),
    .target(
        name: "Threads", dependencies: ["CSystemCalls"], path: "Sources/Platform/Threads",
        swiftSettings: strict),
    .target(
        name: "OpenSSL", dependencies: ["COpenSSL", nioCore], path: "Sources/Platform/OpenSSL",
        swiftSettings: strict),
    part("Platform/Sockets"),
    part("Platform/GuardedFiles", "CSystemCalls"),
    part("Platform/InternationalNames", "CIDN2"),
    part("Platform/Workbooks", "CMinizip", "XMLReading"),
    part("Platform/XMLReading", "CExpat"),
    part("Platform/HardwareDatabase", "CSystemd"),
    .target(
        name: "DNSWire", dependencies: ["OpenSSL"], path: "Sources/Platform/DNSWire",
        swiftSettings: strict),
    // Generated code: exempt from the strict settings.
    .target(
        name: "DnstapMessages", dependencies: [protobuf],
        path: "Sources/Platform/DnstapMessages", exclude: ["dnstap.proto"],
        swiftSettings: [compact]),
    part("Platform/HTTPClient", "OpenSSL", "Threads", "CCurl", "CJansson"),
    part(
        "Platform/HTTPServer", "OpenSSL", "Threads", "CSystemCalls", hummingbirdCore, httpTypes,
        nioCore, nioPosix, log),
]

/// Headers and a module map. Debian's packages for them are listed in tools/build-packages.
func library(_ name: String) -> Target {
    .systemLibrary(name: name, path: "Sources/System/\(name)")
}

let system: [Target] = [
    library("CLDNS"), library("CIDN2"), library("COpenSSL"), library("CYAML"), library("CJansson"),
    library("CMinizip"), library("CExpat"), library("CSystemd"), library("CEtcdRaft"),
    .plugin(name: "BuildEngine", capability: .buildTool()),
    .target(name: "CCurl", path: "Sources/System/CCurl", linkerSettings: [.linkedLibrary("curl")]),
    .target(name: "CSystemCalls", path: "Sources/System/CSystemCalls"),
    .target(name: "CNetlink", path: "Sources/System/CNetlink"),
    // Text of ours that the C compiler embeds in no time, where Swift's takes half a minute.
    .target(name: "COpenAPI", path: "Sources/System/COpenAPI"),
]

let agent: [Target] = [
    part("Agent/Documents", "Inventory", "CYAML", "TOMLKit"),
    part(
        "Agent/ConfigurationFiles", "Problems", "Documents", "Nameserver", "GuardedFiles",
        "Inventory",
        "Records", "Zones", "InternationalNames", "OpenSSL", "DNSWire", "Threads", "Sockets",
        "CSystemCalls"),
    part(
        "Agent/NodeEnrolment", "Problems", "ConfigurationFiles", "GuardedFiles", "ClusterState",
        "Inventory",
        "Control", "OpenSSL", "Threads", "CSystemCalls"),
    part(
        "Agent/StateStorage", "NodeEnrolment", "GuardedFiles", "Inventory", "Planning", "Records",
        "Zones", "ClusterState", "Consensus", "Control", "ControlServing", "HTTPClient", "OpenSSL",
        "TerminalText", "Threads", "CSystemCalls", log),
    part(
        "Agent/AddressAllocation", "StateStorage", "Inventory", "Planning", "ClusterState",
        "Threads", log, lifecycle),
    part(
        "Agent/AgentStatus", "Problems", "ConfigurationFiles", "GuardedFiles", "Inventory",
        "Planning", "Records", "Zones", "ClusterState", "Proxmox", "PeerConnections", "Nameserver",
        "Control", "OpenSSL", "TerminalText", "Threads", log, lifecycle),
    part(
        "Agent/ClusterMembership", "Problems", "ConfigurationFiles", "NodeEnrolment",
        "StateStorage", "AgentStatus", "GuardedFiles", "Inventory", "Planning", "Records", "Zones",
        "ClusterState", "Proxmox", "Consensus", "PeerConnections", "Nameserver", "Control",
        "ControlServing", "OpenSSL", "TerminalText", "Threads",
        "CSystemCalls", log, lifecycle),
    part(
        "Agent/ZonePublishing", "Problems", "ConfigurationFiles", "StateStorage", "AgentStatus",
        "ClusterMembership", "Inventory", "Planning", "Records", "Zones", "ClusterState",
        "Nameserver", "Signing", "PowerDNS", "DynamicUpdate", "Webhook", "NetBox", "PHPIPAM",
        "Control", "HTTPClient", "OpenSSL", "DNSWire", "TerminalText", "Threads",
        "AddressAllocation", log, lifecycle),
    part(
        "Agent/GuestObservation", "Problems", "Documents", "ConfigurationFiles", "StateStorage",
        "AgentStatus", "ClusterMembership", "ProxmoxGuests", "GuardedFiles", "Inventory",
        "Planning", "ClusterState", "Proxmox", "HostNetwork", "HTTPClient", "Threads",
        "CSystemCalls", log),
    part(
        "Agent/AddressTags", "Problems", "ConfigurationFiles", "StateStorage", "AgentStatus",
        "ProxmoxGuests", "GuardedFiles", "Inventory", "Planning", "ClusterState", "HostNetwork",
        "Control", "OpenSSL", "TerminalText", "Threads", "CSystemCalls"),
    part(
        "Agent/Provisioning", "ConfigurationFiles", "StateStorage", "AddressAllocation",
        "AgentStatus", "GuardedFiles", "Inventory", "Records", "Zones", "ClusterState",
        "Planning", "SmartProxy", "HTTPServer", "OpenSSL", "Threads", "Sockets", log, lifecycle),
    part(
        "Agent/Imports", "Inventory", "Records", "Zones", "ClusterState", "Nameserver", "Control",
        "InternationalNames", "TerminalText", "Documents", "Workbooks", "XMLReading"),
    part(
        "Agent/Operations", "Problems", "ConfigurationFiles", "NodeEnrolment", "StateStorage",
        "AddressAllocation", "AgentStatus", "ClusterMembership", "ZonePublishing", "GuardedFiles",
        "Inventory", "Planning", "Records", "Zones", "ClusterState", "Consensus",
        "PeerConnections", "Nameserver", "Signing", "Webhook", "Control", "ControlServing",
        "InternationalNames", "OpenSSL", "TerminalText", "Threads", "DNSWire", "Imports",
        "SmartProxy", "HTTPClient", "ResolverSetup", "AddressTags", "ProxmoxGuests", log),
    part(
        "Agent/PipamAgent", "Problems", "ConfigurationFiles", "NodeEnrolment", "StateStorage",
        "AddressAllocation", "AgentStatus", "ClusterMembership", "ZonePublishing",
        "GuestObservation", "Provisioning", "Operations", "GuardedFiles", "Inventory", "Records",
        "Zones", "ClusterState", "Proxmox", "Consensus", "Nameserver", "NetBox",
        "Control", "ControlServing", "SmartProxy", "HTTPServer", "DNSWire", "WebServing",
        "OpenSSL", "TerminalText", "Threads", "AddressTags", "HardwareDatabase", log, lifecycle,
        unixSignals),
]

let programs: [Target] = [
    .executableTarget(
        name: "pipam",
        dependencies: [
            "ConfigurationFiles", "NodeEnrolment", "GuestObservation", "AddressTags", "Operations",
            "PipamAgent", "GuardedFiles", "Control", "ControlText", "TerminalText", argumentParser,
        ],
        path: "Sources/Programs/pipam",
        swiftSettings: small),
    .executableTarget(
        name: "pipamctl",
        dependencies: [
            "Control", "ControlText", "ResolverSetup", "Inventory", "GuardedFiles", "Sockets",
            "Problems", "ProxmoxGuests", "TerminalText", argumentParser,
        ],
        path: "Sources/Programs/pipamctl", swiftSettings: small),
    // Runs as root beside the agent: as little as possible.
    .executableTarget(
        name: "pipam-observer", dependencies: ["HostNetwork"],
        path: "Sources/Programs/pipam-observer", swiftSettings: small),
]

/// Tests in their folder below Tests: "Core/ZonesTests".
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
    suite("Core/ProblemsTests", "Problems"),
    suite("Core/InventoryTests", "Inventory", "TestSupport"),
    suite("Core/PlanningTests", "Inventory", "Planning", "Records", "ClusterState", "TestSupport"),
    suite("Serve/WebServingTests", "WebServing", "Control"),
    suite("Core/RecordsTests", "Inventory", "Records"),
    suite("Core/ZonesTests", "Inventory", "Planning", "Records", "Zones", "TestSupport"),
    suite(
        "Core/ClusterStateTests", "Inventory", "Planning", "Records", "Zones", "ClusterState",
        "TestSupport"),
    // Hosts, a log and a small cluster for the tests of the agent's targets.
    .target(
        name: "AgentTestSupport",
        dependencies: [
            "Documents", "ConfigurationFiles", "NodeEnrolment", "StateStorage", "GuardedFiles",
            "Inventory", "ClusterState", "Consensus", "OpenSSL",
        ], path: "Tests/Support/AgentTestSupport",
        swiftSettings: strict),
    suite(
        "Agent/ConfigurationFilesTests", "Documents", "ConfigurationFiles",
        "Inventory", "DNSWire", "TestSupport", "AgentTestSupport"),
    suite(
        "Agent/NodeEnrolmentTests", "Problems", "Documents", "ConfigurationFiles", "NodeEnrolment",
        "GuardedFiles",
        "Inventory", "ClusterState", "OpenSSL", "AgentTestSupport"),
    suite(
        "Agent/StateStorageTests", "StateStorage", "GuardedFiles", "Inventory", "Records", "Zones",
        "ClusterState", "Consensus", "Control", "ControlText", "ControlServing", "OpenSSL",
        "AgentTestSupport", log),
    suite(
        "Agent/AddressAllocationTests", "StateStorage", "AddressAllocation", "Inventory",
        "Planning",
        "ClusterState", "Threads", "AgentTestSupport", log),
    suite(
        "Agent/AgentStatusTests", "Problems", "Control", "ConfigurationFiles", "AgentStatus",
        "Inventory",
        "Planning", "Records", "Zones", "ClusterState", "PeerConnections", "Nameserver", "OpenSSL",
        "AgentTestSupport", "TestServers"),
    suite(
        "Agent/ClusterMembershipTests", "Problems", "ConfigurationFiles", "NodeEnrolment",
        "StateStorage",
        "ClusterMembership", "Inventory", "ClusterState", "Consensus", "AgentTestSupport", log),
    suite(
        "Agent/ZonePublishingTests", "Documents", "ConfigurationFiles", "StateStorage",
        "AgentStatus",
        "ClusterMembership", "ZonePublishing", "Inventory", "Planning", "Records", "Zones",
        "ClusterState", "Consensus", "Nameserver", "PowerDNS", "DynamicUpdate", "HTTPClient",
        "DNSWire", "Threads", "AgentTestSupport", "TestServers", log),
    suite(
        "Agent/GuestObservationTests", "Problems", "ConfigurationFiles", "StateStorage",
        "AgentStatus",
        "ClusterMembership", "GuestObservation", "ProxmoxGuests", "Inventory", "Records", "Zones",
        "ClusterState", "Proxmox", "HostNetwork", "Operations", "TestSupport", "Control",
        "ControlServing", "ZonePublishing", "AgentTestSupport", log),
    suite("Agent/ProvisioningTests", "Provisioning", "Inventory", "ClusterState", "SmartProxy"),
    suite(
        "Agent/ImportsTests", "Inventory", "Records", "Zones", "ClusterState", "Control",
        "Imports"),
    suite(
        "Agent/OperationsTests", "ResolverSetup", "Problems", "StateStorage", "AgentStatus",
        "ZonePublishing",
        "Operations", "Inventory", "Planning", "Records", "Zones", "ClusterState", "Signing",
        "Control", "ControlText", "ControlServing", "OpenSSL", "Threads", "AgentTestSupport",
        "TestServers", "Consensus", "Nameserver", "Proxmox", "TerminalText", "TestSupport",
        "HTTPClient", "ClusterMembership", "ConfigurationFiles", "NodeEnrolment",
        "PeerConnections", log),
    suite(
        "Agent/PipamAgentTests", "Problems", "Documents", "ConfigurationFiles",
        "StateStorage", "AgentStatus", "ClusterMembership", "GuestObservation", "PipamAgent",
        "Inventory", "Records", "Zones", "ClusterState", "Proxmox", "Nameserver", "HTTPClient",
        "DNSWire", "NodeEnrolment", "AgentTestSupport", "TestServers", log, lifecycle),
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
        "TestServers",
        "TestSupport"),
    suite("Platform/InternationalNamesTests", "InternationalNames"),
    suite("Platform/ThreadsTests", "Threads"),
    suite("Platform/DNSWireTests", "DNSWire", "TestSupport"),
    suite(
        "Publish/NameserverTests", "Inventory", "Records", "Zones", "Nameserver", "HTTPClient",
        "OpenSSL",
        "DNSWire", "DnstapMessages", "TestServers", "TestSupport", "zone-server", protobuf),
    // Our zones at other people's servers.
    suite(
        "Publish/TransferTests", "Inventory", "Records", "Zones", "Nameserver", "OpenSSL",
        "DNSWire",
        "TestServers", "TestSupport"),
    // The name server alone, for comparisons with others.
    .target(
        name: "RecordFiles", dependencies: ["Inventory", "Records", "Zones"],
        path: "Tests/Support/RecordFiles",
        swiftSettings: strict),
    .executableTarget(
        name: "zone-server",
        dependencies: [
            "Inventory", "Records", "Zones", "Nameserver", "Signing", "DNSWire", "CSystemCalls",
            "RecordFiles", "TestSupport",
        ],
        path: "Tests/Support/zone-server", swiftSettings: strict),
    // Starts the servers that tests run against: Debian's, and the scripts of Tests/Servers.
    .target(
        name: "TestServers", dependencies: ["HTTPClient"], path: "Tests/Support/TestServers",
        swiftSettings: strict),
    suite("Platform/HTTPClientTests", "HTTPClient", "OpenSSL", "TestServers"),
    suite(
        "Observe/ProxmoxTests", "Problems", "Proxmox", "ProxmoxGuests", "Inventory", "HTTPClient",
        "TestServers",
        exclude: ["Fixtures"]),
    suite(
        "Observe/HostNetworkTests", "ProxmoxGuests", "Inventory", "HostNetwork", "CNetlink",
        "TestServers",
        "TestSupport",
        exclude: ["Dumps"]),
    suite(
        "Publish/PowerDNSTests", "ForeignZones", "Inventory", "Planning", "Records", "PowerDNS",
        "HTTPClient", "TestServers", "TestSupport"),
    suite(
        "Publish/NetBoxTests", "NetBox", "ForeignInventory", "Inventory", "Planning", "HTTPClient",
        "TestServers"),
    suite("Publish/PHPIPAMTests", "Inventory", "Planning", "PHPIPAM", "HTTPClient", "TestServers"),
    suite(
        "Publish/ForeignZonesTests", "ForeignZones", "Inventory", "Planning", "Records",
        "TestSupport"),
    suite(
        "Publish/DynamicUpdateTests", "ForeignZones", "Inventory", "Planning", "Records",
        "DynamicUpdate",
        "HTTPClient", "DNSWire", "TestSupport", "TestServers"),
    suite(
        "Publish/WebhookTests", "Inventory", "Planning", "Records", "Webhook", "HTTPClient",
        "TestServers"),
    // The control API with a fake agent behind it.
    .executableTarget(
        name: "control-fixture", dependencies: ["Control", "ControlServing", log],
        path: "Tests/Support/control-fixture", swiftSettings: strict),
    suite("Serve/ResolverSetupTests", "Control", "Inventory", "ResolverSetup"),
    suite(
        "Serve/ControlTests", "Control", "ControlText", "ControlServing", "HTTPClient",
        "HTTPServer", "TerminalText", "CSystemCalls", "TestServers", "TestSupport",
        "control-fixture", log),
    // Foreman's requests, with a made-up cluster behind them.
    suite(
        "Serve/SmartProxyTests", "SmartProxy", "Inventory", "HTTPServer", "HTTPClient", "OpenSSL",
        "TestServers", log),
    // What `pipamctl setup` does to a host, and the manual against the programs.
    suite(
        "Programs/SetupTests", "Control", "Inventory", "pipamctl", "TestServers", argumentParser),
    // The whole cluster in one process, with virtual time and everything that can go wrong.
    .target(
        name: "Simulation",
        dependencies: [
            "Inventory", "Records", "Zones", "ClusterState", "Consensus", "TestSupport",
        ],
        path: "Tests/Simulation/Simulation", swiftSettings: strict),
    .executableTarget(
        name: "simulate", dependencies: ["Simulation"], path: "Tests/Simulation/simulate",
        exclude: ["run"], swiftSettings: strict),
    suite("Simulation/SimulationTests", "Simulation", "simulate", "TestServers", "TestSupport"),
    // Whole programs against real ones.
    suite("Programs/IntegrationTests", "HTTPClient", "TestServers"),
]

/// `PIPAM_TESTS=ZonesTests,InventoryTests` leaves all other suites out. If it is empty, the
/// programs and libraries that only tests use are left out too.
let chosenTests: [Target] =
    switch Context.environment["PIPAM_TESTS"]?.split(separator: ",") {
    case nil: tests
    case []?: []
    case let names?: tests.filter { !$0.isTest || names.contains($0.name[...]) }
    }

/// What `make bench` runs and nobody installs.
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
            dependencies: ["PowerDNS", "Inventory", "Planning", "Records", "HTTPClient"],
            path: "Benchmarks/powerdns", exclude: ["run"], swiftSettings: strict),
        .executableTarget(
            name: "netbox-bench", dependencies: ["NetBox", "Inventory", "Planning", "HTTPClient"],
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
            dependencies: ["Nameserver", "DNSWire", "RecordFiles", "Counting"],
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
    targets: core + edges + platform + system + agent + programs + benchmarks + chosenTests,
    swiftLanguageModes: [.v6]
)
