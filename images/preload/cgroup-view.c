// Lets Mesos' Docker containerizer run on a host that has only cgroup v2.
//
// The agent exits at startup unless it finds a cgroup v1 hierarchy `cpu`
// (src/docker/docker.cpp), although it needs none to run tasks: Docker sets
// their limits. Loaded through LD_PRELOAD, this library shows the agent such a
// hierarchy with no process in it, so Mesos never reads or writes a cgroup.
//
// It includes no header and is linked against no real C library, so it has no
// symbol versions and loads in images of any age.

// Must match plan/containers/preload.ts.
#define FOLDER "/etc/mesos-matrix/cgroup-view"

#define NULL ((void *)0)
#define RTLD_DEFAULT NULL
#define RTLD_NEXT ((void *)-1L)

typedef __SIZE_TYPE__ size_t;
typedef struct FILE FILE;
struct mntent {
  const char *source, *folder, *type, *options;
  int frequency, pass;
};

extern char *program_invocation_short_name;
void *dlsym(void *handle, const char *name);
int fnmatch(const char *pattern, const char *text, int flags);
char *getenv(const char *name);
int setenv(const char *name, const char *value, int overwrite);
char *strchr(const char *text, int character);
int strcmp(const char *a, const char *b);
char *strstr(const char *text, const char *part);
int unsetenv(const char *name);

// Whether this process is the Mesos agent. Other processes in the container,
// such as wrapper scripts and `docker exec`, load the library too. They see the
// real host and keep LD_PRELOAD unchanged.
static int in_agent;

__attribute__((constructor)) static void start(void) {
  const char *name = program_invocation_short_name;
  // If a wrapper has renamed the agent, recognise it by its process::spawn
  // symbol.
  in_agent = strstr(name, "mesos-agent") || strstr(name, "mesos-slave") ||
             dlsym(RTLD_DEFAULT, "_ZN7process5spawnEPNS_11ProcessBaseEb");
  const char *preload = getenv("LD_PRELOAD");
  if (!in_agent || !preload || strstr(preload, FOLDER) != preload) return;
  // Remove this library from LD_PRELOAD, because tasks may inherit the agent's
  // environment. It is the first entry; any other entries belong to the user.
  const char *others = strchr(preload, ':');
  if (others) setenv("LD_PRELOAD", others + 1, 1);
  else unsetenv("LD_PRELOAD");
}

// Add a fake `cpu` hierarchy to the mount table, right after the cgroup2 entry.

static struct mntent hierarchy = {"cgroup", FOLDER, "cgroup", "ro,cpu", 0, 0};
static __thread int hierarchy_is_next;

static struct mntent *track_entry(struct mntent *entry) {
  hierarchy_is_next = in_agent && entry && strcmp(entry->type, "cgroup2") == 0;
  return entry;
}

struct mntent *getmntent(FILE *table) {
  struct mntent *(*real)(FILE *) = dlsym(RTLD_NEXT, "getmntent");
  return track_entry(hierarchy_is_next ? &hierarchy : real(table));
}

struct mntent *getmntent_r(FILE *table, struct mntent *entry, char *buffer, int size) {
  struct mntent *(*real)(FILE *, struct mntent *, char *, int) = dlsym(RTLD_NEXT, "getmntent_r");
  if (!hierarchy_is_next) return track_entry(real(table, entry, buffer, size));
  *entry = hierarchy;
  return track_entry(entry);
}

// --- Files in /proc ----------------------------------------------------------

static const char *redirected(const char *path) {
  if (!in_agent || !path) return path;
  // Since Linux 6.12, the real /proc/cgroups may list no controllers at all.
  if (strcmp(path, "/proc/cgroups") == 0) return FOLDER "/cgroups";
  // Mesos 1.3.0 and earlier cannot parse the `0::/` line in /proc/PID/cgroup.
  if (fnmatch("/proc/[0-9]*/cgroup", path, 0) == 0) return "/dev/null";
  return path;
}

FILE *fopen(const char *path, const char *mode) {
  FILE *(*real)(const char *, const char *) = dlsym(RTLD_NEXT, "fopen");
  return real(redirected(path), mode);
}

FILE *fopen64(const char *path, const char *mode) {
  FILE *(*real)(const char *, const char *) = dlsym(RTLD_NEXT, "fopen64");
  return real(redirected(path), mode);
}
