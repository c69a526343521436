// Preloaded into the appliance. Each folder slow-N is a disk that does one sync or read of a chunk at a time, in DELAY_MS.
#define _GNU_SOURCE
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

enum { DISKS = 64, SECOND = 1000000000 };
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static long long busy_until[DISKS];

static void wait_for_disk(int descriptor) {
    char link[32], path[4096];
    snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
    ssize_t length = readlink(link, path, sizeof path - 1);
    path[length < 0 ? 0 : length] = 0;
    const char *name = strstr(path, "/slow-");
    if (!name) return;

    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    long long now = time.tv_sec * (long long)SECOND + time.tv_nsec;
    long long *disk = &busy_until[strtoul(name + strlen("/slow-"), NULL, 10) % DISKS];
    pthread_mutex_lock(&lock);
    long long end = *disk = (*disk > now ? *disk : now) + DELAY_MS * 1000000LL;
    pthread_mutex_unlock(&lock);
    time = (struct timespec){end / SECOND, end % SECOND};
    while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &time, NULL)) {}
}

int fsync(int descriptor) {
    wait_for_disk(descriptor);
    return syscall(SYS_fsync, descriptor);
}

ssize_t pread64(int descriptor, void *buffer, size_t count, off64_t offset) {
    // SQLite reads pages, and finding their paths would slow it.
    if (count > 16384) wait_for_disk(descriptor);
    return syscall(SYS_pread64, descriptor, buffer, count, offset);
}
