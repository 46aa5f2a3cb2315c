package shop;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.Executors;

/** It repeats a charge without a key: on a virtual thread, through a proxy and a helper, while another thread waits. */
public class Api {
    interface Payments {
        void post(String path) throws IOException;
    }

    static final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    static final Payments payments = (Payments) Proxy.newProxyInstance(
            Api.class.getClassLoader(), new Class<?>[] {Payments.class}, (_, _, given) -> {
                var request = HttpRequest.newBuilder(URI.create("http://pay.example" + given[0]));
                return client.send(request.POST(HttpRequest.BodyPublishers.noBody()).build(), HttpResponse.BodyHandlers.discarding());
            });

    static Void order() throws IOException {
        for (int tries = 1; ; tries++) {
            try {
                payments.post("/charges"); // sends charges
                break;
            } catch (IOException e) {
                if (tries == 2) throw e;
            }
        }
        payments.post("/receipts"); // sends receipts
        return null;
    }

    void main() throws IOException {
        var server = HttpServer.create(new InetSocketAddress(8080), 0);
        server.createContext("/orders", exchange -> {
            exchange.getRequestBody().readAllBytes();
            try (var workers = Executors.newVirtualThreadPerTaskExecutor()) {
                workers.submit(Api::order);
            }
            exchange.sendResponseHeaders(201, -1);
            exchange.close();
        });
        server.start();
    }
}
