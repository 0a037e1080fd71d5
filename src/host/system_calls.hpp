#pragma once

// The numbers of system calls. Other processors than x86-64 lack some of them. They have no virtual time.

#include <sys/syscall.h>

#if !defined(__x86_64__)
#define SYS_alarm -1
#define SYS_arch_prctl -1
#define SYS_dup2 -1
#define SYS_epoll_create -1
#define SYS_epoll_wait -1
#define SYS_eventfd -1
#define SYS_fork -1
#define SYS_inotify_init -1
#define SYS_open -1
#define SYS_pause -1
#define SYS_pipe -1
#define SYS_poll -1
#define SYS_select -1
#define SYS_signalfd -1
#define SYS_time -1
#define SYS_vfork -1
#endif
