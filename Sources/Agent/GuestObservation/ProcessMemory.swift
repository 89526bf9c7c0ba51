import CSystemCalls

/// Returns unused memory to the system.
package enum ProcessMemory {
    /// Makes all threads share one arena of the allocator. Queries are answered without allocating,
    /// so threads do not wait for each other there; an arena for each would keep megabytes.
    package static func useOneArena() {
        pipam_memory_use_one_arena()
    }

    /// Returns memory that a burst of work left unused.
    static func trim() {
        pipam_memory_trim()
    }

    /// Releases free heap memory, and code pages that are hardly used while idle.
    static func trimHeapAndCodePages() {
        pipam_memory_trim()
        pipam_memory_forget_code()
    }
}

/// Decides when memory is returned: after a burst of work.
///
///     busy --a full collection without changes--> at rest --changes--> busy
struct MemoryReclaimer {
    /// A poll that changes more than `guests` guests is part of a burst. During a burst, memory is
    /// released only every `polls` polls, since the next one needs it again.
    private static let burst = (guests: 64, polls: 16)

    private var isIdle = false
    private var pollsInBurst = 0

    /// Releases memory after a collection, if that is due. A full collection reads a long list,
    /// which fragments the heap even if nothing changed.
    ///
    /// - Parameter changed: how many guests were new or changed.
    mutating func releaseIfDue(inFull isFull: Bool, changed: Int) {
        if changed > 0 {
            isIdle = false
            pollsInBurst = changed > Self.burst.guests ? pollsInBurst + 1 : 0
            if pollsInBurst % Self.burst.polls == 0 { ProcessMemory.trim() }
        } else if isFull {
            if isIdle { ProcessMemory.trim() } else { ProcessMemory.trimHeapAndCodePages() }
            isIdle = true
        }
    }
}
