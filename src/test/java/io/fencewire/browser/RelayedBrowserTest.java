package io.fencewire.browser;

import static io.fencewire.Ear.await;

import io.fencewire.HiddenNodes;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The page of a node whose connection to a peer runs through a third one. */
@Tag("browser")
class RelayedBrowserTest {
  @AutoClose
  private final HiddenNodes nodes = new HiddenNodes();

  @AutoClose
  private final Browser browser = new Browser();

  @Test
  void theTableAndTheStorySayThroughWhichNode() {
    await(nodes.ask());
    browser.open("http://" + nodes.openAdmin(), 1280, 900);
    String through = "through " + nodes.hub.identity().brief();

    browser.until("[...document.querySelectorAll('#connections tbody td:nth-child(2)')]"
        + ".some(cell => cell.textContent.startsWith('outbound, " + through + " (')"
        + " && cell.textContent.includes('discovery.direct'))");
    browser.click("#connections tbody tr:has(td[title*=\"through\"])");
    browser.until(
        "document.getElementById('story-summary').textContent.includes('through the node')");
  }
}
