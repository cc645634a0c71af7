import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Records a driver's callbacks, so that a test can wait for them one at a time. */
class Callbacks {
  record Callback(String name, Object[] arguments) {
    /** Returns one of the callback's arguments. Argument 0 is the driver. */
    @SuppressWarnings("unchecked")
    <T> T get(int index) {
      return (T) arguments[index];
    }
  }

  private final List<Callback> seen = new ArrayList<>();

  <T> T as(Class<T> type) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
      synchronized (this) {
        seen.add(new Callback(method.getName(), arguments));
        notifyAll();
      }
      return null;
    }));
  }

  Callback take(String name) throws InterruptedException {
    return take(name, any -> true);
  }

  synchronized Callback take(String name, Predicate<Callback> wanted) throws InterruptedException {
    for (long end = System.currentTimeMillis() + 90_000; System.currentTimeMillis() < end; wait(200)) {
      for (Callback callback : seen) {
        if (callback.name().equals(name) && wanted.test(callback)) {
          seen.remove(callback);
          return callback;
        }
      }
    }
    throw new AssertionError("timed out waiting for " + name + "; unhandled callbacks: " + seen.stream().map(Callback::name).toList());
  }

  static void expect(boolean holds, String what) {
    if (!holds) throw new AssertionError("failed: " + what);
    System.out.println("ok: " + what);
  }
}
