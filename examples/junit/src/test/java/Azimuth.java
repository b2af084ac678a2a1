// A JUnit 5 extension on the launcher contract (docs/reference/launcher.md). Copy this file into your tests.
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.function.Executable;

/** Gives a test class a cluster that ends with it, even if the JVM is killed. Each test starts without tables. */
final class Azimuth implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
  private final ObjectMapper json = new ObjectMapper();
  private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private Process serve;
  private JsonNode ready;

  @Override
  public void beforeAll(ExtensionContext context) throws IOException {
    String command = System.getenv().getOrDefault("AZIMUTH_COMMAND", "azimuth") + " serve --port 0 --in-memory";
    serve = new ProcessBuilder(command.split(" +")).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    String line = serve.inputReader().readLine();
    if (line == null) throw new IOException("azimuth serve did not start; see standard error");
    ready = json.readTree(line);
  }

  @Override
  public void afterEach(ExtensionContext context) throws Exception {
    if (ready != null) post("/api/reset", "{\"tables\": \"drop\"}");
  }

  @Override
  public void afterAll(ExtensionContext context) throws Exception {
    if (serve == null) return;
    serve.getOutputStream().close();
    serve.waitFor();
  }

  /** Returns a member of the line that `azimuth serve` printed, such as "/endpoint". */
  String setting(String pointer) {
    return ready.requiredAt(pointer).asText();
  }

  /** Records the traffic of `work`, and fails with the report unless the verdict is "passed". */
  void verdict(Executable work) throws Throwable {
    JsonNode id = post("/api/observations", "{}").required("id");
    work.execute();
    JsonNode verdict = post("/api/observations/verdict", "{\"id\": " + id + "}");
    if (!verdict.path("result").asText().equals("passed")) Assertions.fail(verdict.path("text").asText());
  }

  /** Calls the control API (docs/reference/control-api.yaml). */
  JsonNode post(String path, String body) throws IOException, InterruptedException {
    HttpRequest request = HttpRequest.newBuilder(URI.create(setting("/controlUrl") + path))
        .header("content-type", "application/json").POST(HttpRequest.BodyPublishers.ofString(body)).build();
    HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != 200) throw new IOException("POST " + path + ": " + response.body());
    return json.readTree(response.body());
  }
}
