// Preloaded before libfaketime, which takes its offset off the deadline of a timer even if that is
// on the monotonic clock. An agent whose date is ahead would find every timer overdue, and spin.
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <unistd.h>

int timerfd_settime(int timer, int flags, const struct itimerspec *next, struct itimerspec *last) {
    return (int)syscall(SYS_timerfd_settime, timer, flags, next, last);
}
