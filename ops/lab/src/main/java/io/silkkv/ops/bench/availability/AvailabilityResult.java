package io.silkkv.ops.bench.availability;

import com.google.gson.FieldNamingPolicy;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Result;
import io.silkkv.ops.bench.load.figures.OpFigures;
import io.silkkv.ops.bench.report.MachineFacts;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.bench.report.RunFacts;
import io.silkkv.ops.page.Document;
import io.silkkv.ops.page.Sheet;
import io.silkkv.router.Plural;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What the {@link AvailabilitySteps} found, and the limits that it is held against.
 *
 * @param command what was typed
 * @param firstErrors what the first calls that failed said
 */
public record AvailabilityResult(
    String command, MachineFacts machine, List<Finding> findings, List<String> firstErrors) {
  private static final double KILL_MEDIAN_MILLIS = 3_000;
  private static final double KILL_MILLIS = 6_000;
  private static final double TRANSFER_MILLIS = 300;
  private static final double RETURN_SECONDS = 30;
  private static final double RETURN_P99_RATIO = 2;
  private static final int FIRST_ERRORS = 5;
  private static final Gson GSON =
      new GsonBuilder()
          .setPrettyPrinting()
          .setFieldNamingPolicy(FieldNamingPolicy.LOWER_CASE_WITH_UNDERSCORES)
          .serializeSpecialFloatingPointValues()
          .create();

  public static Result of(Bench bench, List<Measurement> rounds) {
    BiFunction<String, Function<Measurement, Double>, List<Double>> of =
        (step, figure) ->
            rounds.stream().filter(round -> round.workload().equals(step)).map(figure).toList();
    Function<Measurement, Double> silence = round -> round.figure(Metric.UNAVAILABLE_MS);
    Function<Measurement, Double> failed = round -> (double) round.load().failed();
    Function<Measurement, Double> p99 = round -> round.load().worstMillis(OpFigures::p99);
    List<Double> without = of.apply("before a return", p99);
    List<Double> with = of.apply("return", p99);
    Stream<Finding> findings =
        Stream.of(
            Finding.median(
                "transfer", "no write, ms", of.apply("transfer", silence), TRANSFER_MILLIS),
            Finding.mostUnder(
                "transfer", "no write, ms", of.apply("transfer", silence), TRANSFER_MILLIS),
            Finding.info(
                "transfer",
                "call, ms",
                of.apply("transfer", round -> 1e3 * round.figure(Metric.EVENT_S))),
            Finding.info("transfer", "failed calls", of.apply("transfer", failed)),
            Finding.median(
                "leader killed", "no write, ms", of.apply("kill", silence), KILL_MEDIAN_MILLIS),
            Finding.most("leader killed", "no write, ms", of.apply("kill", silence), KILL_MILLIS),
            Finding.info("leader killed", "failed calls", of.apply("kill", failed)),
            Finding.most("rolling restart", "failed calls", of.apply("restart", failed), 0),
            Finding.info(
                "rolling restart",
                "slowest call, ms",
                of.apply("restart", round -> round.load().worstMillis(OpFigures::max))),
            Finding.info("rolling restart", "no write, ms", of.apply("restart", silence)),
            Finding.most(
                "return",
                "until caught up, s",
                of.apply("return", round -> round.figure(Metric.EVENT_S)),
                RETURN_SECONDS),
            Finding.median(
                "return",
                "p99 during / before",
                IntStream.range(0, with.size())
                    .mapToObj(i -> with.get(i) / without.get(i))
                    .toList(),
                RETURN_P99_RATIO),
            Finding.info("return", "p99 before, ms", without),
            Finding.info("return", "p99 while away, ms", of.apply("absence", p99)),
            Finding.info("return", "p99 during, ms", with));
    List<String> errors =
        rounds.stream()
            .flatMap(round -> round.load().firstErrors().stream())
            .limit(FIRST_ERRORS)
            .toList();
    return new AvailabilityResult(
            bench.command(),
            MachineFacts.read(null),
            findings.filter(finding -> !finding.all().isEmpty()).toList(),
            errors)
        .result();
  }

  Result result() {
    Sheet sheet = new Sheet(2, "step", "figure", "times", "value", "limit", "", "all");
    for (Finding finding : findings) {
      sheet.row(
          finding.step(),
          finding.figure(),
          finding.all().size(),
          number(finding.value()),
          finding.limited() ? (finding.strict() ? "< " : "<= ") + number(finding.limit()) : "",
          finding.limited() ? (finding.met() ? "kept" : "MISSED") : "",
          finding.all().stream().map(AvailabilityResult::number).collect(Collectors.joining(" ")));
    }
    long limits = findings.stream().filter(Finding::limited).count();
    long missed = findings.stream().filter(finding -> !finding.met()).count();
    Document document =
        new Document()
            .table(sheet)
            .paragraph((limits - missed) + " of " + Plural.of(limits, "limit") + " kept");
    firstErrors.forEach(error -> document.paragraph("a call failed: " + error));
    document.framed(() -> "", () -> RunFacts.origin(command, machine, List.of()));
    return new Result(document, () -> GSON.toJson(this) + "\n", missed == 0);
  }

  private static String number(double value) {
    return String.format(
        Locale.ROOT, value < 10 && value != Math.rint(value) ? "%.2f" : "%,.0f", value);
  }
}
