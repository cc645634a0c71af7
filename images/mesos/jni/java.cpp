#include "java.hpp"

#include <algorithm>

namespace java {

JavaVM* jvm;

namespace {

jobject loader;  // the class loader of the Mesos jar

template <class T>
T checked(T result) {
  check();
  return result;
}

jobject requireNonNull(jobject object) {
  if (!object) throw JavaError("An argument to Mesos is null", "java/lang/NullPointerException");
  return object;
}

template <class... Arguments>
jobject callStatic(jclass type, const char* name, const std::string& signature, Arguments... arguments) {
  jmethodID id = checked(env()->GetStaticMethodID(type, name, signature.c_str()));
  return checked(env()->CallStaticObjectMethod(type, id, arguments...));
}

jobject call(jobject object, const char* name, const std::string& signature) {
  return checked(env()->CallObjectMethod(object, method(object, name, signature)));
}

// Frees JNI local references after each loop iteration, because a list may hold thousands of
// messages.
struct LocalFrame {
  LocalFrame() { checked(env()->PushLocalFrame(16)); }
  ~LocalFrame() { env()->PopLocalFrame(nullptr); }
};

}  // namespace

JNIEnv* env() {
  void* current = nullptr;
  jvm->GetEnv(&current, JNI_VERSION_1_6);
  return static_cast<JNIEnv*>(current);
}

void check() {
  if (env()->ExceptionCheck()) throw PendingException();
}

jclass mesosClass(const std::string& name) {
  std::string dotted = "org.apache.mesos." + name;
  std::replace(dotted.begin(), dotted.end(), '/', '.');
  return static_cast<jclass>(callStatic(env()->FindClass("java/lang/Class"), "forName",
                                        "(Ljava/lang/String;ZLjava/lang/ClassLoader;)Ljava/lang/Class;",
                                        checked(env()->NewStringUTF(dotted.c_str())), JNI_FALSE, loader));
}

std::string mesosSignature(const std::string& name) { return "Lorg/apache/mesos/" + name + ";"; }

jmethodID method(jobject object, const char* name, const std::string& signature) {
  return checked(env()->GetMethodID(env()->GetObjectClass(requireNonNull(object)), name, signature.c_str()));
}

// JNI's string functions use modified UTF-8, so text is converted through byte arrays.
std::string text(jobject string) {
  jmethodID getBytes = method(string, "getBytes", "(Ljava/lang/String;)[B");
  return bytes(checked(env()->CallObjectMethod(string, getBytes, checked(env()->NewStringUTF("UTF-8")))));
}

jobject newText(const std::string& text) {
  jclass type = env()->FindClass("java/lang/String");
  jmethodID constructor = env()->GetMethodID(type, "<init>", "([BLjava/lang/String;)V");
  jobject content = newBytes(text);
  return checked(env()->NewObject(type, constructor, content, checked(env()->NewStringUTF("UTF-8"))));
}

std::string bytes(jobject object) {
  auto array = static_cast<jbyteArray>(requireNonNull(object));
  std::string content(env()->GetArrayLength(array), '\0');
  env()->GetByteArrayRegion(array, 0, content.size(), reinterpret_cast<jbyte*>(content.data()));
  return content;
}

jobject newBytes(const std::string& bytes) {
  jbyteArray array = checked(env()->NewByteArray(bytes.size()));
  env()->SetByteArrayRegion(array, 0, bytes.size(), reinterpret_cast<const jbyte*>(bytes.data()));
  return array;
}

std::string serialized(jobject message) { return bytes(call(message, "toByteArray", "()[B")); }

jobject newMessage(const std::string& className, const std::string& content) {
  return callStatic(mesosClass(className), "parseFrom", "([B)" + mesosSignature(className), newBytes(content));
}

std::vector<std::string> convertEach(jobject collection, std::string (*convert)(jobject)) {
  auto array = static_cast<jobjectArray>(call(collection, "toArray", "()[Ljava/lang/Object;"));
  std::vector<std::string> items(env()->GetArrayLength(array));
  for (size_t i = 0; i < items.size(); i++) {
    LocalFrame frame;
    items[i] = convert(env()->GetObjectArrayElement(array, i));
  }
  return items;
}

jobject newList(const std::vector<std::string>& items, const std::string& className) {
  jclass type = env()->FindClass("java/util/ArrayList");
  jobject list = checked(env()->NewObject(type, env()->GetMethodID(type, "<init>", "()V")));
  jmethodID add = method(list, "add", "(Ljava/lang/Object;)Z");
  for (const std::string& item : items) {
    LocalFrame frame;
    checked(env()->CallBooleanMethod(list, add, className.empty() ? newText(item) : newMessage(className, item)));
  }
  return list;
}

jobject newStatus(Status status) {
  return callStatic(mesosClass("Protos$Status"), "valueOf", "(I)" + mesosSignature("Protos$Status"),
                    static_cast<jint>(status));
}

jfieldID Fields::lookup(const char* name, const std::string& signature) const {
  jfieldID field = env()->GetFieldID(type, name, signature.c_str());
  env()->ExceptionClear();
  return field;
}

jobject Fields::object(const char* name, const std::string& signature) const {
  jfieldID field = lookup(name, signature);
  return field ? env()->GetObjectField(self, field) : nullptr;
}

bool Fields::flag(const char* name, bool fallback) const {
  jfieldID field = lookup(name, "Z");
  return field ? env()->GetBooleanField(self, field) : fallback;
}

void Fields::setNative(const char* name, void* pointer) const {
  env()->SetLongField(self, checked(env()->GetFieldID(type, name, "J")), reinterpret_cast<jlong>(pointer));
}

void* Fields::pointer(const char* name) const {
  return reinterpret_cast<void*>(env()->GetLongField(requireNonNull(self),
                                                     checked(env()->GetFieldID(type, name, "J"))));
}

}  // namespace java

extern "C" JNIEXPORT jint JNI_OnLoad(JavaVM* vm, void*) {
  using namespace java;
  jvm = vm;
  guarded([] {
    jclass type = checked(env()->FindClass("org/apache/mesos/MesosNativeLibrary"));
    loader = env()->NewGlobalRef(call(type, "getClassLoader", "()Ljava/lang/ClassLoader;"));
    // The jar expects the library to set this flag, and refuses to report the version without it.
    env()->SetStaticBooleanField(type, checked(env()->GetStaticFieldID(type, "loaded", "Z")), JNI_TRUE);
  });
  return JNI_VERSION_1_6;
}
