package azimuth.search;

import com.amazonaws.Request;
import com.amazonaws.handlers.RequestHandler2;

/** Adds the origin header to the DynamoDB requests of the AWS SDK v1. */
public final class OriginHandler extends RequestHandler2 {
  @Override
  public void beforeRequest(Request<?> request) {
    if (String.valueOf(request.getHeaders().get("X-Amz-Target")).startsWith("DynamoDB")) {
      request.addHeader(Origin.HEADER, Origin.ofThisThread());
    }
  }
}
