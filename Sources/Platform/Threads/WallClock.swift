import Glibc

/// The system's clock, for the times that commands carry.
package enum WallClock {
    /// Seconds since 1970.
    package static func nowSeconds() -> UInt64 {
        UInt64(max(0, time(nil)))
    }

    /// Milliseconds since 1970.
    package static func nowMilliseconds() -> UInt64 {
        var now = timespec()
        clock_gettime(CLOCK_REALTIME, &now)
        return UInt64(max(0, now.tv_sec * 1_000 + now.tv_nsec / 1_000_000))
    }
}
