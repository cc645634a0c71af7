// The native methods of org.apache.mesos.state: ZooKeeperState, its variables and its futures.

#include <climits>
#include <future>

#include "java.hpp"
#include "worker.hpp"
#include "zookeeper_store.hpp"

namespace {

struct State {
  explicit State(const ZooKeeperStore::Settings& settings) : store(settings) {}
  ~State() { store.cancel(); }

  ZooKeeperStore store;
  Worker worker;
};

// The worker is not attached to the JVM, so the thread that calls get() creates the Java result.
using LazyResult = std::function<jobject()>;
using Future = std::shared_future<LazyResult>;

java::Fields stateFields(jobject self) { return java::Fields(self, "state/AbstractState"); }
java::Fields variableFields(jobject self) { return java::Fields(self, "state/Variable"); }
Entry entryOf(jobject variable) { return variableFields(variable).getNative<Entry>("__variable"); }

jobject newVariable(const Entry& entry) {
  jclass type = java::mesosClass("state/Variable");
  jobject variable = java::env()->NewObject(type, java::env()->GetMethodID(type, "<init>", "()V"));
  java::check();
  variableFields(variable).setNative("__variable", new Entry(entry));
  return variable;
}

jobject newBoolean(bool value) {
  jclass type = java::env()->FindClass("java/lang/Boolean");
  return java::env()->GetStaticObjectField(
      type, java::env()->GetStaticFieldID(type, value ? "TRUE" : "FALSE", "Ljava/lang/Boolean;"));
}

jobject newIterator(const std::vector<std::string>& names) {
  jobject list = java::newList(names);
  return java::env()->CallObjectMethod(list, java::method(list, "iterator", "()Ljava/util/Iterator;"));
}

// Converts a duration to milliseconds, capped at about 24 days so that it fits in an int.
int milliseconds(jlong count, jobject unit) {
  jlong result = java::env()->CallLongMethod(unit, java::method(unit, "toMillis", "(J)J"), count);
  java::check();
  return std::clamp<jlong>(result, 0, INT_MAX);
}

void openState(jobject self, jobject servers, jlong timeout, jobject unit, jobject folder, jobject scheme,
               jobject credentials) {
  java::guarded([&] {
    ZooKeeperStore::Settings settings{java::text(servers), milliseconds(timeout, unit), java::text(folder),
                                      scheme ? java::text(scheme) : "", scheme ? java::bytes(credentials) : ""};
    stateFields(self).setNative("__state", new State(settings));
  });
}

jlong submit(jobject self, const std::function<LazyResult(ZooKeeperStore&)>& request) {
  State& state = stateFields(self).getNative<State>("__state");
  auto task = std::make_shared<std::packaged_task<LazyResult()>>([&state, request] { return request(state.store); });
  auto* future = new Future(task->get_future());
  state.worker.post([task] { (*task)(); });
  return reinterpret_cast<jlong>(future);
}

bool isReady(const Future& future, int milliseconds) {
  return future.wait_for(std::chrono::milliseconds(milliseconds)) == std::future_status::ready;
}

jobject resultOf(const Future& future) {
  try {
    return future.get()();
  } catch (const std::exception& failure) {
    throw JavaError(failure.what(), "java/util/concurrent/ExecutionException");
  }
}

jobject resultOf(const Future& future, int milliseconds) {
  if (!isReady(future, milliseconds))
    throw JavaError("ZooKeeper did not answer in time", "java/util/concurrent/TimeoutException");
  return resultOf(future);
}

java::Fields futureFields(jobject self, const std::string& kind) {
  return java::Fields(self, "state/AbstractState$" + kind);
}
Future& futureOf(jobject self, const std::string& kind) { return futureFields(self, kind).getNative<Future>("future"); }

}  // namespace

NATIVE(void, state_ZooKeeperState_initialize__Ljava_lang_String_2JLjava_util_concurrent_TimeUnit_2Ljava_lang_String_2)
(JNIEnv*, jobject self, jobject servers, jlong timeout, jobject unit, jobject folder) {
  openState(self, servers, timeout, unit, folder, nullptr, nullptr);
}

NATIVE(
    void,
    state_ZooKeeperState_initialize__Ljava_lang_String_2JLjava_util_concurrent_TimeUnit_2Ljava_lang_String_2Ljava_lang_String_2_3B)
(JNIEnv*, jobject self, jobject servers, jlong timeout, jobject unit, jobject folder, jobject scheme,
 jobject credentials) {
  openState(self, servers, timeout, unit, folder, scheme, credentials);
}

NATIVE(void, state_AbstractState_finalize)(JNIEnv*, jobject self) {
  java::guarded([&] { stateFields(self).deleteNative<State>("__state"); });
}

NATIVE(jlong, state_AbstractState__1_1fetch)(JNIEnv*, jobject self, jobject name) {
  return java::guarded([&] {
    return submit(self, [name = java::text(name)](auto& store) { return std::bind(newVariable, store.fetch(name)); });
  });
}

NATIVE(jlong, state_AbstractState__1_1store)(JNIEnv*, jobject self, jobject variable) {
  return java::guarded([&] {
    return submit(self, [entry = entryOf(variable)](auto& store) {
      return [stored = store.store(entry)] { return stored ? newVariable(*stored) : nullptr; };
    });
  });
}

NATIVE(jlong, state_AbstractState__1_1expunge)(JNIEnv*, jobject self, jobject variable) {
  return java::guarded([&] {
    return submit(self,
                  [entry = entryOf(variable)](auto& store) { return std::bind(newBoolean, store.expunge(entry)); });
  });
}

NATIVE(jlong, state_AbstractState__1_1names)(JNIEnv*, jobject self) {
  return java::guarded([&] { return submit(self, [](auto& store) { return std::bind(newIterator, store.names()); }); });
}

// The jar has a future class for each request type, all with the same methods. These futures
// cannot be cancelled.
#define FUTURE(kind)                                                                                       \
  NATIVE(jboolean, state_AbstractState_00024##kind##_cancel)(JNIEnv*, jobject, jboolean) { return false; } \
  NATIVE(jboolean, state_AbstractState_00024##kind##_isCancelled)(JNIEnv*, jobject) { return false; }      \
  NATIVE(jboolean, state_AbstractState_00024##kind##_isDone)(JNIEnv*, jobject self) {                      \
    return java::guarded([&] { return isReady(futureOf(self, #kind), 0); });                               \
  }                                                                                                        \
  NATIVE(jobject, state_AbstractState_00024##kind##_get__)(JNIEnv*, jobject self) {                        \
    return java::guarded([&] { return resultOf(futureOf(self, #kind)); });                                 \
  }                                                                                                        \
  NATIVE(jobject, state_AbstractState_00024##kind##_get__JLjava_util_concurrent_TimeUnit_2)                \
  (JNIEnv*, jobject self, jlong timeout, jobject unit) {                                                   \
    return java::guarded([&] { return resultOf(futureOf(self, #kind), milliseconds(timeout, unit)); });    \
  }                                                                                                        \
  NATIVE(void, state_AbstractState_00024##kind##_finalize)(JNIEnv*, jobject self) {                        \
    java::guarded([&] { futureFields(self, #kind).deleteNative<Future>("future"); });                      \
  }

FUTURE(FetchFuture)
FUTURE(StoreFuture)
FUTURE(ExpungeFuture)
FUTURE(NamesFuture)

NATIVE(jobject, state_Variable_value)(JNIEnv*, jobject self) {
  return java::guarded([&] { return java::newBytes(entryOf(self).value); });
}

NATIVE(jobject, state_Variable_mutate)(JNIEnv*, jobject self, jobject value) {
  return java::guarded([&] {
    Entry entry = entryOf(self);
    entry.value = java::bytes(value);
    return newVariable(entry);
  });
}

NATIVE(void, state_Variable_finalize)(JNIEnv*, jobject self) {
  java::guarded([&] { variableFields(self).deleteNative<Entry>("__variable"); });
}
