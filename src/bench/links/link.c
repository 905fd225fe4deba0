// A packet-level emulator of access links, for kernels without netem. Usage: link TUN-DEVICE
//
// Each address 10.1.x.y has a link of its own. A packet passes the uplink of its source and the downlink of its
// destination, where they have one: random loss, a drop-tail queue, a rate, delay and jitter (without reordering).
// A SYN to port 4130 of such an address is dropped, as by a home router.
// Commands on stdin, each answered with one line; HOST is 256 * x + y, DIR is 0 for up and 1 for down:
//   set HOST DIR DELAY_MS JITTER_MS LOSS_PERCENT KBIT QUEUE_BYTES
//   get HOST DIR     IP bytes that have passed, and the worst lateness of the emulator itself in ms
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

// Times are in seconds.
typedef struct packet {
  struct packet *next;
  double due;
  int size;
  unsigned char ip[];
} packet;

// One direction of a link.
typedef struct {
  double delay, jitter;
  double loss;    // a probability
  double rate;    // bytes a second
  double queue;   // the limit of queued bytes
  double free_at; // when all queued packets will have been sent
  double late;    // the worst lateness of the emulator
  long bytes;     // delivered so far
  int dir;
  packet *head, *tail;
} lane;

enum { UP, DOWN, LANES_MAX = 4096 };
static lane lanes[LANES_MAX], *by_host[65536][2];
static int count, tun;

static double now(void) {
  struct timespec t;
  clock_gettime(CLOCK_MONOTONIC, &t);
  return t.tv_sec + t.tv_nsec / 1e9;
}

static lane *lane_of(packet *p, int dir) {
  unsigned char *a = p->ip + (dir == UP ? 12 : 16);
  return a[0] == 10 && a[1] == 1 ? by_host[a[2] << 8 | a[3]][dir] : NULL;
}

static int is_dial(packet *p) {
  unsigned char *tcp = p->ip + 4 * (p->ip[0] & 15);
  return p->size >= 40 && p->ip[9] == 6 && (tcp[13] & 0x12) == 2 && (tcp[2] << 8 | tcp[3]) == 4130;
}

// Puts a packet on a lane, or without one gives it back to the kernel.
static void pass(lane *l, packet *p, double t) {
  if (!l) {
    if (write(tun, p->ip, p->size) < 0) perror("write");
    free(p);
  } else if (drand48() < l->loss || (l->free_at - t) * l->rate > l->queue || (l->dir == DOWN && is_dial(p))) {
    free(p);
  } else {
    l->free_at = (l->free_at > t ? l->free_at : t) + p->size / l->rate;
    p->due = l->free_at + l->delay + l->jitter * (2 * drand48() - 1);
    p->next = NULL;
    if (l->head && p->due < l->tail->due) p->due = l->tail->due;
    if (l->head) l->tail->next = p; else l->head = p;
    l->tail = p;
  }
}

static void command(void) {
  char line[200];
  unsigned host, dir;
  double delay, jitter, loss, kbit, queue;
  if (!fgets(line, sizeof line, stdin)) exit(0);
  int n = sscanf(line, "%*s %u %u %lf %lf %lf %lf %lf", &host, &dir, &delay, &jitter, &loss, &kbit, &queue);
  if (n < 2 || host > 65535 || dir > DOWN || count == LANES_MAX || (n < 7 && !by_host[host][dir])) exit(2);
  lane *l = by_host[host][dir] ? by_host[host][dir] : (by_host[host][dir] = &lanes[count++]);
  if (n == 7) {
    l->dir = dir;
    l->delay = delay / 1e3;
    l->jitter = jitter / 1e3;
    l->loss = loss / 100;
    l->rate = kbit * 125;
    l->queue = queue;
  }
  printf("%ld %.0f\n", l->bytes, l->late * 1e3);
  fflush(stdout);
}

int main(int argc, char **argv) {
  struct ifreq device = {.ifr_flags = IFF_TUN | IFF_NO_PI};
  if (argc != 2) {
    fputs("usage: link TUN-DEVICE\n", stderr);
    return 2;
  }
  strncpy(device.ifr_name, argv[1], IFNAMSIZ - 1);
  tun = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
  if (tun < 0 || ioctl(tun, TUNSETIFF, &device) < 0) {
    perror("link: can't open the TUN device");
    return 1;
  }
  setvbuf(stdin, NULL, _IONBF, 0);
  srand48(time(NULL));
  for (;;) {
    double t = now(), wait = 1;
    for (lane *l = lanes; l < lanes + count; l++)
      while (l->head && l->head->due <= t) {
        packet *p = l->head;
        l->head = p->next;
        l->bytes += p->size;
        if (t - p->due > l->late) l->late = t - p->due;
        pass(l->dir == UP ? lane_of(p, DOWN) : NULL, p, p->due);
      }
    unsigned char bytes[2048];
    for (int n; (n = read(tun, bytes, sizeof bytes)) > 0;) {
      if (n < 20 || bytes[0] >> 4 != 4) continue;
      packet *p = malloc(sizeof *p + n);
      memcpy(p->ip, bytes, p->size = n);
      pass(lane_of(p, UP) ? lane_of(p, UP) : lane_of(p, DOWN), p, now());
    }
    for (lane *l = lanes; l < lanes + count; l++)
      if (l->head && l->head->due - t < wait) wait = l->head->due - t;
    // While busy it wakes once a millisecond, not for each packet.
    struct pollfd fds[] = {{0, POLLIN, 0}, {tun, POLLIN, 0}};
    poll(fds, wait < 1e-3 ? 1 : 2, wait < 1e-3 ? 1 : (int)(wait * 1e3));
    if (fds[0].revents) command();
  }
}
