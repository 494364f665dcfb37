// The control file and the clocks. The wall clock can be moved at any time. The monotonic clocks can
// run slow, at one rate for the life of the process, so they never jump.
//
// A wait for a length of time (poll, epoll, timerfd) ends early by a slow clock. The JVM and Netty
// then read the clock, and wait for the rest.
#include "shim.h"

#include <pthread.h>
#include <sys/mman.h>
#include <sys/time.h>

static int64_t nobody[SLOTS];
volatile int64_t *shim_control = nobody;
const char *shim_directory;

static const int64_t SECOND = 1000000000;

// The true time that passes while the monotonic clocks advance by 100.
static int64_t true_per_100 = 100;

_Noreturn void shim_die(const char *what) {
    dprintf(STDERR_FILENO, "mainstay shim: %s (errno %d), ending the process\n", what, errno);
    abort();
}

__attribute__((constructor)) static void begin(void) {
    const char *file = getenv("MAINSTAY_SHIM_CONTROL");
    if (!file) return;
    int fd = REAL(open)(file, O_RDWR | O_CLOEXEC);
    if (fd < 0) shim_die("cannot open the control file");
    void *slots = REAL(mmap)(NULL, SLOTS * sizeof(int64_t), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    if (slots == MAP_FAILED) shim_die("cannot map the control file");
    close(fd);
    shim_control = slots;
    true_per_100 = 100 + shim_control[SLOWNESS_PERCENT];
    const char *directory = getenv("MAINSTAY_SHIM_DIR");
    if (directory && directory[0] == '/' && directory[1]) shim_directory = directory;
}

int shim_path(int directory, const char *path, char out[PATH_MAX]) {
    if (!shim_directory || !path || !path[0]) return 0;
    char whole[PATH_MAX];
    int length;
    if (path[0] == '/' || directory == AT_FDCWD) {
        length = snprintf(whole, sizeof whole, "%s", path);
    } else {
        char link[64], at[PATH_MAX];
        snprintf(link, sizeof link, "/proc/self/fd/%d", directory);
        ssize_t n = readlink(link, at, sizeof at - 1);
        if (n <= 0) return 0;
        at[n] = 0;
        length = snprintf(whole, sizeof whole, "%s/%s", at, path);
    }
    if (length <= 0 || length >= (int)sizeof whole) return 0;
    while (length > 1 && whole[length - 1] == '/') whole[--length] = 0;
    char *slash = strrchr(whole, '/');
    const char *name = slash ? slash + 1 : whole;
    char parent[PATH_MAX];
    if (slash) *slash = 0;
    if (!realpath(slash ? (slash == whole ? "/" : whole) : ".", parent)) return 0;
    if (snprintf(out, PATH_MAX, "%s/%s", strcmp(parent, "/") ? parent : "", name) >= PATH_MAX) return 0;
    size_t prefix = strlen(shim_directory);
    return strncmp(out, shim_directory, prefix) == 0 && out[prefix] == '/';
}

static int64_t offset_at(int64_t now) {
    volatile int64_t *c = shim_control;
    int64_t offset = c[CLOCK_OFFSET_NS];
    // In microseconds: a day of drift would overflow in nanoseconds.
    if (c[CLOCK_RATE_PPM]) offset += (now - c[CLOCK_EPOCH_NS]) / 1000 * c[CLOCK_RATE_PPM] / 1000;
    return offset;
}

// A node's clocks share one oscillator, so a slow node's wall clock loses time too, until it is set
// right every ten seconds. A node that compares its two clocks could otherwise correct the slow one.
static int64_t lag_at(int64_t now) {
    return now % (10 * SECOND) * (true_per_100 - 100) / true_per_100;
}

static int64_t true_time(clockid_t clock) {
    struct timespec t;
    if (REAL(clock_gettime)(clock, &t)) shim_die("no wall clock");
    return t.tv_sec * SECOND + t.tv_nsec;
}

static int64_t shown_time(clockid_t clock) {
    int64_t now = true_time(clock);
    int64_t offset = offset_at(now);
    shim_control[CLOCK_READS]++;
    shim_control[CLOCK_SEEN_NS] = offset;
    return now + offset - lag_at(now);
}

static int is_slow(clockid_t clock) {
    return true_per_100 != 100 && (clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_RAW ||
                                   clock == CLOCK_MONOTONIC_COARSE || clock == CLOCK_BOOTTIME);
}

static struct timespec scaled(const struct timespec *time, int64_t times, int64_t by) {
    __int128 nanos = ((__int128)time->tv_sec * SECOND + time->tv_nsec) * times / by;
    return (struct timespec){nanos / SECOND, nanos % SECOND};
}

int clock_gettime(clockid_t clock, struct timespec *time) {
    if (is_slow(clock)) {
        int failed = REAL(clock_gettime)(clock, time);
        if (!failed) *time = scaled(time, 100, true_per_100);
        return failed;
    }
    if (clock != CLOCK_REALTIME && clock != CLOCK_REALTIME_COARSE) {
        return REAL(clock_gettime)(clock, time);
    }
    int64_t now = shown_time(clock);
    time->tv_sec = now / SECOND;
    time->tv_nsec = now % SECOND;
    return 0;
}

int gettimeofday(struct timeval *restrict time, void *restrict zone) {
    (void)zone;
    int64_t now = shown_time(CLOCK_REALTIME);
    time->tv_sec = now / SECOND;
    time->tv_usec = now % SECOND / 1000;
    return 0;
}

time_t time(time_t *out) {
    time_t now = shown_time(CLOCK_REALTIME) / SECOND;
    if (out) *out = now;
    return now;
}

// The caller has computed its deadline from the clocks above, and the kernel knows only the true
// ones. The clock of a condition variable is a bit of glibc's since 2.25.
int pthread_cond_timedwait(pthread_cond_t *restrict condition, pthread_mutex_t *restrict mutex,
                           const struct timespec *restrict until) {
    static int (*real)(pthread_cond_t *, pthread_mutex_t *, const struct timespec *);
    if (!real) {
        // Of the two versions in the library, never the old one.
        void *found = dlvsym(RTLD_NEXT, "pthread_cond_timedwait", "GLIBC_2.3.2");
        if (!found) found = dlsym(RTLD_NEXT, "pthread_cond_timedwait");
        if (!found) shim_die("no pthread_cond_timedwait in the C library");
        *(void **)&real = found;
    }
    int is_monotonic = condition->__data.__wrefs & 2;
    if (is_monotonic && is_slow(CLOCK_MONOTONIC)) {
        struct timespec later = scaled(until, true_per_100, 100);
        return real(condition, mutex, &later);
    }
    int64_t now = is_monotonic ? 0 : true_time(CLOCK_REALTIME);
    int64_t offset = is_monotonic ? 0 : offset_at(now) - lag_at(now);
    if (!offset) return real(condition, mutex, until);
    int64_t moment = until->tv_sec * SECOND + until->tv_nsec - offset;
    struct timespec moved = {0, 0};
    if (moment > 0) moved = (struct timespec){moment / SECOND, moment % SECOND};
    return real(condition, mutex, &moved);
}
