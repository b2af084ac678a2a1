package azimuth.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.amazonaws.services.dynamodbv2.AmazonDynamoDBClientBuilder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.NetworkInterface;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.testkit.engine.EngineExecutionResults;
import org.junit.platform.testkit.engine.EngineTestKit;
import software.amazon.awssdk.services.dynamodb.DynamoDbAsyncClient;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** Runs the nested classes in a JUnit of their own, and examines their results. */
class LauncherTest {

  private static final String AWS_HOST = "dynamodb.xx-test-1.amazonaws.com";

  @Test
  void commandIsFoundWithoutNpx(@TempDir Path project) throws IOException {
    Path bin = executable(project.resolve("my tools/npx")).getParent();
    assertThrows(AzimuthException.class, () -> Command.find("", bin, bin.toString()));
    String onPath = executable(bin.resolve("azimuth")).toString();
    assertEquals(List.of(onPath), Command.find(null, bin, bin.toString()));
    String installed = executable(project.resolve("node_modules/.bin/azimuth")).toString();
    assertEquals(List.of(installed), Command.find(null, bin, bin.toString()));
    assertEquals(List.of(onPath), Command.find(onPath, bin, null));
    assertEquals(List.of("node", "C:\\my tools\\a.js"), Command.find("node \"C:\\my tools\\a.js\"", bin, null));
  }

  @Test
  void failedStartNamesItsCause() {
    String failures = failuresOf(execute(MissingTemplate.class)).toString();
    assertTrue(failures.matches("(?s).*did not start a cluster.*absent.yaml.*"), failures);
  }

  @Test
  void warningsAboutTableFilesArePrinted() {
    PrintStream original = System.err;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setErr(new PrintStream(printed, true));
    try {
      assertEquals(List.of(), failuresOf(execute(PartialTemplate.class)));
    } finally {
      System.setErr(original);
    }
    assertTrue(printed.toString().contains("partial.yaml:3"), printed.toString());
  }

  @Test
  void parallelClassesDoNotShareData() {
    EngineExecutionResults results = execute(IsolationTest.class, SearchSubjectTest.class);
    assertEquals(List.of(), failuresOf(results));
    assertEquals(11, results.testEvents().succeeded().count());
    assertNull(System.getProperty("aws.endpointUrlDynamoDb"));
    assertThrows(AzimuthException.class, Cluster::current);
  }

  @Test
  void requestsToAwsAreRefusedAndNamed() throws IOException {
    boolean isOffline = NetworkInterface.networkInterfaces()
      .flatMap(NetworkInterface::inetAddresses)
      .allMatch(address -> address.isLoopbackAddress());
    Assumptions.assumeTrue(isOffline, "It needs a loopback-only network namespace.");
    List<String> failures = failuresOf(execute(CallsAws.class));
    assertEquals(3, failures.size(), failures.toString());
    for (String failure : failures) {
      assertTrue(failure.matches("(?s).*Azimuth refused a \\w+ to " + AWS_HOST + ".*"), failure);
    }
  }

  private static EngineExecutionResults execute(Class<?>... classes) {
    EngineTestKit.Builder engine = EngineTestKit.engine("junit-jupiter")
      .configurationParameter("junit.jupiter.execution.parallel.enabled", "true")
      .configurationParameter("junit.jupiter.execution.parallel.mode.default", "concurrent");
    Stream.of(classes).map(DiscoverySelectors::selectClass).forEach(engine::selectors);
    return engine.execute();
  }

  private static List<String> failuresOf(EngineExecutionResults results) {
    return results
      .allEvents()
      .failed()
      .map(event -> event.getRequiredPayload(TestExecutionResult.class).getThrowable().orElseThrow().toString())
      .collect(Collectors.toList());
  }

  private static Path executable(Path file) throws IOException {
    Files.createDirectories(file.getParent());
    assertTrue(Files.createFile(file).toFile().setExecutable(true));
    return file;
  }

  @AzimuthTest(tables = "absent.yaml")
  static class MissingTemplate {

    @Test
    void neverRuns() {}
  }

  @AzimuthTest(tables = "src/test/resources/partial.yaml")
  static class PartialTemplate {

    @Test
    void runs() {}
  }

  @AzimuthTest
  static class CallsAws {

    private final URI endpoint = URI.create("https://" + AWS_HOST);

    @Test
    void swallowsTheError() {
      assertThrows(RuntimeException.class, DynamoDbClient.builder().endpointOverride(endpoint).build()::listTables);
    }

    @Test
    void usesTheAsynchronousClient() {
      DynamoDbAsyncClient.builder().endpointOverride(endpoint).build().listTables().join();
    }

    @Test
    @SuppressWarnings("deprecation") // The deprecated SDK is the subject of the test.
    void usesVersion1() {
      var client = AmazonDynamoDBClientBuilder.standard().withRegion("xx-test-1").build();
      assertThrows(RuntimeException.class, client::listTables);
    }
  }
}
