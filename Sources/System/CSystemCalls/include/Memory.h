/* Reduces the process's memory, searches it, and makes files in it. */
#pragma once

/* Lets all threads share one malloc arena: each further one keeps megabytes that it hardly uses.
   Call before the first thread starts. */
void pipam_memory_use_one_arena(void);

/* Returns free memory to the system. */
void pipam_memory_trim(void);

/* Drops the read-only pages of the program and its libraries from the process's memory. They stay
   in the system's cache, from where those in use are mapped again. Most were needed only at the
   start. */
void pipam_memory_forget_code(void);

/* A descriptor of a new file in memory that holds these octets (memfd_create(2)), or -1. */
int pipam_memory_file(const void *octets, long count);

/* Where a byte string first occurs in another (memmem(3)), or NULL. */
const void *pipam_find(const void *octets, long count, const void *wanted, long wanted_count);

/* Prefetches memory into the processor's cache without waiting. Any address is allowed. */
static inline void pipam_memory_prefetch(const void *address)
{
    __builtin_prefetch(address);
}
