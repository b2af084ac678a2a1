package azimuth.junit;

import java.io.IOException;

/** An action that JUnit runs when its context ends, in the reverse order of registration. */
@FunctionalInterface
interface Cleanup extends AutoCloseable {
  @Override
  void close() throws IOException;
}
