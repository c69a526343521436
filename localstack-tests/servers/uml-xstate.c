// Lets User-Mode Linux up to 6.12 run on a processor with AMX. Those kernels save a task's registers in a buffer that
// ends before the AMX tiles, but the host restores only a whole XSAVE area. No guest uses the tiles, so they are zeros.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <elf.h>
#include <stdarg.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/types.h>
#include <sys/uio.h>

static long (*host_ptrace)(enum __ptrace_request, ...);
// The guest has one processor and a small stack. An XSAVE area with AMX has 11,008 bytes.
static char area[32768];
static size_t area_size;

[[gnu::constructor]] static void find_host_ptrace(void) {
    host_ptrace = dlsym(RTLD_NEXT, "ptrace");
}

long ptrace(enum __ptrace_request request, ...) {
    va_list arguments;
    va_start(arguments, request);
    pid_t task = va_arg(arguments, pid_t);
    void *address = va_arg(arguments, void *);
    void *data = va_arg(arguments, void *);
    va_end(arguments);
    if (request != PTRACE_SETREGSET || address != (void *) NT_X86_XSTATE) {
        return host_ptrace(request, task, address, data);
    }
    if (area_size == 0) {
        struct iovec probe = {area, sizeof area};
        if (host_ptrace(PTRACE_GETREGSET, task, address, &probe) < 0) {
            return -1;
        }
        area_size = probe.iov_len;
        memset(area, 0, sizeof area);
    }
    const struct iovec *saved = data;
    memcpy(area, saved->iov_base, saved->iov_len < area_size ? saved->iov_len : area_size);
    return host_ptrace(request, task, address, &(struct iovec) {area, area_size});
}
