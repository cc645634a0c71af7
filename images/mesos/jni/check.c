// Loads the library as a JVM would, and prints the error if that fails.
// Usage: check /path/to/libmesos.so

#include <dlfcn.h>
#include <stdio.h>
#include <unistd.h>

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  void* binding = dlopen(argv[1], RTLD_LAZY);
  const char* (*loadError)(void) = binding ? dlsym(binding, "mesos_matrix_load_error") : NULL;
  const char* error = loadError ? loadError() : dlerror();
  if (error) fprintf(stderr, "%s\n", error);
  // Use _exit() to skip Mesos' static destructors.
  _exit(error ? 1 : 0);
}
