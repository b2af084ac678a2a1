package azimuth.search;

import java.lang.instrument.Instrumentation;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.jar.JarFile;

/**
 * The Java agent of fault search, drills and --redirect. JAVA_TOOL_OPTIONS loads it into every JVM of the command, and
 * it adds an adapter for each library that it finds on the class path. It never stops a JVM from starting.
 */
public final class Agent {

  static final boolean IS_SEARCHING = System.getenv("AZIMUTH_TESTS") != null;
  private static final Adapter[] RUNNERS = {
    new Adapter("JUnit 4", "junit4/Junit4Adapter", "org/junit/runners/ParentRunner"),
    new Adapter(
      "JUnit 5",
      "platform/PlatformAdapter",
      "org/junit/platform/launcher/Launcher",
      "META-INF/services/org.junit.platform.launcher.TestExecutionListener",
      "META-INF/services/org.junit.platform.launcher.PostDiscoveryFilter"
    ),
  };
  private static final Adapter[] SDKS = {
    new Adapter(
      "the AWS SDK v1",
      "sdk1/Sdk1Adapter",
      "com/amazonaws/handlers/RequestHandler2",
      "com/amazonaws/global/handlers/request.handler2s"
    ),
    new Adapter(
      "the AWS SDK v2",
      "sdk2/Sdk2Adapter",
      "software/amazon/awssdk/core/SdkClient",
      "software/amazon/awssdk/services/dynamodb/execution.interceptors",
      "software/amazon/awssdk/services/dynamodb/streams/execution.interceptors"
    ),
  };

  private Agent() {}

  /** Installs the adapters. The argument is the folder of their sources. */
  public static void premain(String sources, Instrumentation instrumentation) {
    OutsideHosts.install(sources, instrumentation);
    if (IS_SEARCHING) {
      // Here the search judges by results, not by the exit code, so Maven can go on to its other tests.
      if (Channel.SELECTION != null || System.getenv("AZIMUTH_KEEP_GOING") != null) {
        System.setProperty("maven.test.failure.ignore", "true");
        // A selection misses coverage thresholds, and offline instrumentation fails on the classes of an earlier run.
        System.setProperty("jacoco.skip", "true");
      }
      load(RUNNERS, sources, instrumentation);
    } else if (Channel.PROJECT != null) {
      CallStacks.install();
    }
    if (IS_SEARCHING || Redirect.isOn()) {
      load(SDKS, sources, instrumentation);
    }
    Hooks.install(instrumentation);
  }

  private static void load(Adapter[] adapters, String sources, Instrumentation instrumentation) {
    for (Adapter adapter : adapters) {
      try {
        if (adapter.isNeeded()) {
          Path folder = Paths.get(System.getenv(IS_SEARCHING ? "AZIMUTH_TESTS" : "AZIMUTH_GUARD"));
          Path jar = adapter.build(Paths.get(sources), folder);
          instrumentation.appendToSystemClassLoaderSearch(new JarFile(jar.toFile()));
          // The initializer registers the adapter's hooks.
          Class.forName(adapter.className());
        }
      } catch (Exception | LinkageError error) {
        String message = "The adapter for " + adapter.library + " could not be loaded: " + error;
        if (IS_SEARCHING) {
          Channel.note(message);
        } else {
          System.err.println("azimuth: --redirect does not apply to this JVM. " + message);
        }
      }
    }
  }
}
