package azimuth.junit;

import com.google.gson.JsonObject;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.function.Executable;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;

/** A running cluster. Its methods throw an {@link AzimuthException} with the cluster's message if it rejects them. */
public final class Cluster {

  private final URI endpoint;
  private final String controlUrl;
  private final String region;
  private final String accessKeyId;
  private final String secretAccessKey;

  Cluster(String endpoint, String controlUrl, String region, String accessKeyId, String secretAccessKey) {
    this.endpoint = URI.create(endpoint);
    this.controlUrl = controlUrl;
    this.region = region;
    this.accessKeyId = accessKeyId;
    this.secretAccessKey = secretAccessKey;
  }

  /** Returns the cluster of the running test class, for code that JUnit gives no parameters. */
  public static Cluster current() {
    return Session.active()
      .orElseThrow(() -> new AzimuthException("No class with @AzimuthTest is running."))
      .cluster();
  }

  public URI endpoint() {
    return endpoint;
  }

  /** Returns the URL of the control API and the web console. It is empty under fault search. */
  public Optional<URI> controlUrl() {
    return Optional.ofNullable(controlUrl).map(URI::create);
  }

  public String region() {
    return region;
  }

  public String accessKeyId() {
    return accessKeyId;
  }

  public String secretAccessKey() {
    return secretAccessKey;
  }

  /** Sets the endpoint, the region and the credentials of any client of the SDK v2. */
  public <B extends AwsClientBuilder<B, ?>> B configure(B builder) {
    return SdkClients.configure(builder, this);
  }

  /** Ends all faults and deletes all items. The tables remain. */
  public void reset() {
    post("/api/reset", Map.of("tables", "empty"));
  }

  /** Injects any fault of the catalog, as in {@code inject("delay", Map.of("target", "az-1", "ms", 50))}. */
  public Fault inject(String kind, Map<String, ?> parameters) {
    Map<String, Object> body = new HashMap<>(parameters);
    body.put("kind", kind);
    return new Fault(this, post("/api/faults", body).getAsJsonArray("faults"));
  }

  /** Crashes a zone ("az-2"), a process ("node-1") or "leader of TABLE". Healing starts it again. */
  public Fault kill(String target) {
    return inject("kill", Map.of("target", target));
  }

  /** Freezes the target. */
  public Fault pause(String target) {
    return inject("pause", Map.of("target", target));
  }

  /** Injects a network partition between the target and all other processes. */
  public Fault cut(String target) {
    return inject("cut", Map.of("target", target));
  }

  /** Executes a request and breaks its connection: the first matching one, unless the selection chooses others. */
  public Fault loseResponse(Requests requests) {
    return responses("lost", requests.firstByDefault());
  }

  /** Rejects the requests with ProvisionedThroughputExceededException. */
  public Fault throttle(Requests requests) {
    return responses("ProvisionedThroughputExceededException", requests);
  }

  /** Rejects the requests with InternalServerError. */
  public Fault failRequests(Requests requests) {
    return responses("InternalServerError", requests);
  }

  /** Executes the requests and delays their responses. */
  public Fault delayResponses(Requests requests, Duration delay) {
    return responses("late", requests.with("ms", delay.toMillis()));
  }

  /** Ends all faults, and starts every process that is down. */
  public void heal() {
    post("/api/heal", Map.of());
  }

  /** Records the traffic of the work and then ends all faults. It fails the test unless the verdict has passed. */
  public Verdict verdict(Executable work, Rule... rules) {
    Verdict verdict = observe(work, rules);
    if (verdict.result() != Verdict.Result.PASSED) {
      Assertions.fail("The verdict is " + verdict.result() + ".\n\n" + verdict.text());
    }
    return verdict;
  }

  /** Works like {@link #verdict}, but accepts any result. An exception of the work gets the report as suppressed. */
  public Verdict observe(Executable work, Rule... rules) {
    return Verdict.observe(this, work, List.of(rules));
  }

  /** Calls any POST route of the control API (docs/reference/control-api.yaml), such as "/api/request-log". */
  public JsonObject post(String path, Map<String, ?> body) {
    return JsonHttp.post(urlOf(path), headers(), body);
  }

  JsonObject get(String path) {
    return JsonHttp.get(urlOf(path), headers());
  }

  private URI urlOf(String path) {
    if (controlUrl == null) {
      throw new AzimuthException(
        "Fault search controls this cluster, so the test cannot use faults, verdicts or resets."
      );
    }
    return URI.create(controlUrl.replaceFirst("/$", "") + path);
  }

  private static Map<String, String> headers() {
    Map<String, String> headers = new HashMap<>(Map.of("content-type", "application/json"));
    byte[] login = System.getenv().getOrDefault("AZIMUTH_LOGIN", "").getBytes(StandardCharsets.UTF_8);
    if (login.length > 0) {
      headers.put("authorization", "Basic " + Base64.getEncoder().encodeToString(login));
    }
    return headers;
  }

  private Fault responses(String effect, Requests requests) {
    return inject("responses", requests.with("effect", effect).parameters());
  }
}
