import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;

/** One POST to the ledger for each payment. */
public class Gateway {
  private static final MediaType FORM = MediaType.get("application/x-www-form-urlencoded");

  public static void main(String[] arguments) throws IOException {
    var builder = new OkHttpClient.Builder();
    if ("off".equals(System.getenv("RETRIES"))) builder.retryOnConnectionFailure(false);
    var client = builder.build();
    var server = HttpServer.create(new InetSocketAddress(8080), 0);
    server.createContext("/payments", exchange -> {
      exchange.sendResponseHeaders(forward(client, exchange.getRequestBody().readAllBytes()), -1);
      exchange.close();
    });
    server.start();
  }

  private static int forward(OkHttpClient client, byte[] form) {
    var request = new Request.Builder().url("http://ledger:8080/payments").post(RequestBody.create(form, FORM));
    try (var response = client.newCall(request.build()).execute()) {
      return response.isSuccessful() ? 201 : 502;
    } catch (IOException failure) {
      return 502;
    }
  }
}
