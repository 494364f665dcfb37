// A library of its own, which only delays syncs and reads, of all files. Benchmarks preload it into
// the servers of any product, because the whole shim costs time at each write.
#include "shim.h"

#include <sys/mman.h>
#include <sys/syscall.h>

static int64_t nobody[SLOTS];
volatile int64_t *shim_control = nobody;

__attribute__((constructor)) static void begin(void) {
    const char *file = getenv("MAINSTAY_SHIM_CONTROL");
    if (!file) return;
    int fd = open(file, O_RDONLY | O_CLOEXEC);
    void *slots = mmap(NULL, sizeof nobody, PROT_READ, MAP_SHARED, fd, 0);
    if (slots == MAP_FAILED) {
        perror(file);
        abort();
    }
    close(fd);
    shim_control = slots;
}

int fsync(int fd) {
    shim_delay(SYNC_DELAY_US);
    return syscall(SYS_fsync, fd);
}

int fdatasync(int fd) {
    shim_delay(SYNC_DELAY_US);
    return syscall(SYS_fdatasync, fd);
}

ssize_t pread(int fd, void *bytes, size_t length, off_t at) {
    shim_delay(READ_DELAY_US);
    return syscall(SYS_pread64, fd, bytes, length, at);
}

ssize_t pread64(int fd, void *bytes, size_t length, off_t at) { return pread(fd, bytes, length, at); }
