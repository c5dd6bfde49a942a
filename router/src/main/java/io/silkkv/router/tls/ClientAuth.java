package io.silkkv.router.tls;

/** Whether a client needs a certificate. One that it presents must be valid either way. */
public enum ClientAuth {
  REQUIRED,
  OPTIONAL
}
