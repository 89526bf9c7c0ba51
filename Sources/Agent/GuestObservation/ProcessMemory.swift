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

    /// Returns what a burst of work needed: free memory, and code that hardly runs at rest.
    static func settle() {
        pipam_memory_trim()
        pipam_memory_forget_code()
    }
}

/// Decides when memory is returned: after a burst of work.
///
///     busy --a full collection without changes--> at rest --changes--> busy
struct MemoryReclaimer {
    /// Changes of more guests are a burst. During a burst the next collection needs the memory
    /// again, so it is returned only after so many of them.
    private static let burst = (guests: 64, polls: 16)

    private var isAtRest = false
    private var pollsInBurst = 0

    /// Called after a collection. A full one reads a long list, which fragments the memory whatever
    /// it found.
    ///
    /// - `changed`: how many guests were new or changed.
    mutating func collected(inFull isFull: Bool, changed: Int) {
        if changed > 0 {
            isAtRest = false
            pollsInBurst = changed > Self.burst.guests ? pollsInBurst + 1 : 0
            if pollsInBurst % Self.burst.polls == 0 { ProcessMemory.trim() }
        } else if isFull {
            if isAtRest { ProcessMemory.trim() } else { ProcessMemory.settle() }
            isAtRest = true
        }
    }
}
