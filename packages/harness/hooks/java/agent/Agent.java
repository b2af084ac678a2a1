package azimuth.search;

import java.lang.instrument.Instrumentation;
import java.nio.file.Paths;
import java.util.jar.JarFile;

/**
 * The Java agent of fault search. JAVA_TOOL_OPTIONS loads it into every JVM of the command, and it adds an adapter for
 * each library that it finds on the class path. It never stops a JVM from starting.
 */
public final class Agent {
  private static final Adapter[] ADAPTERS = {
      new Adapter("JUnit 4", "junit4/Junit4Adapter", "org/junit/runners/ParentRunner"),
      new Adapter("JUnit 5", "platform/PlatformAdapter", "org/junit/platform/launcher/Launcher",
          "META-INF/services/org.junit.platform.launcher.TestExecutionListener",
          "META-INF/services/org.junit.platform.launcher.PostDiscoveryFilter"),
      new Adapter("the AWS SDK v1", "sdk1/OriginHandler", "com/amazonaws/handlers/RequestHandler2",
          "com/amazonaws/global/handlers/request.handler2s"),
      new Adapter("the AWS SDK v2", "sdk2/OriginInterceptor", "software/amazon/awssdk/core/SdkClient",
          "software/amazon/awssdk/services/dynamodb/execution.interceptors"),
  };

  private Agent() {}

  /** Installs the adapters. The argument is the folder of their sources. */
  public static void premain(String sources, Instrumentation instrumentation) {
    if (System.getenv("AZIMUTH_TESTS") == null) {
      return;
    }
    // Here the search judges by results, not by the exit code, so Maven can go on to its other tests.
    if (Channel.SELECTION != null || System.getenv("AZIMUTH_KEEP_GOING") != null) {
      System.setProperty("maven.test.failure.ignore", "true");
      // A selection misses coverage thresholds, and offline instrumentation fails on the classes of an earlier run.
      System.setProperty("jacoco.skip", "true");
    }
    for (Adapter adapter : ADAPTERS) {
      try {
        if (adapter.isNeeded()) {
          instrumentation.appendToSystemClassLoaderSearch(new JarFile(adapter.build(Paths.get(sources)).toFile()));
          // The initializer registers the adapter's hooks.
          Class.forName(adapter.className());
        }
      } catch (Exception | LinkageError error) {
        Channel.note("The adapter for " + adapter.library + " could not be loaded: " + error);
      }
    }
    Hooks.install(instrumentation);
  }
}
