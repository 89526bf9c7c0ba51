import CEtcdRaft
import Glibc

/// Calls the engine, copies the buffer that it returns, if any, and frees it.
func copyingOutput(
    _ call: (UnsafeMutablePointer<UnsafeMutableRawPointer?>, UnsafeMutablePointer<Int64>) -> Int32
) -> (code: Int32, octets: [UInt8]) {
    var buffer: UnsafeMutableRawPointer?
    var count: Int64 = 0
    let code = call(&buffer, &count)
    defer { free(buffer) }
    guard let buffer, count > 0 else { return (code, []) }
    return (code, Array(UnsafeRawBufferPointer(start: buffer, count: Int(count))))
}

/// Decodes what the engine returned. Octets that cannot be decoded are a fault of the bridge.
func decoded<Value>(
    _ octets: [UInt8], _ decode: (inout OctetReader) throws(OctetReader.Ended) -> Value
) throws(ConsensusError) -> Value {
    var reader = OctetReader(octets)
    do {
        return try decode(&reader)
    } catch {
        throw .engineFailed(reason: "the bridge gave \(octets.count) bytes that do not fit")
    }
}

/// Swift imports an anonymous C enumeration as `Int`, but the functions return `Int32`.
extension Int {
    /// This C enumeration constant as an `Int32`, to compare it with a function's result code.
    var code: Int32 { Int32(self) }
}
