package io.fencewire.app.cli;

import java.util.Stack;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** Takes the next argument literally, even if it looks like an option: {@code -hello}. */
final class RawArgumentConsumer implements IParameterConsumer {
  @Override
  @SuppressWarnings("JdkObsolete") // picocli's interface uses Stack
  public void consumeParameters(Stack<String> words, ArgSpec text, CommandSpec command) {
    text.setValue(words.pop());
  }
}
