#pragma once

// System call numbers. A call that this architecture does not have gets a negative number, which no program
// uses. `SYS_first_of_program` is an alias for a call that the C library makes first when a program starts.
// Hearsay intercepts it to set up the new program before that does anything else.

#include <sys/syscall.h>

#ifndef SYS_fchmodat2
#define SYS_fchmodat2 452
#endif

#if defined(__x86_64__)

#define SYS_first_of_program SYS_arch_prctl

#elif defined(__aarch64__)

#define SYS_first_of_program SYS_set_tid_address
#define SYS_alarm (-1)
#define SYS_creat (-2)
#define SYS_dup2 (-3)
#define SYS_epoll_create (-4)
#define SYS_epoll_wait (-5)
#define SYS_eventfd (-6)
#define SYS_fork (-7)
#define SYS_inotify_init (-8)
#define SYS_link (-9)
#define SYS_mkdir (-10)
#define SYS_open (-11)
#define SYS_pause (-12)
#define SYS_pipe (-13)
#define SYS_poll (-14)
#define SYS_rename (-15)
#define SYS_rmdir (-16)
#define SYS_select (-17)
#define SYS_signalfd (-18)
#define SYS_time (-19)
#define SYS_unlink (-20)
#define SYS_vfork (-21)
#define SYS_stat (-22)
#define SYS_chown (-23)
#define SYS_lchown (-24)
#define SYS_lstat (-25)
#define SYS_chmod (-26)
#define SYS_symlink (-27)
#define SYS_mknod (-28)
#define SYS_utime (-29)
#define SYS_utimes (-30)
#define SYS_futimesat (-31)
#define SYS_access (-32)

#else
#error "Hearsay needs x86-64 or arm64"
#endif
