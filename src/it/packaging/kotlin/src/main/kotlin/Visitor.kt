import io.fencewire.Fencewire
import io.vertx.core.Vertx
import io.vertx.core.buffer.Buffer
import io.vertx.kotlin.coroutines.coAwait

/** Asks the node at an address for a greeting: `Visitor ADDRESS NAME`. */
suspend fun main(args: Array<String>) {
  val vertx = Vertx.vertx()
  try {
    val network = Fencewire.start(vertx).coAwait().network()
    val greeter = network.connect(args[0]).coAwait().peer()
    println(network.request(greeter, "greet", Buffer.buffer(args[1])).coAwait())
  } finally {
    vertx.close().coAwait()
  }
}
