package azimuth.junit;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.BeforeTestExecutionCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.junit.platform.commons.support.AnnotationSupport;

/** Ties the cluster to JUnit's lifecycle. {@link AzimuthTest} describes the behaviour. */
final class AzimuthExtension
  implements
    TestInstancePreConstructCallback,
    BeforeAllCallback,
    BeforeEachCallback,
    BeforeTestExecutionCallback,
    AfterTestExecutionCallback,
    AfterEachCallback,
    AfterAllCallback,
    ParameterResolver
{

  private static final ExtensionContext.Namespace NAMESPACE = ExtensionContext.Namespace.create(AzimuthExtension.class);
  /** These are names, because a project may lack version 2 of the SDK. */
  private static final Set<String> PARAMETER_TYPES = Set.of(
    Cluster.class.getName(),
    "software.amazon.awssdk.services.dynamodb.DynamoDbClient",
    "software.amazon.awssdk.services.dynamodb.DynamoDbAsyncClient"
  );

  /** Starts the cluster early for {@code Lifecycle.PER_CLASS}, whose instance is created before {@link #beforeAll}. */
  @Override
  public void preConstructTestInstance(TestInstanceFactoryContext factory, ExtensionContext context) {
    session(context);
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    Session session = session(context);
    if (!session.options().equals(optionsOf(context).orElse(session.options()))) {
      throw new AzimuthException("A nested class shares the cluster of its outer class, so it needs the same options.");
    }
    isolate(context, session);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    isolate(context, session(context));
  }

  @Override
  public void beforeTestExecution(ExtensionContext context) {
    session(context).setInTestBody(true);
  }

  @Override
  public void afterTestExecution(ExtensionContext context) {
    session(context).setInTestBody(false);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    Session.active().ifPresent(Session::failIfRefused);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    Session.active().ifPresent(Session::failIfRefused);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    // An annotated parameter belongs to another extension, as with @Mock.
    return parameter.getParameter().getAnnotations().length == 0 && PARAMETER_TYPES.contains(type.getName());
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    Cluster cluster = session(context).cluster();
    if (type == Cluster.class) {
      return cluster;
    }
    return context
      .getRoot()
      .getStore(NAMESPACE)
      .computeIfAbsent(cluster.endpoint(), key -> new SdkClients(cluster), SdkClients.class)
      .get(type);
  }

  /** Returns the session of the outermost annotated class, and opens it at the first call. */
  private static Session session(ExtensionContext context) {
    Session session = context.getStore(NAMESPACE).get(Session.class, Session.class);
    if (session == null) {
      session = openSession(context, optionsOf(context).orElseThrow());
      context.getStore(NAMESPACE).put(Session.class, session);
      atEnd(context, session.activate());
      isolate(context, session);
    }
    return session;
  }

  private static Optional<AzimuthTest> optionsOf(ExtensionContext context) {
    return AnnotationSupport.findAnnotation(context.getRequiredTestClass(), AzimuthTest.class);
  }

  private static Session openSession(ExtensionContext context, AzimuthTest options) {
    if (EnclosingCluster.exists()) {
      Cluster cluster = EnclosingCluster.fromEnvironment();
      atEnd(context, EnclosingCluster.lock(cluster));
      if (options.tables().length > 0 && !Isolation.hasTables(cluster)) {
        throw new AzimuthException(
          "The enclosing command's cluster has no tables: give it `--tables " +
            String.join(" --tables ", options.tables()) +
            "`."
        );
      }
      return new Session(cluster, options, Map.of());
    }
    String configured = context.getConfigurationParameter("azimuth.command").orElse(System.getenv("AZIMUTH_COMMAND"));
    List<String> command = Command.find(configured, Path.of(""), System.getenv("PATH"));
    Server server = context
      .getRoot()
      .getStore(NAMESPACE)
      .computeIfAbsent(options, key -> new Server(command, options), Server.class);
    return new Session(server.cluster(), options, server.variables());
  }

  /** Undoes the changes of a context when it ends. A second call for the same context does nothing. */
  private static void isolate(ExtensionContext context, Session session) {
    if (context.getStore(NAMESPACE).get(context.getUniqueId()) == null) {
      context.getStore(NAMESPACE).put(context.getUniqueId(), Isolation.begin(session.cluster()));
    }
  }

  private static void atEnd(ExtensionContext context, Cleanup cleanup) {
    context.getStore(NAMESPACE).put(new Object(), cleanup);
  }
}
