package stock;

import io.vertx.codegen.annotations.ProxyGen;
import io.vertx.core.Future;

/** An ordinary Vert.x service. */
@ProxyGen
public interface StockService {
  int SOLD_OUT = 409;

  /** Reserves items, and returns how many are left. */
  Future<Integer> reserve(int count);
}
