import Glibc

/// The user who logged in, as the kernel's audit keeps it (proc_pid_loginuid(5)): `sudo` and `su`
/// do not change it.
package enum LoginNumber {
    /// The content of the file if nobody logged in: for a service or a timer.
    private static let nobody = UInt32.max

    /// Reads the UID from a `loginuid` file; `nil` if there is none.
    package static func read(_ path: String) -> UInt32? {
        let file = open(path, O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { return nil }
        defer { close(file) }
        var octets = [UInt8](repeating: 0, count: 16)
        let count = Glibc.read(file, &octets, octets.count)
        guard count > 0 else { return nil }
        let digits = octets[..<count].prefix { (0x30...0x39).contains($0) }
        let number = UInt32(String(decoding: digits, as: UTF8.self))
        return number == nobody ? nil : number
    }

    /// The login UID of this process, or else the one that `sudo` passes on.
    package static var ofThisProcess: UInt32? {
        read("/proc/self/loginuid")
            ?? getenv("SUDO_UID").flatMap { UInt32(String(cString: $0)) }
    }

    /// The header in which a client sends its login UID. An agent that may not read other
    /// processes' files trusts it from root, who could change the agent's files anyway.
    package static let header = "Pipam-Login"
}
