import COpenSSL

/// The state that OpenSSL has for the whole process.
package enum OpenSSLLibrary {
    /// Keeps OpenSSL from freeing its state in exit(3), which would crash a thread that is in a
    /// handshake just then. It has no effect after the first use of OpenSSL or libcurl.
    package static func keepUntilExit() {
        OPENSSL_init_crypto(UInt64(OPENSSL_INIT_NO_ATEXIT), nil)
    }
}
