import GuardedFiles
import HTTPClient
import HTTPServer
import Inventory
import OpenSSL
import Synchronization

/// The TLS certificate, client access list and Proxmox API settings that `pipam web prepare` wrote
/// as root. The files are reread on demand, so a change needs no restart and drops no request.
final class PreparedFiles: Sendable {
    /// The parsed content of the prepared files.
    struct Content: Sendable {
        let context: TLSContext
        /// For Proxmox's API.
        let client: HTTPClient
        let proxmox: WebSettings.Proxmox
        let access: AccessList
        /// The address to listen at; `nil` for all addresses.
        let address: String?
        /// Proxmox's previous certificate fingerprints, which stay trusted after a renewal.
        fileprivate let formerFingerprints: [String]
        /// The raw content of the files, to detect changes.
        fileprivate let octets: [[UInt8]?]
    }

    /// The least time between two readings.
    static let interval = Duration.milliseconds(500)

    private let directory: String
    private let state: Mutex<(content: Content, readAt: ContinuousClock.Instant)>

    /// Throws if the files cannot be used.
    init(in directory: String) throws {
        self.directory = directory
        state = Mutex((try Self.load(directory, after: nil), .now))
    }

    /// The files' content, reread at most once per `interval`. While they are invalid, it is the
    /// last valid content.
    var current: Content {
        state.withLock { state in
            guard .now >= state.readAt + Self.interval else { return state.content }
            state = ((try? Self.load(directory, after: state.content)) ?? state.content, .now)
            return state.content
        }
    }

    private static func load(_ directory: String, after former: Content?) throws -> Content {
        let octets = [WebSettings.identityName, WebSettings.fileName, WebSettings.caName].map {
            try? FileContent(path: "\(directory)/\($0)", maximumOctets: 1 << 20).octets
        }
        if let former, former.octets == octets { return former }
        let prepared = try WebSettings(in: directory)
        let proxmox = prepared.proxmox ?? .init(urls: [])
        // pveproxy shows its former certificate until it is restarted.
        let kept = former.map {
            $0.proxmox.fingerprints == proxmox.fingerprints
                ? $0.formerFingerprints : $0.proxmox.fingerprints
        }
        let formerFingerprints = proxmox.isOnThisHost ? kept ?? [] : []
        var settings = HTTPClient.Settings()
        settings.trust = HTTPTrust(
            caFile: proxmox.authorityFile,
            includesSystemRoots: proxmox.authorityFile == nil && proxmox.fingerprints.isEmpty,
            fingerprints: proxmox.fingerprints + formerFingerprints,
            acceptsAnyServer: proxmox.isInsecure, needsBoth: proxmox.needsBoth ?? false)
        settings.maximumConnections = 64
        return Content(
            context: try WebSettings.identity(in: directory).context(
                protocols: [ListenerTLS.httpProtocol], asksForCertificates: false),
            client: try HTTPClient(settings), proxmox: proxmox,
            access: prepared.clients?.list ?? AccessList(), address: prepared.address,
            formerFingerprints: formerFingerprints, octets: octets)
    }
}
