package io.silkkv.raftsm.ratis.transport;

import io.silkkv.router.SuppressForbidden;
import java.lang.reflect.Field;

/**
 * A field of one of Ratis' objects, where Ratis offers no other way. A release without it causes a
 * {@link LinkageError}.
 */
record PrivateField(Object owner, Field field) {
  @SuppressForbidden(reason = "Ratis offers no other way")
  static PrivateField of(Object owner, String name) {
    try {
      Field field = owner.getClass().getDeclaredField(name);
      field.setAccessible(true);
      return new PrivateField(owner, field);
    } catch (NoSuchFieldException e) {
      throw new LinkageError("this Ratis release has no " + name + " in " + owner.getClass(), e);
    }
  }

  Object get() {
    try {
      return field.get(owner);
    } catch (IllegalAccessException e) {
      throw new LinkageError("cannot read " + field, e);
    }
  }

  void set(Object value) {
    try {
      field.set(owner, value);
    } catch (IllegalAccessException e) {
      throw new LinkageError("cannot write " + field, e);
    }
  }
}
