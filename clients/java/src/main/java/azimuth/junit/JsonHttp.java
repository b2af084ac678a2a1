package azimuth.junit;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/** Sends JSON to a cluster, without a proxy. */
final class JsonHttp {

  /** A verdict or a restore of much data takes the longest. */
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final Gson GSON = new Gson();
  private static final HttpClient CLIENT = HttpClient.newBuilder()
    .version(HttpClient.Version.HTTP_1_1)
    .proxy(HttpClient.Builder.NO_PROXY)
    .build();

  private JsonHttp() {}

  /** Returns the response, or throws an {@link AzimuthException} with the cluster's message. */
  static JsonObject post(URI url, Map<String, String> headers, Map<String, ?> body) {
    return send(url, headers, HttpRequest.newBuilder(url).POST(HttpRequest.BodyPublishers.ofString(GSON.toJson(body))));
  }

  static JsonObject get(URI url, Map<String, String> headers) {
    return send(url, headers, HttpRequest.newBuilder(url));
  }

  private static JsonObject send(URI url, Map<String, String> headers, HttpRequest.Builder request) {
    request.timeout(TIMEOUT);
    headers.forEach(request::header);
    HttpResponse<String> response;
    try {
      // Unlike send(), join() also works in a thread that @Timeout has interrupted, so the cleanup still runs.
      response = CLIENT.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join();
    } catch (CompletionException error) {
      throw new AzimuthException("The cluster does not respond at " + url + ".", error.getCause());
    }
    Optional<JsonObject> reply = parse(response.body());
    if (response.statusCode() < 300 && reply.isPresent()) {
      return reply.get();
    }
    String message = reply
      .map(json -> json.get("error"))
      .map(JsonElement::getAsString)
      .orElse("The cluster responded with status " + response.statusCode() + ": " + response.body());
    throw new AzimuthException(message, response.statusCode());
  }

  static Optional<JsonObject> parse(String text) {
    try {
      return Optional.ofNullable(GSON.fromJson(text, JsonObject.class));
    } catch (JsonParseException error) {
      return Optional.empty();
    }
  }

  static List<String> strings(JsonElement array) {
    return List.of(GSON.fromJson(array, String[].class));
  }
}
