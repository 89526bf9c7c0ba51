import Glibc

/// Signals at once when a guest's configuration is written on this host (inotify).
///
/// pmxcfs sends no event for what other hosts write, and its restart ends every watch. So an event
/// is a reason to read the files, but they have to be read without events too.
final class FileEvents {
    /// Readable when events have arrived; negative if the system has no inotify.
    let descriptor: Int32
    private var folders: Set<String> = []
    private var buffer = [UInt8](repeating: 0, count: FileEvents.bufferOctets)

    private static let bufferOctets = 4096
    /// The inotify events to watch, including renames: Proxmox renames a new file over the old one.
    private static let mask = UInt32(
        IN_MOVED_TO | IN_MOVED_FROM | IN_CLOSE_WRITE | IN_DELETE | IN_ONLYDIR)
    /// The inotify events after which watches must be added again: a folder or its file system is
    /// gone, or events were lost.
    private static let watchEndedMask = UInt32(IN_IGNORED | IN_UNMOUNT | IN_Q_OVERFLOW)

    init() { descriptor = inotify_init1(Int32(IN_NONBLOCK) | Int32(IN_CLOEXEC)) }

    deinit { if descriptor >= 0 { close(descriptor) } }

    /// Watches these folders from now on, if they exist.
    func watch(_ wanted: Set<String>) {
        guard descriptor >= 0 else { return }
        for folder in wanted.subtracting(folders)
        where inotify_add_watch(descriptor, folder, Self.mask) >= 0 {
            folders.insert(folder)
        }
    }

    /// Discards the events that arrived. If a watch ended, `watch` has to be called again.
    func drain() {
        while true {
            let count = buffer.withUnsafeMutableBytes { read(descriptor, $0.baseAddress, $0.count) }
            guard count > 0 else { return }
            var rest = buffer[..<count]
            // Number, mask, cookie and the length of the name, which follows (inotify(7)).
            while let mask = rest.u32(at: 4), let length = rest.u32(at: 12) {
                if mask & Self.watchEndedMask != 0 { folders = [] }
                rest = rest.dropFirst(16 + Int(length))
            }
        }
    }
}
