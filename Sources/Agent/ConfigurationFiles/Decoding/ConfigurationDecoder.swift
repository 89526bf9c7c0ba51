import Documents
import Inventory
import SettingsSchema

/// Turns a document into a `Configuration`, and continues after errors to report all at once.
/// Values of the wrong kind were reported by `SchemaCheck` and count as absent.
struct ConfigurationDecoder {
    /// Where secrets may come from, and how the configuration file itself is protected.
    struct Surroundings {
        /// The file's path as shown in messages; relative paths start in its directory.
        package var path: String
        /// The file's permission bits; `nil` if there is no file.
        package var mode: UInt32?
        /// The process's environment.
        package var environment: [String: String]
        /// It is read for `pipam enroll`, which needs no secrets and may not be able to read them.
        var isForEnrolment = false
        /// This is a Proxmox host, where `pipam-observer` reports the guests without the API.
        var isProxmoxHost = false
        /// It is read to try a provider, which needs one secret and may not be able to read others.
        var trial: TrialSecret?
    }

    let surroundings: Surroundings
    private let root: ConfigurationSection
    /// What has been decoded so far; extensions in other files add to it.
    package var configuration = Configuration()
    private(set) var problems: [ConfigurationProblem] = []
    private(set) var warnings: [ConfigurationWarning] = []
    var unusedProviders: [UnusedProvider] = []
    /// The paths of the keys suggested for misspelt ones. They are not also reported as missing.
    private var misspelt: Set<[String]> = []

    /// Decodes at once; the result is `configuration` if there are no `problems`.
    init(_ document: DocumentNode, surroundings: Surroundings) {
        self.surroundings = surroundings
        let document = document.asMeant()
        root = ConfigurationSection(document, path: [])
        checkKeys(document)
        decodeGeneral()
        configuration.cluster = decodeCluster(root.section("cluster"))
        configuration.proxmox = decodeProxmox(root.section("proxmox"))
        configuration.mappings = decodeMappings(root.section("mapping"))
        (configuration.networks, configuration.networkProbes) =
            decodeNetworks(root.section("network"))
        configuration.zones = decodeZones(root.section("dns"))
        configuration.nameserver = decodeNameserver(root.section("nameserver"))
        configuration.providers = decodeProviders()
        configuration.control = decodeControl(root.section("control"))
        configuration.metrics = decodeMetrics(root.section("metrics"))
        configuration.web = decodeWeb(root.section("web"))
        configuration.smartProxy = decodeSmartProxy(root.section("smart_proxy"))
        decodeWaiting()
        checkAcrossSections()
        problems.sort { ($0.line ?? .max, $0.message) < ($1.line ?? .max, $1.message) }
        warnings.sort { ($0.line ?? .max, $0.message) < ($1.line ?? .max, $1.message) }
    }

    /// Whether the file exists and has nothing but comments.
    var saysNothing: Bool { root.entries.isEmpty && surroundings.mode != nil }

    private mutating func checkKeys(_ document: DocumentNode) {
        guard case .table(let entries) = document.value else {
            problems.append(
                ConfigurationProblem(
                    path: surroundings.path, line: document.line, key: nil,
                    message: "found \(document.summary), wanted a table"))
            return
        }
        var check = SchemaCheck()
        check.check(entries, pattern: [], shown: [])
        misspelt = Set(check.findings.compactMap(\.meant))
        problems += check.findings.map {
            ConfigurationProblem(
                path: surroundings.path, line: $0.line, key: $0.key, message: $0.message)
        }
    }

    private mutating func decodeGeneral() {
        ConfigurationKey.general.read(root, into: &configuration)
        if let path = absolutePath(root, "data_dir") { configuration.dataDirectory = path }
        configuration.observerSocket = absolutePath(root, "observer_socket")
        ConfigurationKey.listening.read(root, into: &configuration)
        configuration.hearsDevices =
            root.section("listening").boolean("devices") ?? false
            && configuration.listensToGuests != false
        configuration.fullReconcileInterval =
            root.seconds("full_reconcile_interval").flatMap { $0 > .zero ? $0 : nil }
        configuration.skippedNetworks = networks(root, "skip_cidrs") ?? []
        configuration.usesHostNames = root.text("name_source")?.asciiLowercased == "agent"
        configuration.guestFilter = guestFilter(root)
        configuration.addressTagFilter = guestFilter(root.section("address_tags"))
        configuration.addressTranslations = translations(root)
    }

    /// Decodes a section's `ip_map` (1:1 NAT rewrites), sorted by the original network.
    mutating func translations(_ section: ConfigurationSection) -> [SelectionRules.Translation] {
        var translations: [SelectionRules.Translation] = []
        for pair in section.pairs("ip_map") {
            guard let seen = Self.network(orAddress: pair.from),
                let published = Self.network(orAddress: pair.to)
            else {
                report(
                    section, "ip_map", line: pair.line,
                    "found \"\(pair.from)\" and \"\(pair.to)\", wanted two addresses or networks")
                continue
            }
            guard let translation = SelectionRules.Translation(seen: seen, published: published)
            else {
                report(
                    section, "ip_map", line: pair.line,
                    "\(seen) and \(published) are not of the same family and size; give both the "
                        + "same prefix length")
                continue
            }
            guard !translations.contains(where: { $0.seen == seen }) else {
                report(section, "ip_map", line: pair.line, "\(seen) is listed twice")
                continue
            }
            translations.append(translation)
        }
        return translations.sorted { $0.seen < $1.seen }
    }

    static func network(orAddress text: String) -> CIDR? {
        if let address = IPAddress(text) {
            return CIDR(address, prefixLength: address.bitWidth)
        }
        return CIDR(DocumentNode.network(text))
    }
}

/// Helpers shared by the decoders of all sections.
extension ConfigurationDecoder {
    /// The document's root.
    package var document: ConfigurationSection { root }

    /// Adds a problem that prevents the use of the configuration. Without `line`, it has the line
    /// of the key, else that of the section.
    package mutating func report(
        _ section: ConfigurationSection, _ key: String, line: Int? = nil, _ message: String
    ) {
        problems.append(problem(section, key, line, message))
    }

    /// Reports a missing key, unless it or its section was already reported as misspelt.
    ///
    /// - Parameter others: keys that can be given in its place.
    package mutating func reportMissing(
        _ section: ConfigurationSection, _ key: String, or others: [String] = [], line: Int? = nil,
        _ remedy: String
    ) {
        let sections = section.path.indices.map { Array(section.path[...$0]) }
        let keys = ([key] + others).map { section.path + [$0] }
        guard misspelt.isDisjoint(with: sections + keys) else { return }
        report(section, key, line: line, "missing; \(remedy)")
    }

    /// Reports a key as missing unless the section has it or one of `others`, whatever the value.
    mutating func require(
        _ section: ConfigurationSection, _ key: String, or others: [String] = [], _ remedy: String
    ) {
        guard !([key] + others).contains(where: section.has) else { return }
        reportMissing(section, key, or: others, remedy)
    }

    /// Adds a warning: something works but should be known.
    package mutating func warn(
        _ section: ConfigurationSection, _ key: String, line: Int? = nil, _ message: String
    ) {
        warnings.append(problem(section, key, line, message))
    }

    /// Builds an error or warning that is located at the key, or at the section if `key` is empty.
    private func problem(
        _ section: ConfigurationSection, _ key: String, _ line: Int?, _ message: String
    ) -> ConfigurationProblem {
        let path = key.isEmpty ? section.path : section.path + [key]
        return ConfigurationProblem(
            path: surroundings.path, line: line ?? section.line(of: key),
            key: KeyText.text(of: path), message: message)
    }

    /// An absolute path; `nil` without the key. Others are reported.
    mutating func absolutePath(_ section: ConfigurationSection, _ key: String) -> String? {
        guard let path = section.text(key) else { return nil }
        guard path.hasPrefix("/") else {
            report(section, key, "found \"\(path)\", wanted an absolute path")
            return nil
        }
        return path
    }

    /// The values of a list, in its order. Texts that `parse` refuses are reported.
    mutating func values<Value>(
        _ section: ConfigurationSection, _ key: String, wanted: String, parse: (String) -> Value?
    ) -> [Value] {
        var values: [Value] = []
        for (text, line) in section.texts(key) {
            if let value = parse(text) {
                values.append(value)
            } else {
                report(section, key, line: line, "found \"\(text)\", wanted \(wanted)")
            }
        }
        return values
    }

    /// Networks of a list, sorted and without duplicates; `nil` without the key.
    package mutating func networks(_ section: ConfigurationSection, _ key: String) -> [CIDR]? {
        guard let elements = section.elements(key) else { return nil }
        var networks: Set<CIDR> = []
        for element in elements {
            guard let text = element.networkText else { continue }
            if let network = CIDR(DocumentNode.network(text)) {
                networks.insert(network)
            } else {
                // It may be a network whose length was forgotten.
                let remedy = IPAddress(text).map { address in
                    "; for this address alone write \(text)/\(address.bitWidth)"
                }
                report(
                    section, key, line: element.line,
                    "found \"\(text)\", wanted a network such as 10.0.0.0/8 or 2001:db8::/32"
                        + (remedy ?? ""))
            }
        }
        return networks.sorted()
    }
}
