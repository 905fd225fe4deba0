package stock;

import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.json.JsonObject;
import io.vertx.serviceproxy.ServiceBinder;
import io.vertx.serviceproxy.ServiceException;

/** Serves the stock on the event bus. It does not use Fencewire. */
public class StockVerticle extends VerticleBase implements StockService {
  private int left = 5;

  @Override
  public Future<?> start() {
    return new ServiceBinder(vertx)
        .setAddress("stock")
        .register(StockService.class, this)
        .completion();
  }

  @Override
  public Future<Integer> reserve(int count) {
    if (count > left) {
      return Future.failedFuture(
          new ServiceException(SOLD_OUT, "sold out", JsonObject.of("left", left)));
    }
    left -= count;
    return Future.succeededFuture(left);
  }
}
