import CCurl
import OpenSSL

/// One request with its easy handle and what was received so far. Used only on `CurlLoop`'s thread.
final class CurlTransfer {
    /// The request, and the task that waits for its answer.
    let submission: Submission
    /// The request as errors name it.
    var subject: String { "\(submission.request)" }
    /// When the request times out.
    let dueBy: ContinuousClock.Instant
    /// libcurl's handle, returned to `handles` at the end of this object.
    let easy: UnsafeMutableRawPointer
    private let handles: EasyHandles

    private let url: ParsedURL
    private var lines = HeaderLines()
    fileprivate let verification: PeerVerification
    private var received = ReceivedHead()
    private var body: [UInt8] = []
    private var isTooLarge = false
    private let errorText = ErrorText()

    /// Prepares the exchange; throws if the request cannot be sent as it stands.
    init(
        _ submission: Submission, settings: HTTPClient.Settings, verifier: PeerVerifier,
        handles: EasyHandles
    ) throws(HTTPError) {
        let request = submission.request
        guard let url = ParsedURL(request.url) else {
            throw .invalidRequest("\(request)", reason: "not an http or https URL without user")
        }
        guard let easy = handles.acquire() else {
            throw .invalidRequest("\(request)", reason: "libcurl gives no handle")
        }
        self.submission = submission
        self.url = url
        self.easy = easy
        self.handles = handles
        dueBy = .now + request.deadline
        verification = PeerVerification(verifier: verifier, host: url.host)
        try prepareConnection(settings)
        try prepareCallbacks()
        try prepareHeaders()
        try prepareBody()
    }

    deinit { handles.giveBack(easy) }

    /// Continues when the reader of the body has room again.
    func resume() {
        // An error here ends the transfer, which reports it.
        curl_easy_pause(easy, CURLPAUSE_CONT)
    }

    /// The answer, or why there is none, once libcurl ended with `code`.
    func result(of code: CURLcode) -> Result<HTTPResponse, HTTPError> {
        guard code == CURLE_OK else { return .failure(error(for: code)) }
        guard let status = received.status else {
            return .failure(.broken(subject, reason: "no status line"))
        }
        guard received.isComplete else {
            return .failure(.broken(subject, reason: HTTPError.closedEarly))
        }
        return .success(
            HTTPResponse(
                status: status, reason: received.reason, headers: received.headers, body: body))
    }

    private func error(for code: CURLcode) -> HTTPError {
        if let refusal = verification.refusal {
            let fingerprint = refusal.fingerprint.map { "\($0)" }
            return .untrusted(subject, reason: refusal.reason, fingerprint: fingerprint)
        }
        if isTooLarge {
            return .tooLarge(subject, limitOctets: submission.request.maximumResponseOctets)
        }
        var systemError = 0
        _ = pipam_curl_get_long(easy, CURLINFO_OS_ERRNO, &systemError)
        let diagnosis = ConnectionDiagnosis(
            code, text: errorText.text ?? String(cString: curl_easy_strerror(code)),
            url: url, unixSocket: submission.request.unixSocket,
            systemError: Int32(clamping: systemError))
        let reason = diagnosis.reason
        let remedy = diagnosis.remedy
        return diagnosis.isConnected
            ? .broken(subject, reason: reason, remedy: remedy)
            : .unreachable(
                subject, reason: reason, remedy: remedy, closedPort: diagnosis.closedPort)
    }
}

// MARK: Callbacks from libcurl

extension CurlTransfer {
    /// Buffers or streams a part of the response body. Returns what libcurl expects: the number of
    /// octets, CURL_WRITEFUNC_PAUSE to get them again later, or any other number to end the
    /// exchange.
    fileprivate func receive(bodyPart part: UnsafeRawBufferPointer) -> Int {
        if let pipe = submission.pipe, received.isSuccess {
            return pipe.offer(part) ? part.count : Int(CURL_WRITEFUNC_PAUSE)
        }
        guard body.count + part.count <= submission.request.maximumResponseOctets else {
            isTooLarge = true
            return -1
        }
        body.append(contentsOf: part)
        return part.count
    }

    /// Parses a header line. Returns `false`, which ends the exchange, if the headers are too
    /// large.
    fileprivate func receive(headerLine line: UnsafeRawBufferPointer) -> Bool {
        guard received.parse(line: line) else {
            isTooLarge = true
            return false
        }
        return true
    }

    /// Recovers the transfer from the user data pointer of a libcurl callback.
    fileprivate static func from(_ pointer: UnsafeMutableRawPointer?) -> CurlTransfer? {
        guard let pointer else { return nil }
        return Unmanaged<CurlTransfer>.fromOpaque(pointer).takeUnretainedValue()
    }
}

// MARK: Options

extension CurlTransfer {
    private func prepareConnection(_ settings: HTTPClient.Settings) throws(HTTPError) {
        let request = submission.request
        try set(CURLOPT_URL, request.url)
        if request.keepsDotSegments { try set(CURLOPT_PATH_AS_IS, 1) }
        try set(CURLOPT_PROTOCOLS_STR, "http,https")
        try set(CURLOPT_HTTP_VERSION, CURL_HTTP_VERSION_1_1)
        try set(CURLOPT_CONNECTTIMEOUT_MS, Int(settings.connectTimeout.milliseconds))
        try set(CURLOPT_NOSIGNAL, 1)
        // Otherwise the end of a transfer waits for the thread that looks up the server's name, and
        // all other transfers wait with it, for as long as the name server is silent.
        try set(CURLOPT_QUICK_EXIT, 1)
        try set(CURLOPT_TCP_KEEPALIVE, 1)
        // Otherwise http_proxy and similar variables of the environment would apply.
        try set(CURLOPT_PROXY, "")
        if let path = request.unixSocket { try set(CURLOPT_UNIX_SOCKET_PATH, path) }
        try set(CURLOPT_SSLVERSION, CURL_SSLVERSION_TLSv1_2)
        // `PeerVerification` checks chain, names and pins together; libcurl's own checks would
        // refuse a pinned certificate for its names.
        try set(CURLOPT_SSL_VERIFYPEER, 0)
        try set(CURLOPT_SSL_VERIFYHOST, 0)
    }

    private func prepareCallbacks() throws(HTTPError) {
        let owner = Unmanaged.passUnretained(self).toOpaque()
        try set(CURLOPT_PRIVATE, owner)
        try set(CURLOPT_ERRORBUFFER, errorText.buffer)
        try set(CURLOPT_WRITEDATA, owner)
        try set(CURLOPT_HEADERDATA, owner)
        try set(CURLOPT_SSL_CTX_DATA, owner)
        try check(pipam_curl_set_sink(easy, CURLOPT_WRITEFUNCTION, receiveBodyPart))
        try check(pipam_curl_set_sink(easy, CURLOPT_HEADERFUNCTION, receiveHeaderLine))
        try check(pipam_curl_set_tls_hook(easy, receiveTLSContext))
    }

    private func prepareHeaders() throws(HTTPError) {
        // An empty Expect keeps libcurl from waiting a second for "100 Continue".
        for header in submission.request.headers + [("Expect", "")] {
            guard Self.isLegal(header) else {
                throw .invalidRequest(
                    subject, reason: "header \(header.name) has a control character")
            }
            let isEmpty = header.value.isEmpty
            guard lines.append(isEmpty ? "\(header.name):" : "\(header.name): \(header.value)")
            else { throw .invalidRequest(subject, reason: "no memory for its headers") }
        }
        try check(pipam_curl_set_pointer(easy, CURLOPT_HTTPHEADER, lines.list))
    }

    private func prepareBody() throws(HTTPError) {
        let request = submission.request
        switch request.method {
        case .head: try set(CURLOPT_NOBODY, 1)
        case .get, .post, .put, .patch, .delete:
            try set(CURLOPT_CUSTOMREQUEST, request.method.rawValue)
        }
        guard let body = request.body else { return }
        try check(
            pipam_curl_set_offset(easy, CURLOPT_POSTFIELDSIZE_LARGE, curl_off_t(body.count)))
        let status = body.withUnsafeBytes {
            pipam_curl_set_pointer(easy, CURLOPT_COPYPOSTFIELDS, $0.baseAddress)
        }
        try check(status)
    }

    private static func isLegal(_ header: HTTPRequest.Header) -> Bool {
        let isLegalName = header.name.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F && $0 != 0x3A }
        return isLegalName && !header.name.isEmpty
            && header.value.utf8.allSatisfy { $0 >= 0x20 && $0 != 0x7F || $0 == 0x09 }
    }

    private func set(_ option: CURLoption, _ value: Int) throws(HTTPError) {
        try check(pipam_curl_set_long(easy, option, value))
    }

    private func set(_ option: CURLoption, _ value: String) throws(HTTPError) {
        try check(pipam_curl_set_text(easy, option, value))
    }

    private func set(_ option: CURLoption, _ value: UnsafeMutableRawPointer) throws(HTTPError) {
        try check(pipam_curl_set_pointer(easy, option, value))
    }

    private func check(_ code: CURLcode) throws(HTTPError) {
        guard code != CURLE_OK else { return }
        throw .invalidRequest(subject, reason: String(cString: curl_easy_strerror(code)))
    }
}

private func receiveBodyPart(
    part: UnsafeMutablePointer<CChar>?, size: Int, count: Int, owner: UnsafeMutableRawPointer?
) -> Int {
    guard let transfer = CurlTransfer.from(owner) else { return 0 }
    let octets = UnsafeRawBufferPointer(start: part, count: size * count)
    return transfer.receive(bodyPart: octets)
}

private func receiveHeaderLine(
    line: UnsafeMutablePointer<CChar>?, size: Int, count: Int, owner: UnsafeMutableRawPointer?
) -> Int {
    guard let transfer = CurlTransfer.from(owner) else { return 0 }
    let octets = UnsafeRawBufferPointer(start: line, count: size * count)
    return transfer.receive(headerLine: octets) ? octets.count : 0
}

/// libcurl's callback before a TLS handshake; installs our certificate check.
private func receiveTLSContext(
    easy: UnsafeMutableRawPointer?, context: UnsafeMutableRawPointer?,
    owner: UnsafeMutableRawPointer?
) -> CURLcode {
    guard let transfer = CurlTransfer.from(owner), let context,
        transfer.verification.install(in: context)
    else { return CURLE_SSL_CERTPROBLEM }
    return CURLE_OK
}
