package import ConfigurationFiles
import Glibc
import GuardedFiles
import HTTPClient
import Inventory
import ProviderDescriptors
package import Proxmox

extension ProxmoxSettings {
    /// The CA certificate on every Proxmox host; used if nothing else is configured.
    fileprivate static let clusterCA = "/etc/pve/pve-root-ca.pem"

    /// The settings for reading the Proxmox cluster.
    ///
    /// Throws `unusableSettings` for a token that cannot be Proxmox's.
    package init(_ configuration: Configuration) throws(ProxmoxError) {
        let proxmox = configuration.proxmox
        guard let secret = proxmox.tokenSecret?.exposed,
            let token = APIToken(id: proxmox.tokenID, secret: secret)
        else {
            throw .unusableSettings(
                reason:
                    "\"\(proxmox.tokenID)\" and its secret are not an API token; set proxmox.user, "
                    + "realm and token_id as Proxmox shows them")
        }
        self.init(baseURLs: proxmox.urls, token: token)
        trust = Self.trust(proxmox)
        isCertificateFollowed = !proxmox.hostFingerprints.isEmpty
        unreachableRemedy = try? PVEProxySettings.current().remedy(forBarred: proxmox.urls)
        collectInterval = configuration.collectInterval
        agentInterval = configuration.agentInterval
        callTimeout = proxmox.timeout
        maximumCalls = proxmox.concurrency
        routingDomains = proxmox.routingDomains
        pools = configuration.pools
        trustedTags = Set(configuration.mappings.flatMap(\.trustedTags))
    }

    private static func trust(_ proxmox: Configuration.Proxmox) -> HTTPTrust {
        if proxmox.isInsecure { return HTTPTrust(acceptsAnyServer: true) }
        let file = proxmox.caFile.map { FileCopies.readable($0) }
        if !proxmox.fingerprints.isEmpty {
            return HTTPTrust(
                caFile: file, includesSystemRoots: false,
                fingerprints: (proxmox.fingerprints + proxmox.hostFingerprints).map(\.hexadecimal),
                needsBoth: proxmox.isPinned && file != nil)
        }
        if let file { return HTTPTrust(caFile: file, includesSystemRoots: false) }
        let ca = FileCopies.readable(clusterCA)
        let isOnCluster = access(ca, R_OK) == 0
        return HTTPTrust(caFile: isOnCluster ? ca : nil)
    }
}

extension Configuration {
    /// The pools that are trusted, or that choose which guests are published, here or at a
    /// provider.
    fileprivate var pools: Set<String> {
        let views = providers.dns.compactMap { $0.selection }
        let filters = [guestFilter] + mappings.map(\.guestFilter) + views.map(\.guestFilter)
        return filters.reduce(into: Set(mappings.flatMap(\.trustedPools))) { pools, filter in
            pools.formUnion(filter.onlyPools)
            pools.formUnion(filter.skippedPools)
        }
        // "lab:infra" is a pool of another site's Proxmox.
        .filter { !$0.contains(":") }
    }
}

extension Configuration.Proxmox {
    /// Throws while the CA is in Proxmox's own file system and that is not mounted, as for some
    /// seconds at every upgrade. Otherwise the server's certificate would be refused without a hint
    /// at the cause.
    package func checkCA(
        proxmoxRoot: String = Configuration.Cluster.proxmoxRoot
    ) throws(ConfigurationError) {
        let isOurs = caFile?.hasPrefix("\(proxmoxRoot)/") ?? fingerprints.isEmpty
        guard isOurs, !isInsecure, FileContent.exists(proxmoxRoot) else { return }
        guard !ProxmoxFileSystem(root: proxmoxRoot).isMounted else {
            let path = caFile ?? ProxmoxSettings.clusterCA
            guard FileCopies.isAwaited(path) else { return }
            throw .unavailable(path: path, reason: FileCopies.absence)
        }
        throw .unavailable(
            path: proxmoxRoot,
            reason:
                "Proxmox's file system is not mounted, so pipam cannot read Proxmox's CA "
                + "certificate; see systemctl status pve-cluster"
        )
    }
}
