package released;

import java.util.Arrays;
import java.util.Scanner;

/**
 * A process that runs one application after the other, because a JVM's start costs more than most
 * scenarios. A line on standard input names the next one, and its arguments after tabs.
 */
public final class NodeHost {
  /** The application reads its orders from here, up to {@link #STOP}. */
  static final Scanner INPUT = new Scanner(System.in);

  static final String STOP = "stop";

  private NodeHost() {}

  /** Returns at the end of the input. The process then ends, unless a closed node has left a thread. */
  public static void main(String[] args) throws ReflectiveOperationException {
    Thread.currentThread().setUncaughtExceptionHandler((main, problem) -> {
      problem.printStackTrace();
      System.exit(1); // else the threads of Vert.x keep the process, and the run hangs
    });
    while (INPUT.hasNextLine()) {
      String[] words = INPUT.nextLine().split("\t");
      Object arguments = Arrays.copyOfRange(words, 1, words.length);
      Class.forName(words[0]).getMethod("main", String[].class).invoke(null, arguments);
      System.out.println("done " + STOP);
    }
  }
}
