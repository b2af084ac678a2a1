package azimuth.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.InternalServerErrorException;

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
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  class WithFault {

    @BeforeAll
    void failScans(Cluster cluster) {
      cluster.failRequests(Requests.of("Scan"));
    }

    @RepeatedTest(2)
    void faultOfTheClassOutlastsItsTests(Cluster cluster) {
      assertThrows(InternalServerErrorException.class, () -> db.scan(scan -> scan.tableName("Pages")));
      assertEquals(1, Visits.read(db));
      cluster.throttle(Requests.of("Scan"));
      cluster.failRequests(Requests.of("GetItem"));
    }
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
