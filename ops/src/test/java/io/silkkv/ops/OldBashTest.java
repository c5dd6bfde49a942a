package io.silkkv.ops;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Holds the scripts that users run to what macOS has: bash 3.2 and the tools of BSD. Neither Debian
 * nor conda-forge has that bash, so this reads the scripts.
 */
class OldBashTest {
  /** What is missing or misread there, and a line that has it. */
  private record Trap(String pattern, String example) {}

  private static final String BRACES = "(?<!\\$)\\{[^{}\\s]*,[^{}\\s]*}";

  private static final List<Trap> TRAPS =
      List.of(
          // Braces are expanded too early: into several assignments, or several substitutions.
          new Trap(
              "\\b(readonly|local|declare|export) [^;\\n]*=\\([^)]*" + BRACES,
              "readonly a=(x\n -D{b,c})"),
          new Trap("[<$]\\([^)\\n]*" + BRACES, "done < <(cat a.{b,c})"),
          new Trap("\\$\\(\\s*case\\b", "a=$(case $b in c) d ;; esac)"),
          new Trap("(source|\\.) <\\(", "source <(a)"),
          new Trap("=~ +[\"']", "[[ $a =~ '^b' ]]"),
          new Trap("\\b(mapfile|readarray|coproc|compopt)\\b", "mapfile a"),
          new Trap("\\b(declare|local|typeset|readonly) +-\\w*[Aglnu]", "local -A a"),
          new Trap("\\$\\{[\\w@*]+(\\[[^]]*])?(,|\\^|@[A-Za-z])", "${a,,}"),
          new Trap("\\$\\{\\w+(\\[ *-\\d|:[^-+=?:}][^:}]*: *-\\d)", "${a[-1]}"),
          new Trap("\\|&|&>>|;&", "a |& b"),
          new Trap("(\\[\\[?|&&|\\|\\||!) -v ", "[[ -v a ]]"),
          new Trap("(?<!\\$)\\{\\w+}[<>]", "exec {a}>b"),
          new Trap("\\{(\\w+\\.\\.\\w+\\.\\.|0\\d+\\.\\.)", "{1..9..2}"),
          new Trap("\\b(BASHPID|EPOCHSECONDS|EPOCHREALTIME|SRANDOM)\\b", "$BASHPID"),
          new Trap("\\b(globstar|lastpipe|inherit_errexit)\\b", "shopt -s globstar"),
          new Trap("\\bwait -[nfp]|\\bread [^;|\\n]*-(\\w*[iN]\\b|t ?\\d*\\.)", "read -t 0.5 a"),
          new Trap("%\\([^)]*\\)T", "printf '%(%F)T'"),
          new Trap("printf -v \"?\\w+\\[", "printf -v a[1] b"),
          new Trap(
              "\\b(sed -i|date -d|grep -\\w*P|head -n -|xargs -\\w*d)|-printf\\b", "sed -i a b"),
          new Trap("(?m)(^|[;|&(]) *(timeout|flock|setsid|tac) ", "a; timeout 1 b"));

  static List<Trap> traps() {
    return TRAPS;
  }

  private static List<Path> scripts() throws IOException {
    List<Path> scripts = new ArrayList<>(List.of(Path.of("docker/build")));
    for (String directory : List.of("bin", "kubernetes")) {
      try (Stream<Path> files = Files.list(Path.of(directory))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          if (Files.readString(file).lines().limit(1).anyMatch(line -> line.contains("bash"))) {
            scripts.add(file);
          }
        }
      }
    }
    return scripts;
  }

  @ParameterizedTest
  @MethodSource("traps")
  void noScriptHas(Trap trap) throws IOException {
    assertThat(trap.example()).containsPattern(trap.pattern());
    for (Path script : scripts()) {
      String code = Files.readString(script).replaceAll("(?m)(^|\\s)# .*", "");
      assertThat(Pattern.compile(trap.pattern()).matcher(code).results().map(MatchResult::group))
          .as(script.toString())
          .isEmpty();
    }
  }

  @Test
  void eachScriptIsValidBash() throws Exception {
    assertThat(scripts())
        .contains(Path.of("bin/silkkv"), Path.of("bin/flags.bash"), Path.of("kubernetes/roll"));
    for (Path script : scripts()) {
      String bash = System.getProperty("silkkv.bash", "bash");
      assertThat(new ProcessBuilder(bash, "-n", script.toString()).start().waitFor())
          .as(script.toString())
          .isZero();
    }
  }
}
