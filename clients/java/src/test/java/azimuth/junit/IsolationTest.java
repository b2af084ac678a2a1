package azimuth.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

@AzimuthTest(tables = Visits.TEMPLATE)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class IsolationTest {

  private final DynamoDbClient db = Cluster.current().configure(DynamoDbClient.builder()).build();

  @BeforeAll
  void countFirstVisit() {
    Visits.count(db);
  }

  @RepeatedTest(2)
  void writesTablesAndFaultsAreUndone(Cluster cluster) {
    Visits.createDrafts(db);
    Visits.count(db);
    assertEquals(2, Visits.read(db));
    cluster.failRequests(Requests.all());
  }

  @RepeatedTest(2)
  void aFixedTokenIsNewInEachTest() {
    Visits.count(db, "fixed");
    assertEquals(2, Visits.read(db));
  }

  @Test
  void resetEmptiesTheTables(Cluster cluster) {
    cluster.reset();
    assertEquals(0, Visits.read(db));
  }

  @Nested
  class Inner {

    @BeforeEach
    void countSecondVisit() {
      Visits.count(db);
    }

    @RepeatedTest(2)
    void nestedTestSeesTheDataOfItsHooks() {
      assertEquals(2, Visits.read(db));
    }
  }
}
