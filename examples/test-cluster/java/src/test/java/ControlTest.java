// Run with: trireme test-cluster -- mvn test
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.Assert.assertTrue;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.After;
import org.junit.Test;

public class ControlTest {
  private final KubernetesClient client = new KubernetesClientBuilder().build();

  /** Calls an action of the control endpoint. */
  private String control(String action, Map<String, Object> fields) {
    return client.raw("/apis/test.trireme.dev/v1/" + action, "POST", fields);
  }

  @After
  public void close() {
    client.close();
  }

  @Test
  public void deadNodeIsNoticed() {
    var node = client.nodes().withName("node-1");
    control("kill-node", Map.of("name", "node-1"));
    control("advance-clock", Map.of("seconds", 60));
    node.waitUntilCondition(found -> !Readiness.isNodeReady(found), 60, SECONDS);
    control("start-node", Map.of("name", "node-1"));
    node.waitUntilReady(60, SECONDS);
  }

  @Test
  public void informerSurvivesAnExpiredWatch() throws Exception {
    var maps = client.configMaps().inNamespace("default");
    try (var informer = maps.withName("prices").inform()) {
      var seen = new CountDownLatch(1);
      informer.addEventHandler(
          new ResourceEventHandler<ConfigMap>() {
            public void onAdd(ConfigMap map) { seen.countDown(); }
            public void onUpdate(ConfigMap old, ConfigMap map) {}
            public void onDelete(ConfigMap map, boolean isStale) {}
          });
      control("set-faults", Map.of("faults", List.of("expired-watches"), "count", 1));
      maps.resource(new ConfigMapBuilder().withNewMetadata().withName("prices").endMetadata().build()).create();
      assertTrue(seen.await(60, SECONDS));
    }
    assertTrue(control("set-faults", Map.of("faults", List.of())).contains("expired-watches"));
  }
}
