// Converts values to and from Java. This code never refers to protobuf classes by name, so it also works with jars
// that relocate them, such as the "shaded-protobuf" variant.
#pragma once

#include <jni.h>

#include <string>
#include <vector>

#include "java_error.hpp"
#include "status.hpp"

#define NATIVE(result, name) extern "C" JNIEXPORT result JNICALL Java_org_apache_mesos_##name

namespace java {

// Thrown to unwind the stack to guarded() when a Java exception is pending.
struct PendingException {};

extern JavaVM* jvm;
JNIEnv* env();
void check();

// Finds a class by its name relative to org/apache/mesos/. Unlike FindClass, it uses the jar's class loader even on
// Mesos' native threads.
jclass mesosClass(const std::string& name);
std::string mesosSignature(const std::string& name);
jmethodID method(jobject object, const char* name, const std::string& signature);

std::string text(jobject string);
std::string bytes(jobject array);
std::string serialized(jobject message);
std::vector<std::string> convertEach(jobject collection, std::string (*convert)(jobject));

jobject newText(const std::string& text);
jobject newBytes(const std::string& bytes);
jobject newMessage(const std::string& className, const std::string& content);
jobject newList(const std::vector<std::string>& items, const std::string& className = "");
jobject newStatus(Status status);

// Accesses the private fields of a Java object from the jar. If an older jar lacks a field, reading it returns null
// or the `fallback` argument.
class Fields {
 public:
  Fields(jobject object, const std::string& className) : self(object), type(mesosClass(className)) {}

  jobject object(const char* name, const std::string& signature) const;
  bool flag(const char* name, bool fallback) const;

  // Stores a native pointer in the `long` field that the jar reserves for it.
  void setNative(const char* name, void* pointer) const;

  template <class T>
  T& getNative(const char* name) const {
    if (void* address = pointer(name)) return *static_cast<T*>(address);
    throw JavaError("This Mesos object is not initialized, or has been finalized");
  }

  template <class T>
  void deleteNative(const char* name) const {
    T* old = static_cast<T*>(pointer(name));
    setNative(name, nullptr);
    delete old;
  }

 private:
  jfieldID lookup(const char* name, const std::string& signature) const;
  void* pointer(const char* name) const;

  jobject self;
  jclass type;
};

// Wraps every native method, because a C++ exception that reached the JVM would crash the process.
template <class Body>
auto guarded(Body body) -> decltype(body()) {
  try {
    return body();
  } catch (const PendingException&) {
  } catch (const JavaError& error) {
    env()->ThrowNew(env()->FindClass(error.javaClass), error.what());
  } catch (const std::exception& other) {
    env()->ThrowNew(env()->FindClass("java/lang/RuntimeException"), other.what());
  }
  return decltype(body())();
}

}  // namespace java
