// Reports the Mesos version, and stubs out the jar's classes that this library does not
// implement.

#include <cstdio>

#include "java.hpp"
#include "library.hpp"

NATIVE(jobject, MesosNativeLibrary__1version)(JNIEnv* env, jclass) {
  return java::guarded([&] {
    long major = 0, minor = 0, patch = 0;
    sscanf(library::version().c_str(), "%ld.%ld.%ld", &major, &minor, &patch);
    jclass type = java::mesosClass("MesosNativeLibrary$Version");
    return env->NewObject(type, env->GetMethodID(type, "<init>", "(JJJ)V"), major, minor, patch);
  });
}

// Makes an unsupported class's constructor throw. The JVM still finalises the object, so
// finalize() must exist too.
#define MISSING(name, reason)                                                                \
  NATIVE(void, name##_initialize)(JNIEnv*, jobject) {                                        \
    java::guarded([] { throw Unsupported("The libmesos of mesos-matrix has no " reason); }); \
  }                                                                                          \
  NATIVE(void, name##_finalize)(JNIEnv*, jobject) {}

MISSING(v1_scheduler_V1Mesos, "V1Mesos. Use V0Mesos, which has the same interface.")
MISSING(state_LevelDBState, "LevelDBState. Use ZooKeeperState or InMemoryState.")
MISSING(state_LogState, "LogState. Use ZooKeeperState or InMemoryState.")
MISSING(Log, "replicated log (org.apache.mesos.Log).")
