// Preloaded into one process, it advances that process's wall clock and monotonic clock by the steps in the file STEPS.
// A JVM needs libfaketime to leave the monotonic clock alone. Files are dated by the step in which they were written.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define REAL(name) static typeof(name) *real; if (!real) real = dlsym(RTLD_NEXT, #name)

// The first entry has the number of steps in place of a time, and the offset 0.
static const struct step { int64_t real_millis, offset_seconds; } none;
static const volatile struct step *steps = &none;
#define LAST steps[0].real_millis

[[gnu::constructor]] static void map_steps(void) {
    int file = open(STEPS, O_RDONLY);
    steps = mmap(nullptr, lseek(file, 0, SEEK_END), PROT_READ, MAP_SHARED, file, 0);
    if (steps == MAP_FAILED) abort();
    close(file);
}

// Ratis would take a step for a pause of the JVM, and each new term would drop the leader's state with its leaks.
static int64_t offset(void) {
    static thread_local int64_t step, seconds;
    if (step != LAST) {
        char thread[16];
        prctl(PR_GET_NAME, thread);
        step = LAST;
        seconds = strcmp(thread, "JvmPauseMonitor") == 0 ? 0 : steps[step].offset_seconds;
    }
    return seconds;
}

int clock_gettime(clockid_t clock, struct timespec *time) {
    REAL(clock_gettime);
    int result = real(clock, time);
    if (clock == CLOCK_REALTIME || clock == CLOCK_MONOTONIC) time->tv_sec += offset();
    return result;
}

// The kernel compares deadlines with its own clocks.
#define UNSTEPPED(deadline) &(struct timespec) {deadline->tv_sec - offset(), deadline->tv_nsec}

int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline) {
    REAL(pthread_cond_timedwait);
    return real(condition, mutex, UNSTEPPED(deadline));
}

int sem_timedwait(sem_t *semaphore, const struct timespec *deadline) {
    REAL(sem_timedwait);
    return real(semaphore, UNSTEPPED(deadline));
}

static void redate(struct statx_timestamp *time) {
    int64_t step = LAST;
    while (step > 0 && steps[step].real_millis > time->tv_sec * 1000 + time->tv_nsec / 1000000) step--;
    time->tv_sec += steps[step].offset_seconds;
}

int statx(int folder, const char *path, int flags, unsigned mask, struct statx *status) {
    REAL(statx);
    int result = real(folder, path, flags, mask, status);
    if (result == 0) {
        redate(&status->stx_atime);
        redate(&status->stx_btime);
        redate(&status->stx_ctime);
        redate(&status->stx_mtime);
    }
    return result;
}
