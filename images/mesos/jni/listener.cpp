#include "listener.hpp"

namespace java {
namespace {

// Attaches a thread to the JVM for a single callback, because the JVM waits for attached threads on exit. The thread
// is not attached as a daemon, because threads that the framework starts in a callback would inherit that status.
class AttachedThread {
 public:
  AttachedThread() : wasDetached(!env()) {
    if (wasDetached) attach(&JavaVM::AttachCurrentThread);
    hasFrame = env() && env()->PushLocalFrame(64) == JNI_OK;
  }

  ~AttachedThread() {
    if (!env()) return;
    if (hasFrame) env()->PopLocalFrame(nullptr);
    if (wasDetached) jvm->DetachCurrentThread();
  }

 private:
  // The first parameter is void** in the JDK's jni.h, but JNIEnv** in Android's. The image build uses Android's.
  template <class Environment>
  static void attach(jint (JavaVM::*method)(Environment*, void*)) {
    Environment unused = nullptr;
    (jvm->*method)(&unused, nullptr);
  }

  bool wasDetached, hasFrame = false;
};

}  // namespace

Argument Argument::message(const std::string& className, const std::string& content) {
  return {mesosSignature(className), [=] { return jvalue{.l = newMessage(className, content)}; }};
}

Argument Argument::messages(const std::string& className, const std::vector<std::string>& contents) {
  return {"Ljava/util/List;", [=] { return jvalue{.l = newList(contents, className)}; }};
}

Argument Argument::text(const std::string& text) {
  return {"Ljava/lang/String;", [=] { return jvalue{.l = newText(text)}; }};
}

Argument Argument::bytes(const std::string& bytes) {
  return {"[B", [=] { return jvalue{.l = newBytes(bytes)}; }};
}

Argument Argument::number(int number) {
  return {"I", [=] { return jvalue{.i = number}; }};
}

Listener::Listener(jobject target, jobject driver, const std::string& driverInterface)
    : target(env()->NewWeakGlobalRef(target)),
      driver(env()->NewWeakGlobalRef(driver)),
      driverSignature(mesosSignature(driverInterface)) {}

Listener::~Listener() {
  AttachedThread attached;
  if (!env()) return;
  env()->DeleteWeakGlobalRef(target);
  env()->DeleteWeakGlobalRef(driver);
}

bool Listener::notify(const char* callback, const std::vector<Argument>& arguments) const {
  AttachedThread attached;
  if (!env()) return true;  // The JVM is exiting.
  if (env()->ExceptionCheck()) return false;
  std::vector<jvalue> values = {{.l = env()->NewLocalRef(driver)}};
  jobject receiver = env()->NewLocalRef(target);
  if (!values[0].l || !receiver) return true;  // The driver has been garbage-collected.
  guarded([&] {
    std::string signature = driverSignature;
    for (const Argument& argument : arguments) {
      signature += argument.signature;
      values.push_back(argument.make());
    }
    env()->CallVoidMethodA(receiver, method(receiver, callback, "(" + signature + ")V"), values.data());
  });
  if (!env()->ExceptionCheck()) return true;
  env()->ExceptionDescribe();
  return false;
}

}  // namespace java
