// Delays IPv4 and IPv6 packets, for kernels without netem. Usage: delay TUN-DEVICE MILLIS JITTER-MILLIS
//
// Each packet that is routed to the device comes back out of it after MILLIS, plus up to JITTER-MILLIS. None is
// reordered. When the queue is full, the device drops packets.
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/if.h>
#include <linux/if_tun.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

enum { PACKETS_MAX = 8192 };
static struct {
  double due;
  int size;
  unsigned char ip[1500];
} queue[PACKETS_MAX];

static double now_millis(void) {
  struct timespec t;
  clock_gettime(CLOCK_MONOTONIC, &t);
  return t.tv_sec * 1e3 + t.tv_nsec / 1e6;
}

int main(int argc, char **argv) {
  struct ifreq device = {.ifr_flags = IFF_TUN | IFF_NO_PI};
  if (argc != 4) {
    fputs("usage: delay TUN-DEVICE MILLIS JITTER-MILLIS\n", stderr);
    return 2;
  }
  double delay = atof(argv[2]), jitter = atof(argv[3]);
  strncpy(device.ifr_name, argv[1], IFNAMSIZ - 1);
  int tun = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
  if (tun < 0 || ioctl(tun, TUNSETIFF, &device) < 0) {
    perror("delay: can't open the TUN device");
    return 1;
  }
  for (int head = 0, tail = 0;;) {
    while ((tail + 1) % PACKETS_MAX != head &&
           (queue[tail].size = read(tun, queue[tail].ip, sizeof queue[tail].ip)) > 0) {
      queue[tail].due = now_millis() + delay + jitter * drand48();
      tail = (tail + 1) % PACKETS_MAX;
    }
    for (; head != tail && queue[head].due <= now_millis(); head = (head + 1) % PACKETS_MAX)
      if (write(tun, queue[head].ip, queue[head].size) < 0) perror("delay: write");
    // While packets wait, it wakes once a millisecond, not for each packet.
    struct pollfd readable = {tun, POLLIN, 0};
    poll(&readable, head == tail, head == tail ? -1 : 1);
  }
}
