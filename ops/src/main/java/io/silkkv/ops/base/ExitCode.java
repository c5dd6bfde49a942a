package io.silkkv.ops.base;

/** The exit codes of commands; scripts rely on these numbers. */
public final class ExitCode {
  /** Done. */
  public static final int OK = 0;

  /** The key does not exist, a condition failed, or a check found a difference. */
  public static final int NOT_FOUND = 1;

  /** The input or the configuration is wrong: trying again changes nothing. */
  public static final int BAD_INPUT = 2;

  /** The cluster does not answer or gave up within the deadline: trying again may work. */
  public static final int UNAVAILABLE = 3;

  /** Data that only this node had is damaged: a person has to decide. */
  public static final int DAMAGED = 65;

  /** A fault of the program or of a node. */
  public static final int FAULT = 70;

  /** An address, a directory or a lock is used by another process. */
  public static final int IN_USE = 75;

  /** A lock was lost while its command ran. */
  public static final int LOCK_LOST = 76;

  /** TLS failed, or the user is unknown or lacks a permission: it takes other credentials. */
  public static final int DENIED = 77;

  /** The command that was to run under a lock cannot be started; the number is the shell's. */
  public static final int CANNOT_RUN = 127;

  private ExitCode() {}
}
