package io.silkkv.ops.time;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;

/** A text stands for no time, or for several. The message continues "..., which", with a remedy. */
public final class UnclearTimeException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public UnclearTimeException(String complaint) {
    super(complaint);
  }

  static UnclearTimeException noTime() {
    return new UnclearTimeException(
        "is not a time; write ISO 8601 (2026-03-02T14:07:30+01:00, '2026-03-02 14:07 UTC'), a time"
            + " of day (14:07, 'yesterday 14:07'), Unix time (1772456850) or '10m ago'");
  }

  /** As the refusal of an option's value. */
  public OpsException of(String option, String text) {
    return new OpsException(
        ExitCode.BAD_INPUT, option + " is '" + text + "', which " + getMessage(), this);
  }
}
