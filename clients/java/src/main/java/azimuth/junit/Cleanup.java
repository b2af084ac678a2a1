package azimuth.junit;

import java.io.IOException;
import org.junit.jupiter.api.extension.ExtensionContext;

/** An action that JUnit runs when its context ends, in the reverse order of registration. */
@FunctionalInterface
@SuppressWarnings("deprecation") // JUnit before 5.13 closes only a CloseableResource.
interface Cleanup extends AutoCloseable, ExtensionContext.Store.CloseableResource {
  @Override
  void close() throws IOException;
}
