package io.fencewire.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Jvm;
import io.fencewire.peer.ConnectionToken;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/** The page in a browser, while a devnet runs that rotates and sends late. */
@Tag("browser")
class PageBrowserTest {
  private static final String ROWS = "document.querySelectorAll('#connections tbody tr')";
  private static final String IS_ROW =
      "document.activeElement.matches('#connections tbody tr[tabindex]')";

  /** Anything above the width of the view could be reached by scrolling sideways only. */
  private static final String FITS = "document.documentElement.scrollWidth <= innerWidth";

  private static final String STATE = "document.getElementById('status').dataset.state";

  private static Jvm devnet;
  private static String url;
  private static Browser browser;

  private final HttpClient http = HttpClient.newHttpClient();

  @BeforeAll
  static void start() throws IOException {
    browser = new Browser();
    devnet = Jvm.start(
        List.of("-Xmx512m"),
        "devnet",
        "--nodes=8",
        "--for=20m",
        "--rate=40",
        "--rotate-every=500ms",
        "--late=5%",
        "--admin=0");
    url = devnet.await("page: ");
  }

  @AfterAll
  static void stop() {
    if (browser != null) {
      browser.close();
    }
    if (devnet != null) {
      devnet.close();
    }
  }

  @BeforeEach
  void open() {
    browser.open(url, 1280, 900);
    browser.until(STATE + " === 'live' && " + ROWS + ".length");
  }

  @AfterEach
  void nothingWentWrong() {
    assertThat(browser.complaints()).as("the console").isEmpty();
  }

  @Test
  void everythingOnItGoesOn() {
    browser.until("Number(document.getElementById('t-items').textContent) > 0");
    browser.until("document.getElementById('t-rtt').textContent.endsWith('s')");
    browser.until("document.querySelectorAll('#outcomes tr').length > 1");
    String bytes = "[...document.querySelectorAll('#connections td:nth-child(7)')]"
        + ".map(cell => cell.textContent).join()";
    Object before = browser.value(bytes);
    browser.until(bytes + " !== '" + before + "'");
    browser.until("document.querySelector('#connections td svg path')");
  }

  @Test
  void aRotationIsSeenInTheDrawingAndExplained() {
    browser.until("[...document.querySelectorAll('#ended tbody td:nth-child(4)')]"
        + ".some(cell => cell.textContent === 'rotation')");
    browser.until(inked("red - Math.max(green, blue) > 60"));
    browser.until(inked("green - Math.max(red, blue) > 30"));
  }

  /** Whether the drawing has some dots of a colour. */
  private static String inked(String colour) {
    return "(() => {"
        + "const canvas = document.getElementById('network');"
        + "const copy = new OffscreenCanvas(canvas.width, canvas.height)"
        + "  .getContext('2d', { willReadFrequently: true });"
        + "copy.drawImage(canvas, 0, 0);"
        + "const { data } = copy.getImageData(0, 0, canvas.width, canvas.height);"
        + "let dots = 0;"
        + "for (let i = 0; i < data.length; i += 4) {"
        + "  const [red, green, blue, ink] = [data[i], data[i + 1], data[i + 2], data[i + 3]];"
        + "  if (ink > 100 && " + colour + ") { dots++; }"
        + "} return dots > 30; })()";
  }

  @Test
  void aRefusedSendIsInTheTimeLine() throws Exception {
    JsonObject connection = get("peers").getJsonArray("peers").getJsonObject(0);
    JsonObject token = new JsonObject().put("token", connection.getString("token"));
    post("peers/disconnect", token); // it may be over already: what counts is what comes then

    String row = "#ended tbody tr[data-key^=\"" + connection.getString("session") + "\"]";
    browser.until("document.querySelector('" + row + "')");
    assertThat(post("peers/disconnect", token).getString("outcome")).isEqualTo("stale");
    assertThat(browser.value("document.querySelector('" + row + "').cells[2].textContent"))
        .isEqualTo(ConnectionToken.parse(connection.getString("token")).toString());
    browser.click(row);

    String generation = token.getString("token").split("@")[0];
    browser.until("[...document.querySelectorAll('#story[open] li.refused')].some(line =>"
        + " line.textContent.includes('generation " + generation + ": close was refused')"
        + " && line.textContent.includes('stale'))");
    assertThat(browser.value("document.getElementById('story-title').textContent"))
        .isEqualTo("devnet-0 and " + connection.getString("peer"));
    // And while it is open, it goes on. The devnet may have been late with that one, too.
    post("peers/disconnect", token);
    browser.until("/generation " + generation + ": close was refused [0-9]+ times: stale/"
        + ".test(document.getElementById('story').textContent)");
  }

  @Test
  void theKeyboardIsEnough() {
    boolean isOpen = false;
    for (int keys = 0; keys < 400 && !isOpen; keys++) { // a row may close while it has the focus
      // Past the table, begin again: the rows of closed connections are many.
      browser.value(
          "document.activeElement.closest('#ended') && document.querySelector('select').focus()");
      boolean isOnRow = browser.is(IS_ROW + " && document.activeElement.matches(':focus-visible')");
      boolean isOnTab = browser.is(
          "document.activeElement.matches('#tabs [data-tab=network]:not([aria-current=page])')");
      browser.press(isOnRow || isOnTab ? Keys.ENTER : Keys.TAB);
      isOpen = browser.is("document.getElementById('story').open");
    }
    assertThat(isOpen)
        .as("Tab leads to a row with a visible focus, and Enter opens it")
        .isTrue();

    // A connection that is older than the admin port's history has no time line.
    browser.until(
        "document.querySelector('#story[open] #story-summary')?.textContent.startsWith('There is')");
    assertThat(browser.is("document.activeElement.closest('#story')")).isTrue();

    browser.press(Keys.ESCAPE);
    browser.until("!document.getElementById('story').open");
  }

  @Test
  void onAPhoneNothingIsWiderThanTheView() {
    for (int width : new int[] {320, 390}) {
      browser.open(url, width, 800);
      browser.until(ROWS + ".length && document.querySelector('#ended tbody tr')");
      browser.until("document.querySelector('#outcomes progress')");
      assertThat(browser.is(FITS)).as("at %d", width).isTrue();

      browser.click("#ended tbody tr");
      browser.until("document.querySelector('#story[open] #story-line li')");
      assertThat(browser.is(FITS)).as("at %d, with a story", width).isTrue();
      assertThat(browser.is("(story => story.scrollWidth <= story.clientWidth)"
              + "(document.getElementById('story'))"))
          .as("the story at %d", width)
          .isTrue();
    }
  }

  @Test
  void itIsDarkWhereTheUserWantsThat() {
    String back = "getComputedStyle(document.body).backgroundColor";
    browser.scheme("light");
    Object light = browser.value(back);
    browser.scheme("dark");
    browser.until(back + " !== '" + light + "'");
    browser.scheme("light");
  }

  /** A browser itself gives up on a stream that it was refused. */
  @Test
  void itComesBackAfterItWasRefusedAStream() throws IOException {
    browser.open("about:blank", 1280, 900);
    List<Socket> listeners = new ArrayList<>();
    try {
      do {
        listeners.add(new Socket("127.0.0.1", URI.create(url).getPort()));
      } while (isHeard(listeners.get(listeners.size() - 1)));
      browser.open(url, 1280, 900);
      browser.until(STATE + " === 'lost'");
    } finally {
      for (Socket listener : listeners) {
        listener.close();
      }
    }
    browser.until(STATE + " === 'live'");
    assertThat(browser.complaints()).isNotEmpty().allMatch(line -> line.contains("503"));
  }

  /** Whether it is one more listener to events. */
  private static boolean isHeard(Socket socket) throws IOException {
    String request = "GET /api/v1/events HTTP/1.1\r\nHost: localhost\r\n\r\n";
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    byte[] status = socket.getInputStream().readNBytes("HTTP/1.1 200".length());
    return new String(status, StandardCharsets.US_ASCII).endsWith("200");
  }

  @Test
  void itSaysSoWhenNothingMoreIsHeardAndGoesOnLater() throws Exception {
    signal("STOP");
    try {
      browser.until(STATE + " === 'lost'");
    } finally {
      signal("CONT");
    }
    browser.until(STATE + " === 'live'");
  }

  private static void signal(String name) throws Exception {
    assertThat(new ProcessBuilder("kill", "-" + name, "" + devnet.pid()).start().waitFor())
        .isZero();
  }

  @Test
  void anotherNodeIsShownWhenItIsChosen() {
    browser.choose("#node", "devnet-3");
    browser.until("document.getElementById('node').value === 'devnet-3' && " + ROWS + ".length");
    browser.click("#connections tbody tr");
    browser.until("document.getElementById('story-title').textContent.startsWith('devnet-3 and ')");
  }

  private JsonObject get(String path) throws Exception {
    return ask(HttpRequest.newBuilder(api(path)).build());
  }

  private JsonObject post(String path, JsonObject body) throws Exception {
    return ask(HttpRequest.newBuilder(api(path))
        .header("Content-Type", "application/json")
        .POST(HttpRequest.BodyPublishers.ofString(body.encode()))
        .build());
  }

  private static URI api(String path) {
    return URI.create(url + "api/v1/" + path);
  }

  private JsonObject ask(HttpRequest request) throws Exception {
    return new JsonObject(http.send(request, BodyHandlers.ofString()).body());
  }
}
