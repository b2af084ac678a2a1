// Counts a visit while a zone is down and a response is lost, and asks Azimuth for its verdict. It needs Java 17,
// org.junit.jupiter:junit-jupiter, com.fasterxml.jackson.core:jackson-databind and software.amazon.awssdk:dynamodb.
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;
import software.amazon.awssdk.services.dynamodb.model.Update;

class VisitsTest {
  @RegisterExtension static final Azimuth azimuth = new Azimuth();

  /** The code under test. A transaction is idempotent, because the SDK repeats its ClientRequestToken. */
  static void countVisit(DynamoDbClient db) {
    Update update = Update.builder().tableName("Pages").key(Map.of("id", AttributeValue.fromS("home")))
        .updateExpression("ADD visits :one").expressionAttributeValues(Map.of(":one", AttributeValue.fromN("1")))
        .build();
    db.transactWriteItems(request -> request.transactItems(TransactWriteItem.builder().update(update).build()));
  }

  @Test
  void aVisitCountsOnce() throws Throwable {
    AwsBasicCredentials key = AwsBasicCredentials.create(
        azimuth.setting("/credentials/accessKeyId"), azimuth.setting("/credentials/secretAccessKey"));
    try (DynamoDbClient db = DynamoDbClient.builder().endpointOverride(URI.create(azimuth.setting("/endpoint")))
        .region(Region.of(azimuth.setting("/region"))).credentialsProvider(StaticCredentialsProvider.create(key))
        .build()) {
      db.createTable(table -> table.tableName("Pages").billingMode("PAY_PER_REQUEST")
          .keySchema(KeySchemaElement.builder().attributeName("id").keyType("HASH").build())
          .attributeDefinitions(AttributeDefinition.builder().attributeName("id").attributeType("S").build()));
      azimuth.verdict(() -> {
        azimuth.post("/api/faults", """
            {"kind": "kill", "target": "az-2"}""");
        azimuth.post("/api/faults", """
            {"kind": "responses", "effect": "lost", "table": "Pages", "nth": 1}""");
        countVisit(db);
      });
    }
  }
}
