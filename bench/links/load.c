// Load for `echo.ts`: an echo server, and clients that measure what stands between. Every message is a valid command of Redis, and so is its echo.
//   load serve PORT
//   load stream|ask|connect PORT CONNECTIONS SECONDS BYTES
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static char *message;
static size_t length;
static int port, seconds;
static volatile int isOver;
static const char *mode;

typedef struct { int socket; double bytes; long count; float *waitedUs; } Connection;
static const long samplesMax = 2000000;

static double now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec + time.tv_nsec / 1e9;
}

// In containers, LOAD_HOST names the address.
static in_addr_t host(void) {
  const char *given = getenv("LOAD_HOST");
  return given == NULL ? htonl(INADDR_LOOPBACK) : inet_addr(given);
}

static int dial(void) {
  struct sockaddr_in address = { .sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = host() };
  int yes = 1, connection = socket(AF_INET, SOCK_STREAM, 0);
  if (connect(connection, (struct sockaddr *)&address, sizeof address) != 0) { perror("connect"); exit(1); }
  setsockopt(connection, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
  return connection;
}

static int sendAll(int socket, const char *bytes, size_t left) {
  while (left > 0) {
    ssize_t sent = write(socket, bytes, left);
    if (sent <= 0) return 0;
    bytes += sent;
    left -= sent;
  }
  return 1;
}

static void *echo(void *given) {
  int socket = (int)(long)given;
  char *buffer = malloc(1 << 18);
  ssize_t got;
  while ((got = read(socket, buffer, 1 << 18)) > 0 && sendAll(socket, buffer, got)) {}
  free(buffer);
  close(socket);
  return NULL;
}

static void serve(void) {
  struct sockaddr_in address = { .sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = host() };
  int yes = 1, listener = socket(AF_INET, SOCK_STREAM, 0);
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  if (bind(listener, (struct sockaddr *)&address, sizeof address) != 0 || listen(listener, 1024) != 0) { perror("listen"); exit(1); }
  puts("ready");
  fflush(stdout);
  for (;;) {
    long caller = accept(listener, NULL, NULL);
    if (caller < 0) continue;
    setsockopt(caller, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
    pthread_t thread;
    if (pthread_create(&thread, NULL, echo, (void *)caller) == 0) pthread_detach(thread);
    else close(caller);
  }
}

static void *writeStream(void *given) {
  Connection *connection = given;
  while (!isOver && sendAll(connection->socket, message, length)) {}
  shutdown(connection->socket, SHUT_WR);
  return NULL;
}

static void *readStream(void *given) {
  Connection *connection = given;
  char *buffer = malloc(1 << 18);
  ssize_t got;
  while ((got = read(connection->socket, buffer, 1 << 18)) > 0) if (!isOver) connection->bytes += got;
  free(buffer);
  return NULL;
}

static void ask(Connection *connection, int socket) {
  char *buffer = malloc(length);
  double from = now();
  if (!sendAll(socket, message, length)) exit(1);
  for (size_t got = 0; got < length;) {
    ssize_t more = read(socket, buffer, length - got);
    if (more <= 0) { fprintf(stderr, "the connection ended\n"); exit(1); }
    got += more;
  }
  free(buffer);
  if (connection->count < samplesMax) connection->waitedUs[connection->count] = (now() - from) * 1e6;
  connection->count++;
}

static void *askAgain(void *given) {
  Connection *connection = given;
  int isNew = strcmp(mode, "connect") == 0;
  int socket = isNew ? -1 : dial();
  while (!isOver) {
    if (isNew) socket = dial();
    ask(connection, socket);
    if (isNew) close(socket);
  }
  return NULL;
}

static int compare(const void *a, const void *b) {
  float difference = *(const float *)a - *(const float *)b;
  return difference < 0 ? -1 : difference > 0;
}

int main(int count, char **given) {
  // Whoever writes to a closed connection is told so, and goes on.
  signal(SIGPIPE, SIG_IGN);
  mode = given[1];
  port = atoi(given[2]);
  if (strcmp(mode, "serve") == 0) serve();
  int connections = atoi(given[3]);
  seconds = atoi(given[4]);
  size_t payload = atol(given[5]);
  message = malloc(payload + 64);
  size_t head = sprintf(message, "*2\r\n$4\r\nECHO\r\n$%zu\r\n", payload);
  memset(message + head, 'x', payload);
  memcpy(message + head + payload, "\r\n", 2);
  length = head + payload + 2;

  int isStream = strcmp(mode, "stream") == 0;
  Connection *all = calloc(connections, sizeof *all);
  pthread_t *threads = calloc(2 * connections, sizeof *threads);
  for (int index = 0; index < connections; index++) {
    if (isStream) {
      all[index].socket = dial();
      pthread_create(&threads[2 * index], NULL, readStream, &all[index]);
      pthread_create(&threads[2 * index + 1], NULL, writeStream, &all[index]);
    } else {
      all[index].waitedUs = malloc(samplesMax * sizeof(float));
      pthread_create(&threads[index], NULL, askAgain, &all[index]);
    }
  }
  double from = now();
  sleep(seconds);
  isOver = 1;
  double took = now() - from, bytes = 0;
  for (int index = 0; index < (isStream ? 2 : 1) * connections; index++) pthread_join(threads[index], NULL);
  long asked = 0;
  for (int index = 0; index < connections; index++) {
    bytes += all[index].bytes;
    asked += all[index].count;
  }
  if (isStream) printf("{\"megabytesPerSecond\":%.1f}\n", bytes / took / 1e6);
  else {
    qsort(all[0].waitedUs, all[0].count, sizeof(float), compare);
    printf("{\"perSecond\":%.0f,\"p50Us\":%.1f,\"p99Us\":%.1f}\n", asked / took, all[0].waitedUs[all[0].count / 2], all[0].waitedUs[all[0].count * 99 / 100]);
  }
  return 0;
}
