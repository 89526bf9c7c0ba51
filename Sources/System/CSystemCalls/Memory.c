#define _GNU_SOURCE
#include "Memory.h"

#include <elf.h>
#include <link.h>
#include <malloc.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

void pipam_memory_use_one_arena(void)
{
    mallopt(M_ARENA_MAX, 1);
}

void pipam_memory_trim(void)
{
    malloc_trim(0);
}

int pipam_memory_file(const void *octets, long count)
{
    const int file = memfd_create("pipam", MFD_CLOEXEC);
    if (file < 0 || write(file, octets, (size_t)count) == count)
        return file;
    close(file);
    return -1;
}

const void *pipam_find(const void *octets, long count, const void *wanted, long wanted_count)
{
    return memmem(octets, (size_t)count, wanted, (size_t)wanted_count);
}

/* The loader changed the object's code, so that it differs from the file. */
static int has_text_relocations(const struct dl_phdr_info *object)
{
    for (size_t i = 0; i < object->dlpi_phnum; i++) {
        const ElfW(Phdr) *header = &object->dlpi_phdr[i];
        if (header->p_type != PT_DYNAMIC)
            continue;
        const ElfW(Dyn) *entry = (const ElfW(Dyn) *)(object->dlpi_addr + header->p_vaddr);
        for (; entry->d_tag != DT_NULL; entry++)
            if (entry->d_tag == DT_TEXTREL
                || (entry->d_tag == DT_FLAGS && (entry->d_un.d_val & DF_TEXTREL)))
                return 1;
    }
    return 0;
}

static int forget_code_of(struct dl_phdr_info *object, size_t size, void *context)
{
    (void)size;
    (void)context;
    const uintptr_t page = (uintptr_t)sysconf(_SC_PAGESIZE);
    if (has_text_relocations(object))
        return 0;
    for (size_t i = 0; i < object->dlpi_phnum; i++) {
        const ElfW(Phdr) *header = &object->dlpi_phdr[i];
        if (header->p_type != PT_LOAD || (header->p_flags & PF_W))
            continue;
        const uintptr_t begin = (object->dlpi_addr + header->p_vaddr) & ~(page - 1);
        const uintptr_t end = (object->dlpi_addr + header->p_vaddr + header->p_memsz) & ~(page - 1);
        if (begin < end)
            madvise((void *)begin, end - begin, MADV_DONTNEED);
    }
    return 0;
}

void pipam_memory_forget_code(void)
{
    dl_iterate_phdr(forget_code_of, NULL);
}
