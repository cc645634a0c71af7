import static java.util.concurrent.TimeUnit.SECONDS;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.mesos.state.*;

/** Tests the State API by storing variables in ZooKeeper. Usage: StateCheck SERVER */
public class StateCheck {
  public static void main(String[] arguments) throws Exception {
    State state = new ZooKeeperState(arguments[0], 10, SECONDS, "/check/state/");
    Variable empty = state.fetch("colour").get();
    Variable red = state.store(empty.mutate("red".getBytes())).get(30, SECONDS);
    Callbacks.expect(empty.value().length == 0 && state.store(empty.mutate("blue".getBytes())).get() == null,
        "an old variable is not stored");

    State second = new ZooKeeperState(arguments[0], 10, SECONDS, "/check/state");
    Callbacks.expect(new String(second.fetch("colour").get().value()).equals("red"), "a second session reads it");
    Callbacks.expect(second.names().get().next().equals("colour"), "names");
    Variable green = state.store(red.mutate("green".getBytes())).get();
    Callbacks.expect(
        !state.expunge(red).get() && state.expunge(green).get() && !state.names().get().hasNext(), "expunge");

    State owner = new ZooKeeperState(arguments[0], 10, SECONDS, "/check/state", "digest", "ann:secret".getBytes());
    Variable guarded = owner.store(owner.fetch("guarded").get()).get();
    try {
      state.store(guarded).get();
      throw new AssertionError("a variable was stored without credentials");
    } catch (ExecutionException refused) {
      Callbacks.expect(true, refused.getMessage());
    }
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      new ZooKeeperState("127.0.0.1:" + silent.getLocalPort(), 10, SECONDS, "/nowhere").fetch("colour").get(1, SECONDS);
      throw new AssertionError("fetch succeeded without a server");
    } catch (TimeoutException late) {
      Callbacks.expect(true, late.getMessage());
    }
    System.gc();
    System.runFinalization();
  }
}
