package io.silkkv.ops.base;

import java.util.HexFormat;
import java.util.Map;
import java.util.Stack;
import java.util.regex.Pattern;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/**
 * A key or a value on the command line.
 *
 * @param typed see {@link ByteText}
 */
public record DataArgument(String typed) {
  public byte[] bytes(boolean hex) {
    try {
      return hex ? HexFormat.of().parseHex(typed) : ByteText.encode(typed);
    } catch (IllegalArgumentException e) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "'" + typed + "' is not an even number of hex digits", e);
    }
  }

  /**
   * Hides the leading dash of data from the parser, which would read {@code -hello} as {@code -h}.
   * What has the form of a long option stays one, so that a misspelt option is never stored.
   */
  public static final class LeadingDashes implements IParameterPreprocessor {
    private static final Pattern FOR_THE_PARSER =
        Pattern.compile(
            "-[hV-]?|-(0|[1-9][0-9]*)(\\.[0-9]+)?|--[a-zA-Z][a-zA-Z-]*(=.*)?", Pattern.DOTALL);

    @Override
    public boolean preprocess(
        Stack<String> arguments, CommandSpec command, ArgSpec unused, Map<String, Object> info) {
      arguments.replaceAll(text ->
          text.startsWith("-") && !FOR_THE_PARSER.matcher(text).matches()
              ? ByteText.carry('-') + text.substring(1)
              : text);
      return false;
    }
  }
}
