// swift-tools-version: 6.3
import PackageDescription

// The packages that pipam's own manifest must not name. SwiftPM would warn of those that no target
// uses. And after a `swift run`, the next `swift build` would compile their programs: protoc and
// BoringSSL, a thousand files of C++.

/// SwiftPM ignores the version of a package that no target here uses. So one uses a product of
/// each, on a system for which pipam is never built.
let pinned: [Target.Dependency] = [
    ("async-http-client", "AsyncHTTPClient"), ("swift-algorithms", "Algorithms"),
    ("swift-asn1", "SwiftASN1"), ("swift-async-algorithms", "AsyncAlgorithms"),
    ("swift-atomics", "Atomics"), ("swift-certificates", "X509"),
    ("swift-configuration", "Configuration"), ("swift-crypto", "Crypto"),
    ("swift-distributed-tracing", "Tracing"),
    ("swift-http-structured-headers", "RawStructuredFieldValues"), ("swift-metrics", "Metrics"),
    ("swift-nio-extras", "NIOExtras"), ("swift-nio-http2", "NIOHPACK"), ("swift-nio-ssl", "NIOSSL"),
    ("swift-nio-transport-services", "NIOTransportServices"), ("swift-numerics", "RealModule"),
    ("swift-service-context", "ServiceContextModule"), ("swift-system", "SystemPackage"),
].map { .product(name: $1, package: $0, condition: .when(platforms: [.wasi])) }

/// Empty targets. Whoever depends on one can import its library.
let targets: [Target] = [
    .target(
        name: "WithArgumentParser",
        dependencies: [.product(name: "ArgumentParser", package: "swift-argument-parser")]),
    .target(
        name: "WithHummingbird",
        dependencies: [.product(name: "HummingbirdCore", package: "hummingbird")] + pinned),
    .target(
        name: "WithProtobuf",
        dependencies: [.product(name: "SwiftProtobuf", package: "swift-protobuf")]),
]

let package = Package(
    name: "Dependencies",
    products: targets.map { .library(name: $0.name, targets: [$0.name]) },
    dependencies: [
        .package(url: "https://github.com/apple/swift-argument-parser", exact: "1.8.2"),
        // Its traits bring all of Foundation, and ICU with it.
        .package(url: "https://github.com/apple/swift-protobuf", exact: "1.39.0", traits: []),
        // Its traits bring files of settings and all of Foundation.
        .package(
            url: "https://github.com/hummingbird-project/hummingbird", exact: "2.28.1", traits: []),
        // What the others bring along, so that everybody builds the same. Of those that only parts
        // of Hummingbird we leave out want, nothing is compiled.
        .package(url: "https://github.com/apple/swift-algorithms", exact: "1.2.1"),
        .package(url: "https://github.com/apple/swift-asn1", exact: "1.7.4"),
        .package(url: "https://github.com/apple/swift-async-algorithms", exact: "1.1.4"),
        .package(url: "https://github.com/apple/swift-atomics", exact: "1.3.0"),
        .package(url: "https://github.com/apple/swift-certificates", exact: "1.21.1"),
        .package(url: "https://github.com/apple/swift-configuration", exact: "1.4.0", traits: []),
        .package(url: "https://github.com/apple/swift-crypto", exact: "4.5.2"),
        .package(url: "https://github.com/apple/swift-distributed-tracing", exact: "1.7.3"),
        .package(url: "https://github.com/apple/swift-http-structured-headers", exact: "1.7.0"),
        .package(url: "https://github.com/apple/swift-metrics", exact: "2.13.0"),
        .package(url: "https://github.com/apple/swift-nio-extras", exact: "1.35.2"),
        .package(url: "https://github.com/apple/swift-nio-http2", exact: "1.46.0"),
        .package(url: "https://github.com/apple/swift-nio-ssl", exact: "2.37.6"),
        .package(url: "https://github.com/apple/swift-nio-transport-services", exact: "1.28.0"),
        .package(url: "https://github.com/apple/swift-numerics", exact: "1.1.1"),
        .package(url: "https://github.com/apple/swift-service-context", exact: "1.5.1"),
        .package(url: "https://github.com/apple/swift-system", exact: "1.8.1"),
        .package(
            url: "https://github.com/swift-server/async-http-client", exact: "1.37.0", traits: []),
    ],
    targets: targets
)
