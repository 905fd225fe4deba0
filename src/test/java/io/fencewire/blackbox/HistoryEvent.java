package io.fencewire.blackbox;

import java.util.List;

/**
 * One line of a recorded history. The checker reads these kinds; the others are for people.
 *
 * <pre>
 * start folder|memory
 * killed COPY                   the name of the copy of its folder
 * stored COPY SERIAL            a replay of that copy has delivered the message
 * peers NODE...
 * publish SERIAL KEY set|remove
 * ack SERIAL LOG NUMBER
 * deliver replay|reader LOG NUMBER SERIAL TIME
 * gap replay|reader LOG FROM TO
 * table IS_COMPLETE [KEY SERIAL]...
 * crashed REASON...
 * </pre>
 *
 * @param millis since the start of the schedule
 * @param node the node's address
 */
public record HistoryEvent(long millis, String node, String kind, List<String> arguments) {
  public static HistoryEvent parse(String line) {
    List<String> words = List.of(line.split(" ", -1));
    return new HistoryEvent(
        Long.parseLong(words.get(0)), words.get(1), words.get(2), words.subList(3, words.size()));
  }

  public String text(int index) {
    return arguments.get(index);
  }

  public long number(int index) {
    return Long.parseLong(text(index));
  }

  @Override
  public String toString() {
    return (millis + " " + node + " " + kind + " " + String.join(" ", arguments)).strip();
  }
}
