import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.util.regex.Pattern;

/** Helpers that restart parts of the cell's cluster and query its master. */
class Cluster {
  private static final String NAME = System.getenv("MESOS_MATRIX_CLUSTER");

  /** Restarts the agent processes but not their containers, so executors keep running. */
  static void restartAgents() throws Exception {
    String restart = "tail -z -n +2 /proc/1/cmdline | xargs -0 mesos-keeper --use ''";
    for (int agent = 1; agent <= 2; agent++) run("docker", "exec", NAME + "-agent-" + agent, "sh", "-c", restart);
    awaitText("/slaves", "reregistered_time", 2);
  }

  static void restartMaster() throws Exception {
    run("docker", "restart", "-t", "0", NAME + "-master-1");
    run("mesos-matrix", "wait", NAME);
  }

  /** Polls an endpoint of the master until its response contains `text` at least `count` times. */
  static void awaitText(String path, String text, int count) throws Exception {
    URI uri = URI.create("http://" + System.getenv("MESOS_MATRIX_MASTER") + path);
    for (long end = System.currentTimeMillis() + 90_000; System.currentTimeMillis() < end; Thread.sleep(200)) {
      try (InputStream body = uri.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
        if (Pattern.compile(text).matcher(new String(body.readAllBytes())).results().count() >= count) return;
      }
    }
    throw new AssertionError("timed out waiting for " + text + " in " + path);
  }

  private static void run(String... command) throws Exception {
    int code = new ProcessBuilder(command).inheritIO().start().waitFor();
    if (code != 0) throw new AssertionError(String.join(" ", command) + " exited with code " + code);
  }
}
