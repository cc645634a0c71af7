package example;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.*;
import org.apache.mesos.MesosSchedulerDriver;
import org.apache.mesos.SchedulerDriver;
import org.apache.mesos.Protos.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;

/** These tests are skipped if there is no cluster, so that "mvn package" works anywhere. */
@EnabledIfEnvironmentVariable(named = "MESOS_MATRIX_ZK", matches = ".+")
@Timeout(120)
class PrimesTest {
  private final BlockingQueue<String> connections = new LinkedBlockingQueue<>();
  private JarServer jars;
  private PrimesScheduler scheduler;
  private SchedulerDriver driver;

  @BeforeEach
  void register() throws Exception {
    jars = new JarServer(
        System.getenv("LIBPROCESS_IP"), List.of(Path.of("target/primes.jar"), jarOf(TaskInfo.class), jarOf(ByteString.class)));
    scheduler = new PrimesScheduler(jars.commandFor(PrimesExecutor.class)) {
      @Override
      public void registered(SchedulerDriver driver, FrameworkID id, MasterInfo master) {
        super.registered(driver, id, master);
        connections.add("registered");
      }

      @Override
      public void reregistered(SchedulerDriver driver, MasterInfo master) {
        super.reregistered(driver, master);
        connections.add("reregistered");
      }

      @Override
      public void disconnected(SchedulerDriver driver) {
        connections.add("disconnected");
      }
    };
    driver = newDriver(System.getenv("MESOS_MATRIX_ZK"), System.getenv("MESOS_MATRIX_PRINCIPAL"));
    driver.start();
    assertEquals("registered", connections.poll(60, SECONDS));
  }

  /** Authenticates if the cluster requires it. TLS needs no code, because libmesos reads LIBPROCESS_SSL_*. */
  private SchedulerDriver newDriver(String masters, String principal) {
    if (principal == null || principal.isEmpty())
      return new MesosSchedulerDriver(scheduler, PrimesScheduler.FRAMEWORK, masters);
    FrameworkInfo framework = PrimesScheduler.FRAMEWORK.toBuilder().setPrincipal(principal).build();
    Credential credential =
        Credential.newBuilder().setPrincipal(principal).setSecret(System.getenv("MESOS_MATRIX_SECRET")).build();
    return new MesosSchedulerDriver(scheduler, framework, masters, credential);
  }

  @AfterEach
  void unregister() {
    if (driver != null) driver.stop();
    jars.close();
  }

  @Test
  void countsThePrimesBelowOneMillion() throws Exception {
    Future<Long> low = scheduler.countPrimes(0, 500_000), high = scheduler.countPrimes(500_000, 1_000_000);
    assertEquals(78_498, low.get() + high.get());
  }

  @Test
  @EnabledIfEnvironmentVariable(named = "MESOS_MATRIX_MASTERS", matches = ".+,.+")
  void survivesAKilledLeader() throws Exception {
    assertEquals(25, scheduler.countPrimes(0, 100).get());
    Future<Long> underWay = scheduler.countPrimes(0, 3_000_000);
    run("mesos-matrix", "kill", System.getenv("MESOS_MATRIX_CLUSTER"), "leader");

    assertEquals("disconnected", connections.take());
    assertEquals("registered", connections.take());
    assertEquals(216_816, underWay.get());
    assertEquals(168, scheduler.countPrimes(0, 1000).get());
  }

  @Test
  @EnabledIfEnvironmentVariable(named = "MESOS_MATRIX_MASTERS", matches = ".+,.+")
  void reregistersAfterALongPause() throws Exception {
    // Pause this JVM for longer than the driver's 10 s ZooKeeper session, as a long garbage collection would.
    // The leading master does not change.
    run("sh", "-c", "kill -STOP $PPID; sleep 15; kill -CONT $PPID");

    assertEquals("disconnected", connections.take());
    assertEquals("reregistered", connections.take());
    assertEquals(168, scheduler.countPrimes(0, 1000).get());
  }

  @Test
  @EnabledIfEnvironmentVariable(named = "MESOS_MATRIX_DRILL", matches = ".+")
  void survivesADrill() throws Exception {
    Future<Long> underWay = scheduler.countPrimes(0, 100);
    while (Files.notExists(Path.of(System.getenv("MESOS_MATRIX_OUT"), "drilled"))) Thread.sleep(200);
    assertEquals(25, underWay.get(10, SECONDS));
  }

  private static void run(String... command) throws Exception {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes());
    assertEquals(0, process.waitFor(), output);
  }

  private static Path jarOf(Class<?> type) throws URISyntaxException {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
  }
}
