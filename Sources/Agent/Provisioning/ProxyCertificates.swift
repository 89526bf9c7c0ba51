package import AgentStatus
package import ConfigurationFiles
import GuardedFiles
package import HTTPServer
package import OpenSSL
import ServiceLifecycle
import Synchronization
import Threads

/// The certificate of the Smart Proxy, and the CAs that it trusts. The files are read every few
/// seconds, since renewing a certificate only replaces its file. If the new files cannot be used,
/// the old certificate stays in use.
package final class ProxyCertificates: Service {
    private struct State {
        var context: TLSContext?
        var content: Content?
    }

    private struct Content: Equatable {
        let identity: ServerCertificateFiles.Content
        let caCertificates: [UInt8]
    }

    private static let interval = Duration.seconds(5)
    private static let maximumOctets = 256 << 10
    private static let handshakeTimeout = Duration.seconds(10)

    private let identity: ServerCertificateFiles
    private let caCertificates: String
    private let report: @Sendable ((any Error)?) -> Void
    private let state = Mutex(State())

    /// Reads the files once.
    ///
    /// - Parameter report: called with the problem and remedy, and with `nil` if the files can be
    ///   used.
    package convenience init(
        _ files: Configuration.SmartProxy.Files, report: @escaping @Sendable ((any Error)?) -> Void
    ) {
        self.init(unread: files, report: report)
        reload()
    }

    private init(
        unread files: Configuration.SmartProxy.Files,
        report: @escaping @Sendable ((any Error)?) -> Void
    ) {
        identity = ServerCertificateFiles(certificate: files.certificate, key: files.key)
        caCertificates = files.caCertificates
        self.report = report
    }

    /// Reads the files and checks that they can be used together. Does not check the dates.
    package static func load(
        _ files: Configuration.SmartProxy.Files
    ) throws(ServerCertificateFiles.Failure) -> ServerIdentity {
        let reader = ProxyCertificates(unread: files) { _ in }
        let content = Content(
            identity: try reader.identity.read(), caCertificates: try reader.readCAs())
        _ = try reader.makeContext(of: content)
        return try reader.identity.identity(of: content.identity)
    }

    package var tls: ListenerTLS {
        ListenerTLS(handshakeTimeout: Self.handshakeTimeout) { [self] in
            state.withLock { $0.context }
        }
    }

    package func run() async throws {
        await cancelWhenGracefulShutdown {
            while !Task.isCancelled {
                await Task.pause(for: Self.interval)
                self.reload()
            }
        }
    }

    private func reload() {
        do throws(ServerCertificateFiles.Failure) {
            let content = Content(identity: try identity.read(), caCertificates: try readCAs())
            guard state.withLock({ $0.content }) != content else { return report(nil) }
            let context = try makeContext(of: content)
            state.withLock { $0 = State(context: context, content: content) }
            report(nil)
        } catch {
            report(error)
        }
    }

    private func readCAs() throws(ServerCertificateFiles.Failure) -> [UInt8] {
        do throws(FileContent.Failure) {
            return try FileContent(path: caCertificates, maximumOctets: Self.maximumOctets).octets
        } catch {
            throw .init(
                "\(caCertificates): \(error.reason)",
                remedy: "name the PEM file of the CA that issued Foreman's certificate")
        }
    }

    private func makeContext(
        of content: Content
    ) throws(ServerCertificateFiles.Failure) -> TLSContext {
        let shown = try identity.identity(of: content.identity)
        do throws(OpenSSLError) {
            let chain = try Certificate.chain(in: content.caCertificates)
            guard !chain.isEmpty else {
                throw .unusable(what: "CA", reason: "there is none in PEM form")
            }
            return try shown.context(protocols: [ListenerTLS.httpProtocol], caCertificates: chain)
        } catch {
            throw .init(
                "\(caCertificates) holds no usable CA certificate: \(error.reason)",
                remedy: "name the PEM file of the CA that issued Foreman's certificate")
        }
    }
}
