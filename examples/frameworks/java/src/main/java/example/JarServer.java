package example;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.mesos.Protos.CommandInfo;

/** Serves the executor's jars, so that agents can download them into the executor's sandbox. */
public class JarServer implements AutoCloseable {
  private final HttpServer server;
  private final CommandInfo.Builder command = CommandInfo.newBuilder();

  /** @param address an address of this machine that the agents can reach */
  public JarServer(String address, List<Path> jars) throws IOException {
    server = HttpServer.create(new InetSocketAddress(address, 0), 0);
    for (Path jar : jars) {
      String path = "/" + jar.getFileName();
      server.createContext(path, exchange -> {
        try (exchange) {
          exchange.sendResponseHeaders(200, Files.size(jar));
          Files.copy(jar, exchange.getResponseBody());
        }
      });
      command.addUrisBuilder().setValue("http://" + address + ":" + server.getAddress().getPort() + path);
    }
    server.start();
  }

  /** Returns a command that fetches the jars and runs the given main class. */
  public CommandInfo commandFor(Class<?> main) {
    String java = "exec java -Xmx64m --enable-native-access=ALL-UNNAMED -cp '*' ";
    return command.clone().setValue(java + main.getName()).build();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
