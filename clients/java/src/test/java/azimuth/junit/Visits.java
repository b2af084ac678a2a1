package azimuth.junit;

import java.util.Map;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;

/** The application of these tests, which counts the visits of a page. */
final class Visits {

  static final String TEMPLATE = "src/test/resources/template.yaml";
  static final Map<String, AttributeValue> HOME = key("home");
  static final Map<String, AttributeValue> ONE = Map.of(":one", AttributeValue.fromN("1"));

  private Visits() {}

  static Map<String, AttributeValue> key(String id) {
    return Map.of("id", AttributeValue.fromS(id));
  }

  /** Counts once, because the SDK repeats the transaction's ClientRequestToken. */
  static void count(DynamoDbClient db) {
    count(db, null);
  }

  /** Without a token, the SDK generates one. */
  static void count(DynamoDbClient db, String token) {
    TransactWriteItem item = TransactWriteItem.builder()
      .update(update ->
        update.tableName("Pages").key(HOME).updateExpression("ADD visits :one").expressionAttributeValues(ONE)
      )
      .build();
    db.transactWriteItems(request -> request.transactItems(item).clientRequestToken(token));
  }

  /** Counts twice if its response is lost. */
  static void add(DynamoDbClient db) {
    db.updateItem(update ->
      update.tableName("Pages").key(HOME).updateExpression("ADD visits :one").expressionAttributeValues(ONE)
    );
  }

  static int read(DynamoDbClient db) {
    AttributeValue visits = db
      .getItem(get -> get.tableName("Pages").key(HOME))
      .item()
      .get("visits");
    return visits == null ? 0 : Integer.parseInt(visits.n());
  }

  static void createDrafts(DynamoDbClient db) {
    db.createTable(table ->
      table
        .tableName("Drafts")
        .billingMode("PAY_PER_REQUEST")
        .deletionProtectionEnabled(true)
        .streamSpecification(stream -> stream.streamEnabled(true).streamViewType("NEW_IMAGE"))
        .keySchema(KeySchemaElement.builder().attributeName("id").keyType("HASH").build())
        .attributeDefinitions(AttributeDefinition.builder().attributeName("id").attributeType("S").build())
    );
  }
}
