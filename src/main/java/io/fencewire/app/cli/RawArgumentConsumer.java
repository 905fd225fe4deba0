package io.fencewire.app.cli;

import java.util.Stack;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** Takes the next word as it is, also one that begins as an option does: {@code -hello}. */
final class RawArgumentConsumer implements IParameterConsumer {
  @Override
  @SuppressWarnings("JdkObsolete") // the parser hands its words over in one
  public void consumeParameters(Stack<String> words, ArgSpec text, CommandSpec command) {
    text.setValue(words.pop());
  }
}
