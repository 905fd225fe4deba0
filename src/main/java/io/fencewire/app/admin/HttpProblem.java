package io.fencewire.app.admin;

import io.fencewire.api.DialException;
import io.fencewire.api.JsonCommands;
import io.fencewire.api.NotReplicatedException;
import io.fencewire.api.PeerException;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An error as RFC 9457 has it: {@code status} and {@code title} from HTTP, {@code detail} in the
 * words of the bus, and what else the bus says of it ({@code key}, {@code reason}, {@code
 * outcome}, {@code failure}).
 */
final class HttpProblem extends RuntimeException {
  private static final long serialVersionUID = 1;
  private static final Logger LOG = LoggerFactory.getLogger(HttpProblem.class);
  private static final String TYPE = "application/problem+json";

  private final int status;
  private final transient JsonObject more;

  private HttpProblem(int status, String detail, JsonObject more) {
    super(detail);
    this.status = status;
    this.more = more;
  }

  /** An error with this status. */
  static HttpProblem of(int status, String detail) {
    return new HttpProblem(status, detail, new JsonObject());
  }

  /** The same, with one more field. */
  HttpProblem with(String key, Object value) {
    return new HttpProblem(status, String.valueOf(getMessage()), more.copy().put(key, value));
  }

  /** The error that a failed call is. */
  static HttpProblem of(Throwable cause) {
    if (cause instanceof HttpProblem problem) {
      return problem;
    }
    JsonObject said = JsonCommands.error(cause);
    String detail = said.getString("error");
    said.remove("error");
    if (said.getString("key").isEmpty()) {
      said.remove("key");
    }
    return new HttpProblem(status(cause), detail, said);
  }

  /** Answers with it. */
  void answer(RoutingContext turn) {
    JsonObject json = new JsonObject()
        .put("type", "about:blank")
        .put("title", HttpResponseStatus.valueOf(status).reasonPhrase())
        .put("status", status)
        .put("detail", getMessage())
        .mergeIn(more);
    turn.response().setStatusCode(status);
    HttpResponder.send(turn, TYPE, json.toBuffer());
  }

  /** The failure handler of every route. */
  static void answerFailure(RoutingContext turn) {
    if (turn.response().ended() || turn.response().closed()) {
      return;
    }
    if (turn.response().headWritten()) {
      AdminConnectionLimiter.cut(turn.request().connection());
      return;
    }
    failure(turn).answer(turn);
  }

  private static HttpProblem failure(RoutingContext turn) {
    Throwable cause = turn.failure();
    if (cause == null || cause instanceof HttpException) {
      int status = turn.statusCode() < 400 ? 500 : turn.statusCode();
      return of(status, words(status, turn));
    }
    HttpProblem problem = of(cause);
    if (problem.status == 500) {
      LOG.warn("{} {} failed", turn.request().method(), turn.normalizedPath(), cause);
    }
    return problem;
  }

  private static String words(int status, RoutingContext turn) {
    return switch (status) {
      case 404 -> "there is no route " + turn.normalizedPath() + "; /openapi.json lists the routes";
      case 405 ->
        turn.request().method() + " is not allowed for " + turn.normalizedPath() + "; allowed: "
            + turn.response().headers().get("Allow");
      case 413 -> "the body is longer than " + CsrfGuard.BODY_MAX + " bytes";
      default -> HttpResponseStatus.valueOf(status).reasonPhrase();
    };
  }

  private static int status(Throwable cause) {
    if (cause instanceof DialException) {
      return 502;
    }
    if (cause instanceof PeerException request) {
      return switch (request.failure()) {
        case TIMEOUT -> 504;
        case TOO_LARGE -> 413;
        default -> 502;
      };
    }
    if (cause instanceof NotReplicatedException) {
      return 504;
    }
    if (cause instanceof IllegalArgumentException) {
      return 400;
    }
    return cause instanceof IllegalStateException ? 503 : 500;
  }
}
